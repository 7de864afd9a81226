/**
 * Builds the recent past of one intersection from the journal: the lamp, detection and call
 * intervals of each signal group, and the greens that have ended. The timeline is rebuilt for each
 * frame from the intersection's own lines, so it holds nothing that the history has dropped.
 */
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { applyLine } from '../../model/apply-line.ts';
import type { History, TimedLine } from '../../model/history.ts';
import { readSignalState, type SignalState } from './signal-state.ts';
import { type Green, TerminationTracker } from './terminations.ts';

/** How far before the requested range reading starts, so that its first greens have a duration. */
const LOOK_BACK_MS = 180_000;

export interface Interval<T> {
  readonly value: T;
  readonly fromMs: number;
  toMs: number;
}

export interface GroupTimeline {
  readonly id: string;
  /** The lamp is undefined while it is unknown. */
  readonly lamps: Interval<Lamp | undefined>[];
  readonly detections: Interval<boolean>[];
  readonly calls: Interval<boolean>[];
}

export interface Timeline {
  readonly groups: readonly GroupTimeline[];
  /** The greens that ended within the range, oldest first. */
  readonly greens: readonly Green[];
  /** The state at the end of the range. */
  readonly state: SignalState;
}

/** Returns lines that a source keeps outside the journal, such as an event log's detector events. */
type ExtraLines = (range: TimeRange) => readonly JournalLine[];

export const createTimelineReader = (
  history: History,
  intersection: Intersection,
  readExtraLines?: ExtraLines,
): ((range: TimeRange) => Timeline) => {
  const findLines = history.createFilter(createLineTest(intersection));
  return (range) => {
    const { toMs } = range;
    const fromMs = Math.min(toMs, Math.max(range.fromMs - LOOK_BACK_MS, history.firstMs));
    const extra = readExtraLines?.({ fromMs, toMs }) ?? [];
    const lines: TimedLine[] = [
      ...extra.map((line) => ({ atMs: line.t, line })),
      ...findLines(fromMs, toMs),
    ].sort((a, b) => a.atMs - b.atMs);

    const district = history.at(fromMs);
    const tracker = new TerminationTracker(intersection);
    const groups = intersection.groups.map(
      ({ id }): GroupTimeline => ({ id, lamps: [], detections: [], calls: [] }),
    );
    const sample = (atMs: number): SignalState => {
      const state = readSignalState(district, intersection);
      const detected = new Set(
        state.detectors?.flatMap(({ id, groups: own }) => (state.occupied.has(id) ? own : [])),
      );
      const called = new Set(state.calls?.map(({ group }) => group));
      for (const { id, lamps, detections, calls } of groups) {
        const lamp = Object.hasOwn(state.lamps, id) ? state.lamps[id] : undefined;
        if (isGreen(lamps.at(-1)?.value) && lamp !== undefined && !isGreen(lamp)) {
          const green = { group: id, fromMs: findStartMs(lamps), toMs: atMs };
          tracker.onGreenEnd(green, district, state);
        }
        extend(lamps, lamp, atMs);
        extend(detections, detected.has(id), atMs);
        extend(calls, called.has(id), atMs);
      }
      return state;
    };
    sample(fromMs);
    for (const { atMs, line } of lines) {
      tracker.onLine(line, atMs, district);
      applyLine(district, line);
      sample(atMs);
    }
    const state = sample(toMs);
    return { groups, state, greens: tracker.greens.filter((green) => green.toMs > range.fromMs) };
  };
};

/**
 * Returns the time since which a signal group has shown its last lamp, counting all kinds of green
 * as one. Returns undefined if the change to that lamp was not observed.
 */
export const findStartMs = (lamps: GroupTimeline['lamps']): number | undefined => {
  const last = lamps.at(-1)?.value;
  const before = lamps.findLast(({ value }) => (isGreen(last) ? !isGreen(value) : value !== last));
  return before?.value === undefined ? undefined : before.toMs;
};

const extend = <T>(intervals: Interval<T>[], value: T, atMs: number): void => {
  const last = intervals.at(-1);
  if (last) last.toMs = atMs;
  if (!last || last.value !== value) intervals.push({ value, fromMs: atMs, toMs: atMs });
};

/** Returns a test for the lines that can change the state of the intersection. */
const createLineTest = (intersection: Intersection) => {
  const nodes = new Set(nodesOf(intersection));
  return (line: JournalLine): boolean => {
    switch (line.kind) {
      case 'lamps':
      case 'activity':
        return line.intersection === intersection.id;
      case 'seen':
      case 'process':
        return nodes.has(line.node);
      case 'error':
        return line.node === 'city';
      case 'fact': {
        const { event } = line;
        if (event.type === 'replica.committed') return event.command.kind.startsWith('order.');
        return nodes.has(line.node) && /^(phases|lamps)\./.test(event.type);
      }
      default:
        return false;
    }
  };
};
