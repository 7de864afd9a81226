/**
 * Turns the journal of one episode into the steps of a replay. It is a pure function of recorded
 * lines, so a simulation, real nodes and a saved journal are replayed alike.
 *
 * One rule makes a replay true: a step is a stretch of the journal in causal order, and its drawing
 * is the result of all lines up to its end. Nothing is moved, held back or brought forward.
 *
 *     lines → causal-order.ts → event-reader.ts → selection.ts → step.ts → sentences.ts
 */
import { applyNextLine } from '../apply-line.ts';
import { copyView, type DistrictView } from '../district-view.ts';
import type { Episode } from '../episode-view.ts';
import { findEpisodeEnd, formatTitle, isLeaving } from '../episodes.ts';
import type { History } from '../history.ts';
import { markSilent } from '../silence.ts';
import { sortCausally, type Transition } from './causal-order.ts';
import { type Chapter, listChapters } from './chapters.ts';
import type { ReplayEvent } from './event.ts';
import { readEvents } from './event-reader.ts';
import { selectEvents } from './selection.ts';
import { describeEvents } from './sentences.ts';
import { describeSignals, listSignalRecords, type SignalRecord, type Span } from './signals.ts';
import { drawMessages, groupEvents, type Step } from './step.ts';
import {
  describeLeaders,
  describeOpening,
  describeRemainingFaults,
  describeUncommitted,
} from './summaries.ts';

/** Lines are read for this long before and after an episode, to find the causes of its events. */
const MARGIN_MS = 2000;
/** The events of a longer episode are cut off after this many steps, and the next step says so. */
const STEPS_MAX = 60;

export interface Replay {
  readonly episode: Episode;
  readonly untilMs: number;
  /** The journal after `startMs` in causal order. Each step shows a prefix of it. */
  readonly transitions: readonly Transition[];
  readonly startMs: number;
  /** False while further lines of the episode may arrive. */
  readonly isComplete: boolean;
  readonly steps: readonly Step[];
  readonly chapters: readonly Chapter[];
  readonly signals: readonly SignalRecord[];
}

/**
 * Returns the district after each count of transitions. The counts must not decrease. Unlike the
 * live view, it shows a node as silent from its last line on, since `events` tell that there.
 */
const foldUpTo = (
  start: DistrictView,
  transitions: readonly Transition[],
  counts: readonly number[],
  events: readonly ReplayEvent[] = [],
) => {
  const district = copyView(start);
  const silences = events.filter(({ fault }) => fault?.kind === 'silent');
  return counts.map((count, k) => {
    for (let position = counts[k - 1] ?? 0; position < count; position += 1) {
      for (const line of transitions[position]?.lines ?? []) applyNextLine(district, line);
      for (const one of silences) if (one.position === position) markSilent(district, one.node);
    }
    return copyView(district);
  });
};

/** Reads the journal up to `endMs`. The episode's own transitions begin at the position `first`. */
const readEpisode = (history: History, { fromMs }: Episode, endMs: number) => {
  const start = history.at(fromMs - MARGIN_MS);
  // A frozen node delivers its last lines only when it resumes.
  const lines = history
    .between(fromMs - MARGIN_MS, history.lastMs)
    .filter(({ t }) => t < endMs + history.timing.heartbeatTimeoutMs + MARGIN_MS);
  const sorted = sortCausally(lines);
  // A line that is recorded late belongs to the episode of its timestamp, and so do its effects.
  const countBefore = (ms: number) => {
    const position = sorted.findIndex(({ lines: [line] }) => line !== undefined && line.t >= ms);
    return position < 0 ? sorted.length : position;
  };
  const [first, transitions] = [countBefore(fromMs), sorted.slice(0, countBefore(endMs))];
  const [opening = start] = foldUpTo(start, transitions, [first]);
  // A silence is found seconds after its start, which may be after the end of the episode.
  const events = readEvents(start, sorted).flatMap((event) => {
    if (event.position >= transitions.length) return [];
    if (event.position >= first) return [event];
    // A node's last line may precede the episode that its silence explains.
    return event.fault?.kind === 'silent' ? [{ ...event, position: first }] : [];
  });
  return { start, transitions, first, opening, events: selectEvents(events, opening) };
};

/**
 * Returns an episode as its lines show it in causal order. Episodes are found in the order of
 * arrival, in which a node whose lines come late appears silent.
 */
const confirmEpisode = (history: History, episode: Episode, endMs: number): Episode | undefined => {
  const { events } = readEpisode(history, episode, endMs);
  const { faults = [], ...rest } = episode;
  const shown = faults.filter(
    (one) =>
      one.kind !== 'silent' ||
      events.some(({ fault, node }) => fault?.kind === 'silent' && node === one.node),
  );
  if (shown.length === faults.length) return events.length > 0 ? episode : undefined;
  if (shown.length > 0) return { ...episode, faults: shown, title: formatTitle(shown) };
  const hasElection = events.some(({ kind }) => kind === 'candidacy' || kind === 'elected');
  return hasElection ? { ...rest, kind: 'election', title: 'election' } : undefined;
};

const confirmations = new WeakMap<Episode, Episode | undefined>();

/** Returns the episodes that have steps, and whose lines the history still has, oldest first. */
export const listEpisodes = (history: History): Episode[] => {
  const { episodes, nodes } = history.at(history.lastMs);
  return episodes.flatMap((episode) => {
    const { fromMs, settledMs = fromMs, faults = [] } = episode;
    if (fromMs < history.firstMs) return [];
    if (confirmations.has(episode)) return confirmations.get(episode) ?? [];
    // The result is final once the time in which the last outage is found has passed.
    const endMs = settledMs + history.timing.heartbeatTimeoutMs + MARGIN_MS;
    const isFinal = history.lastMs >= endMs + MARGIN_MS;
    const hasEndedSilence = faults.some(
      (fault) => fault.kind === 'silent' && nodes.get(fault.node)?.standing === 'up',
    );
    if (!isFinal && !hasEndedSilence) return episode;
    const untilMs = Math.min(endMs, findEpisodeEnd(episode, episodes));
    const confirmed = confirmEpisode(history, episode, untilMs);
    if (isFinal) confirmations.set(episode, confirmed);
    return confirmed ?? [];
  });
};

const endOf = (events: readonly ReplayEvent[]): number => events.at(-1)?.position ?? 0;

const omitRepeatedRules = (steps: readonly Step[]): Step[] =>
  steps.map((step) =>
    steps.find(({ rule }) => rule === step.rule) === step ? step : { ...step, rule: undefined },
  );

/** Builds the replay of an episode from what has been recorded so far. */
export const readReplay = (history: History, episode: Episode): Replay => {
  const { fromMs } = episode;
  const endMs = findEpisodeEnd(episode, listEpisodes(history));
  const untilMs = Math.min(endMs, history.lastMs);
  const { start, transitions, first, opening, events } = readEpisode(history, episode, endMs);
  const runs = groupEvents(events);
  const isViolation = episode.kind === 'violation';
  const told = isViolation ? runs.slice(-STEPS_MAX) : runs.slice(0, STEPS_MAX);
  const counts = [...told.map((run) => endOf(run) + 1), transitions.length];
  const drawings = foldUpTo(start, transitions, counts, events);
  const closing = drawings.at(-1) ?? opening;
  const lines = transitions.slice(first).flatMap((one) => one.lines);
  const span: Span = { fromMs, untilMs, opening, closing, lines, events };
  const story = told.map((run, k): Step => {
    const district = drawings[k] ?? closing;
    return {
      ...describeEvents(run, { district, closing }),
      events: run,
      arrows: drawMessages(
        run.flatMap(({ message }) => message ?? []),
        district,
      ),
      entries: run.flatMap(({ entries = [] }) => entries.map(({ index }) => index)),
      atMs: Math.max(fromMs, transitions[endOf(run)]?.atMs ?? 0),
      district,
      transitionCount: endOf(run) + 1,
    };
  });
  const summarise = (kind: Step['kind'], title: string, sentences: readonly string[]): Step => ({
    kind,
    title,
    text: sentences.join(' '),
    atMs: untilMs,
    district: closing,
  });
  const gap = `The replay has left out ${runs.length - told.length} steps.`;
  const omission = [gap, ...describeLeaders(closing)];
  const signals = listSignalRecords(span);
  const street = [...describeSignals(signals, span), ...describeRemainingFaults(closing)];
  const { kind, leaver = '' } = episode;
  const isRequested = kind === 'retirement' && drawings.some((one) => isLeaving(one, leaver));
  const before = {
    ...describeOpening(span, isRequested ? leaver : undefined),
    transitionCount: first,
  };
  const isShortened = runs.length > told.length;
  const steps = omitRepeatedRules(
    isViolation
      ? [
          before,
          ...(isShortened
            ? [{ ...before, kind: 'omission' as const, title: 'Later', text: gap }]
            : []),
          ...story,
          summarise('violation', 'Violation', [history.violation?.text ?? '']),
        ]
      : [
          before,
          ...story,
          ...(isShortened ? [summarise('omission', 'Later', omission)] : []),
          ...describeUncommitted(span, history.at(history.lastMs)),
          summarise('signals', 'On the street', street),
        ],
  );
  const isComplete = history.lastMs >= endMs + MARGIN_MS;
  const [startMs, chapters] = [fromMs - MARGIN_MS, listChapters(steps, episode)];
  return { episode, untilMs, transitions, startMs, isComplete, steps, chapters, signals };
};
