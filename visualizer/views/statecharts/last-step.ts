/**
 * Reconstructs a machine's last transition from the journal, which records only states. The trigger
 * is found by the order and the causes of the node's lines, because the lines of one transition may
 * be hundreds of milliseconds apart on a busy host.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { addReasonCode } from '../../../protocol/district/journal/reason-texts.ts';
import type { DistrictView } from '../../model/district-view.ts';
import type { History } from '../../model/history.ts';
import { inferTransitions } from './activity.ts';
import { type Chart, type ChartTransition, isTimer, isWithin, listHandledEvents } from './chart.ts';
import { formatStateValue } from './implementation-names.ts';
import { findFailureTrigger } from './peer-states.ts';

export interface LastStep {
  readonly atMs: number;
  /** The time at which the history first shows the new state. */
  readonly shownMs: number;
  readonly from: unknown;
  readonly to: unknown;
  readonly taken: readonly ChartTransition[];
}

/** The fields of `PlaybackFrame` that are needed to reconstruct the last transition. */
export interface JournalPosition {
  readonly district: DistrictView;
  readonly history: History;
}

type StateLine = JournalLine & { readonly kind: 'state' };

/** The lines of one transition are at most this far from its `state` line. */
const WINDOW_MS = 1000;

/** The triggers that `election.lost` names by its code. */
const LOSS_TRIGGERS: Readonly<Record<string, string>> = {
  leaderSuspected: 'detector.suspected',
  leaderLeft: 'membership.left',
  leaderStale: 'replica.diverged',
  heartbeatTimeout: 'leaderSilence',
  noQuorum: 'clock.due',
  commitsStalled: 'progress.stalled',
  clockJumped: 'clock.jumped',
};

/** The lines that actions leave. They tell apart transitions that differ only in their guards. */
const EFFECTS: Readonly<Record<string, string>> = {
  sendVote: 'election.vote',
  advanceTerm: 'election.advanced',
};

/**
 * True if the line records the state in which the district shows its machine. The time does not
 * suffice, because a replay can stop between two transitions that have the same time.
 */
export const isCurrentState = (line: StateLine, { nodes }: DistrictView): boolean => {
  const node = nodes.get(line.node);
  const step = node?.steps[line.machine];
  if (step && (step.atMs !== line.t || step.cause !== line.cause)) return false;
  return formatStateValue(line.value) === formatStateValue(node?.machines[line.machine]);
};

export const findLastStep = (
  chart: Chart,
  node: string,
  { district, history }: JournalPosition,
): LastStep | undefined => {
  const nodeView = district.nodes.get(node);
  const to = nodeView?.machines[chart.name];
  const step = nodeView?.steps[chart.name];
  if (to === undefined || step === undefined) return undefined;
  const { atMs, from } = step;
  const isState = (line: JournalLine): line is StateLine =>
    line.kind === 'state' && line.node === node && line.machine === chart.name;
  const isResult = (line: JournalLine): line is StateLine =>
    isState(line) && isCurrentState(line, district);
  const shownMs = history.findTime(isResult, atMs - 1) ?? atMs;
  const lines = history
    .between(atMs - WINDOW_MS, shownMs + WINDOW_MS)
    .filter((line) => line.node === node);
  // The detector mostly stops monitoring a peer without a transition, such as after its goodbye.
  if (to === 'unmonitored') return { atMs, shownMs, from, to, taken: [] };
  const result = lines.findLast(isResult);
  if (!result)
    return { atMs, shownMs, from, to, taken: inferTransitions(chart, from, to, undefined) };
  const own = listOwnLines(lines, result, isState);
  const trigger =
    findFailureTrigger(chart.name, lines) ?? findTrigger(own.slice(0, own.indexOf(result)), chart);
  // Nothing that a timer triggers has a message as its cause.
  const transitions = chart.transitions.filter((one) => !(result.cause && isTimer(one)));
  const fitting = inferTransitions({ ...chart, transitions }, from, to, trigger);
  return { atMs, shownMs, from, to, taken: selectByEffects(fitting, own) };
};

const causeOf = (line: JournalLine): string | undefined => {
  if (line.kind === 'heard') return `${line.peer} ${line.id}`;
  return 'cause' in line ? line.cause : undefined;
};

/**
 * Returns the lines around `result` that have its cause. They end where the node receives another
 * message, or the machine enters another state.
 */
const listOwnLines = (
  lines: readonly JournalLine[],
  result: StateLine,
  isState: (line: JournalLine) => boolean,
): JournalLine[] => {
  const position = lines.indexOf(result);
  const isBorder = (line: JournalLine) =>
    isState(line) || (line.kind === 'heard' && causeOf(line) !== result.cause);
  const start = lines.findLastIndex((line, k) => k < position && isBorder(line)) + 1;
  const end = lines.findIndex((line, k) => k > position && isBorder(line));
  return lines.slice(start, end < 0 ? undefined : end).filter((l) => causeOf(l) === result.cause);
};

/** Returns the trigger that the lines name, or else their latest event that the machine handles. */
const findTrigger = (lines: readonly JournalLine[], chart: Chart): string | undefined => {
  const handled = new Set(listHandledEvents(chart));
  const triggers = lines.flatMap((line) => {
    if (line.kind === 'heard') return handled.has(line.type) ? line.type : [];
    if (line.kind !== 'fact') return [];
    const { event } = addReasonCode(line);
    if (chart.name === 'election' && event.type === 'election.lost')
      return LOSS_TRIGGERS[event.code ?? ''] ?? [];
    return handled.has(event.type) ? event.type : [];
  });
  return triggers.at(-1);
};

/** Of several alternatives, keeps those whose actions have left exactly the lines that are there. */
const selectByEffects = (
  transitions: readonly ChartTransition[],
  lines: readonly JournalLine[],
): readonly ChartTransition[] => {
  const types = lines.map((line) =>
    line.kind === 'fact' ? line.event.type : line.kind === 'said' && line.type,
  );
  const fitting = transitions.filter(({ actions }) =>
    Object.entries(EFFECTS).every(
      ([action, effect]) => actions.includes(action) === types.some((type) => type === effect),
    ),
  );
  const isChain = transitions.some(({ kind }) => kind === 'always');
  return fitting.length > 0 && !isChain ? fitting : transitions;
};

/** True if one event takes both transitions, in parallel regions. */
const areConcurrent = (a: ChartTransition, b: ChartTransition): boolean =>
  a.trigger === b.trigger && !isWithin(a.from, b.from) && !isWithin(b.from, a.from);

/** Several transitions may fit what the journal recorded. */
export const describeCause = ({ taken }: LastStep): string => {
  const descriptions = [...new Set(taken.map(({ description }) => description))];
  const hasAlternatives = taken.some((a) => taken.some((b) => a !== b && !areConcurrent(a, b)));
  return `${hasAlternatives && descriptions.length > 1 ? 'One or more of these: ' : ''}${descriptions.join(' ')}`;
};
