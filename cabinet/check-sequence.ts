/**
 * Validates a lamp sequence before it is executed. The sequence must be internally consistent, and
 * compatible with the current lamp states and with the sequences accepted from other nodes. The
 * actual lamps are checked again at every change. Validating in advance gives the node an immediate
 * error that names the signal groups and times involved.
 */

import type { Lamp } from '../protocol/cabinet/lamp.ts';
import type { Timeline } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group } from '../protocol/district/district.ts';
import {
  type Claim,
  type ConflictTable,
  claimOf,
  durationsOf,
  type HeadState,
  isGreen,
} from './conflict-table.ts';
import {
  computeEffectiveStartMs,
  computeRemainingGreenMs,
  isTimelineFinished,
  type StartTiming,
  TOLERANCE_MS,
  targetStateAt,
} from './timeline.ts';

/**
 * Limits how far into the future a lamp sequence may extend. This guarantees that the last sequence
 * sent by a failed node eventually ends.
 */
export const MAX_HORIZON_MS = 300_000;

/** A signal group with its current lamp state and its scheduled lamp states. */
export interface GroupSchedule {
  readonly group: Group;
  readonly shown: HeadState;
  readonly timeline: Timeline | undefined;
  /** True if the lamp sequence being validated includes this signal group. */
  readonly isCommanded: boolean;
}

interface LampInterval {
  readonly lamp: Lamp;
  readonly claim: Claim;
  readonly fromMs: number;
  readonly untilMs: number;
}

const ALLOWED_TRANSITIONS: Partial<Record<Lamp, readonly Lamp[]>> = {
  red: ['redAmber', 'green', 'greenPermissive'],
  redAmber: ['green', 'greenPermissive'],
  green: ['greenPermissive', 'amber'],
  greenPermissive: ['green', 'amber'],
  amber: ['red'],
};

/**
 * Returns the reason for rejecting the commanded lamp schedules, or undefined if they are valid.
 */
export const validateSchedules = (
  table: ConflictTable,
  schedules: readonly GroupSchedule[],
  timing: StartTiming,
): string | undefined => {
  const { nowMs } = timing;
  const commanded = schedules.filter(({ isCommanded }) => isCommanded);
  for (const { group, timeline = [] } of commanded) {
    const problem = validateTimeline(timeline, nowMs);
    if (problem) return `${group.id}: ${problem}`;
  }
  if (commanded.every(({ timeline }) => isTimelineFinished(timeline, nowMs))) {
    return `the whole sequence is in the past (now ${formatMs(nowMs)})`;
  }
  const expanded = schedules.map((schedule) => ({
    ...schedule,
    intervals: buildIntervals(schedule, timing),
  }));
  for (const { group, intervals, isCommanded } of expanded) {
    const problem = isCommanded ? validateIntervals(group, intervals) : undefined;
    if (problem) return `${group.id}: ${problem}`;
  }
  for (const [k, a] of expanded.entries()) {
    for (const b of expanded.slice(0, k)) {
      if (!a.isCommanded && !b.isCommanded) continue;
      const problem = findConflict(table, [b, a], nowMs) ?? findConflict(table, [a, b], nowMs);
      if (problem) return problem;
    }
  }
  return undefined;
};

const formatMs = (instant: number): string => `${Math.round(instant)} ms`;
const formatInterval = ({ fromMs, untilMs }: LampInterval): string =>
  Number.isFinite(fromMs)
    ? `from ${formatMs(fromMs)} to ${formatMs(untilMs)}`
    : `until ${formatMs(untilMs)}`;

const validateTimeline = (timeline: Timeline, nowMs: number): string | undefined => {
  let fromMs = Number.NEGATIVE_INFINITY;
  for (const { lamp, untilMs } of timeline) {
    if (!ALLOWED_TRANSITIONS[lamp]) return `${lamp} is not allowed in a sequence`;
    if (!Number.isFinite(untilMs)) return `${lamp} has an invalid end time: ${untilMs}`;
    if (untilMs < fromMs)
      return `${lamp} ends at ${formatMs(untilMs)}, before the previous step ends at ${formatMs(fromMs)}`;
    fromMs = untilMs;
  }
  if (timeline.at(-1)?.lamp !== 'red') return 'the timeline does not end in red';
  if (fromMs > nowMs + MAX_HORIZON_MS) {
    return `ends at ${formatMs(fromMs)}, more than ${formatMs(MAX_HORIZON_MS)} after the current time (${formatMs(nowMs)})`;
  }
  return undefined;
};

/** Returns the past and future lamp states of a signal group as contiguous intervals. */
const buildIntervals = (
  { group, shown, timeline }: GroupSchedule,
  timing: StartTiming,
): LampInterval[] => {
  const { nowMs } = timing;
  const intervals = buildPastIntervals(shown, nowMs);
  const add = (lamp: Lamp, fromMs: number, untilMs: number) => {
    const last = intervals.at(-1);
    if (last?.lamp === lamp) intervals[intervals.length - 1] = { ...last, untilMs };
    else if (untilMs > fromMs) {
      intervals.push({ lamp, claim: claimOf(lamp, last?.claim), fromMs, untilMs });
    }
  };
  const skippedUntilMs =
    shown.claim === 'none' ? computeSkippedGreenEndMs(group, timeline, timing) : nowMs;
  const target = targetStateAt(timeline, nowMs);
  let fromMs = nowMs;
  for (const { lamp, untilMs } of timeline ?? []) {
    if (untilMs <= nowMs) continue;
    const isInProgress = fromMs === nowMs && lamp === target.lamp && shown.claim === 'none';
    const startMs = isInProgress ? computeEffectiveStartMs(target.fromMs, timing) : fromMs;
    if (untilMs <= skippedUntilMs) add('red', fromMs, untilMs);
    else add(lamp, startMs, untilMs);
    fromMs = untilMs;
  }
  return intervals;
};

const buildPastIntervals = (shown: HeadState, nowMs: number): LampInterval[] => {
  const { lamp, claim, dueMs, greenSinceMs, previousClaim } = shown;
  if (ALLOWED_TRANSITIONS[lamp] && claim !== 'none') {
    return [{ lamp, claim, fromMs: isGreen(lamp) ? greenSinceMs : dueMs, untilMs: nowMs }];
  }
  // Flashing needs no clearance check here, because the driver always enforces the start-up all-red
  // interval after flashing.
  const redFromMs = lamp === 'red' ? dueMs : nowMs;
  const previous: LampInterval = {
    lamp: 'amber',
    claim: lamp === 'red' ? previousClaim : 'none',
    fromMs: Number.NEGATIVE_INFINITY,
    untilMs: redFromMs,
  };
  return [previous, { lamp: 'red', claim: 'none', fromMs: redFromMs, untilMs: nowMs }];
};

/**
 * Returns the time at which a signal group's current red ends. A scheduled green is skipped if its
 * remaining time is shorter than the minimum green.
 */
const computeSkippedGreenEndMs = (
  group: Group,
  timeline: Timeline | undefined,
  timing: StartTiming,
): number => {
  const { nowMs } = timing;
  const target = targetStateAt(timeline, nowMs);
  if (target.lamp === 'red') return nowMs;
  const requiredGreenMs = durationsOf(group).minGreenMs - TOLERANCE_MS;
  if (target.lamp !== 'amber' && computeRemainingGreenMs(target, timing) >= requiredGreenMs)
    return nowMs;
  const isNext = ({ lamp, untilMs }: Timeline[number]) => untilMs > nowMs && lamp === 'red';
  const next = timeline?.findIndex(isNext) ?? 0;
  return timeline?.[next - 1]?.untilMs ?? nowMs;
};

const validateIntervals = (
  group: Group,
  intervals: readonly LampInterval[],
): string | undefined => {
  const { minGreenMs, amberMs } = durationsOf(group);
  let greenFromMs = intervals[0]?.fromMs ?? 0;
  for (const [k, interval] of intervals.entries()) {
    const next = intervals[k + 1];
    if (next && !ALLOWED_TRANSITIONS[interval.lamp]?.includes(next.lamp)) {
      return `${next.lamp} ${formatInterval(next)} cannot follow ${interval.lamp} ${formatInterval(interval)}`;
    }
    if (interval.lamp === 'amber' && interval.untilMs - interval.fromMs < amberMs - TOLERANCE_MS) {
      return `amber ${formatInterval(interval)} is shorter than the required ${formatMs(amberMs)}`;
    }
    if (!isGreen(interval.lamp)) continue;
    if (!isGreen(intervals[k - 1]?.lamp ?? 'red')) greenFromMs = interval.fromMs;
    if (next?.lamp === 'amber' && interval.untilMs - greenFromMs < minGreenMs - TOLERANCE_MS) {
      return (
        `green ${formatInterval({ ...interval, fromMs: greenFromMs })} is shorter than ` +
        `the minimum of ${formatMs(minGreenMs)}`
      );
    }
  }
  return undefined;
};

type ExpandedSchedule = GroupSchedule & { readonly intervals: readonly LampInterval[] };

/**
 * Finds the first time at which signal group `b` lets traffic proceed before the conflicting signal
 * group `a` has turned red and completed its red clearance. Returns a description of that conflict,
 * or undefined if there is none.
 */
const findConflict = (
  table: ConflictTable,
  [a, b]: readonly [ExpandedSchedule, ExpandedSchedule],
  nowMs: number,
): string | undefined => {
  const [first, second] = [a.group.id, b.group.id];
  for (const [k, own] of a.intervals.entries()) {
    if (own.claim === 'none') continue;
    const hasEnded = a.intervals[k + 1]?.claim === 'none';
    const clearMs = own.untilMs + (hasEnded ? durationsOf(a.group).redClearanceMs : 0);
    for (const other of b.intervals) {
      const fromMs = Math.max(own.fromMs, other.fromMs, nowMs);
      const untilMs = Math.min(clearMs, other.untilMs);
      if (untilMs - fromMs <= TOLERANCE_MS) continue;
      const pair = [
        { group: first, claim: own.claim },
        { group: second, claim: other.claim },
      ] as const;
      if (!table.hasConflict(...pair)) continue;
      return fromMs >= own.untilMs
        ? `${second}: ${other.lamp} ${formatInterval(other)} overlaps the red clearance of ${first}, ` +
            `which ends at ${formatMs(clearMs)}`
        : `${second}: ${other.lamp} ${formatInterval(other)} conflicts with ${first}: ${own.lamp} ${formatInterval(own)}`;
    }
  }
  return undefined;
};
