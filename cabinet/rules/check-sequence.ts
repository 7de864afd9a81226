/**
 * Validates a lamp sequence before it is executed. The sequence must be internally consistent, and
 * compatible with the current lamp states and with the sequences accepted from other nodes. The
 * actual lamps are checked again at every change. Validating in advance gives the node an immediate
 * error that names the signal groups and times involved.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { findLateWalk, findShortIntergreen, findYellowTrap } from './check-timing.ts';
import { type ConflictTable, isGreen, isSteadyGreen } from './conflict-table.ts';
import {
  buildIntervals,
  type ExpandedSchedule,
  formatInterval,
  formatMs,
  type GroupSchedule,
} from './lamp-intervals.ts';
import { isTimelineFinished, type StartTiming, TOLERANCE_MS } from './timeline.ts';
import { amberMsOf, durationsOf, type TimingRules } from './timing-rules.ts';

/**
 * Limits how far into the future a lamp sequence may extend. This guarantees that the last sequence
 * sent by a failed node eventually ends.
 */
export const MAX_HORIZON_MS = 300_000;

interface Tables {
  readonly table: ConflictTable;
  readonly rules: TimingRules;
}

const ALLOWED_TRANSITIONS: Partial<Record<Lamp, readonly Lamp[]>> = {
  red: ['redAmber', 'green', 'greenPermissive'],
  redAmber: ['green', 'greenPermissive'],
  green: ['greenPermissive', 'flashingGreen', 'amber'],
  greenPermissive: ['green', 'flashingGreen', 'amber'],
  flashingGreen: ['amber'],
  amber: ['red'],
};

/**
 * Returns the reason for rejecting the commanded lamp schedules, or undefined if they are valid.
 */
export const validateSchedules = (
  tables: Tables,
  schedules: readonly GroupSchedule[],
  timing: StartTiming,
): string | undefined => {
  const { nowMs } = timing;
  const commanded = schedules.filter(({ isCommanded }) => isCommanded);
  for (const { group, timeline = [] } of commanded) {
    const problem = validateSteps(timeline) ?? validateEnd(timeline, nowMs);
    if (problem) return `${group.id}: ${problem}`;
  }
  if (commanded.every(({ timeline }) => isTimelineFinished(timeline, nowMs))) {
    return `the whole sequence is in the past (now ${formatMs(nowMs)})`;
  }
  return validateRules(tables, schedules, timing);
};

/** Checks conflicts and timing rules, regardless of how and when the schedules end. */
export const validateRules = (
  tables: Tables,
  schedules: readonly GroupSchedule[],
  timing: StartTiming,
): string | undefined => {
  const { nowMs } = timing;
  const expanded = schedules.map((schedule) => ({
    ...schedule,
    intervals: buildIntervals(schedule, timing),
  }));
  for (const schedule of expanded) {
    if (!schedule.isCommanded) continue;
    const problem =
      validateIntervals(schedule) ??
      validateFlashingGreen(schedule) ??
      validateMinRed(schedule, nowMs);
    if (problem) return `${schedule.group.id}: ${problem}`;
  }
  for (const [k, a] of expanded.entries()) {
    for (const b of expanded.slice(0, k)) {
      if (!a.isCommanded && !b.isCommanded) continue;
      const problem =
        findConflict(tables, [b, a], nowMs) ??
        findConflict(tables, [a, b], nowMs) ??
        findShortIntergreen(tables, [b, a], nowMs) ??
        findShortIntergreen(tables, [a, b], nowMs);
      if (problem) return problem;
    }
  }
  const byGroup = new Map(expanded.map((schedule) => [schedule.group.id, schedule]));
  return findYellowTrap(tables.rules, byGroup) ?? findLateWalk(tables.rules, byGroup, nowMs);
};

/** Checks that the steps have allowed lamp states and are in time order. */
export const validateSteps = (timeline: Timeline): string | undefined => {
  let fromMs = Number.NEGATIVE_INFINITY;
  for (const { lamp, untilMs } of timeline) {
    if (!ALLOWED_TRANSITIONS[lamp]) return `${lamp} is not allowed in a sequence`;
    if (!Number.isFinite(untilMs)) return `${lamp} has an invalid end time: ${untilMs}`;
    if (untilMs < fromMs)
      return `${lamp} ends at ${formatMs(untilMs)}, before the previous step ends at ${formatMs(fromMs)}`;
    fromMs = untilMs;
  }
  return undefined;
};

const validateEnd = (timeline: Timeline, nowMs: number): string | undefined => {
  const last = timeline.at(-1);
  if (last?.lamp !== 'red') return 'the timeline does not end in red';
  if (last.untilMs > nowMs + MAX_HORIZON_MS) {
    return `ends at ${formatMs(last.untilMs)}, more than ${formatMs(MAX_HORIZON_MS)} after the current time (${formatMs(nowMs)})`;
  }
  return undefined;
};

const validateIntervals = ({ group, intervals }: ExpandedSchedule): string | undefined => {
  const { minGreenMs } = durationsOf(group);
  let greenFromMs = intervals[0]?.fromMs ?? 0;
  for (const [k, interval] of intervals.entries()) {
    const next = intervals[k + 1];
    if (next && !ALLOWED_TRANSITIONS[interval.lamp]?.includes(next.lamp)) {
      return `${next.lamp} ${formatInterval(next)} cannot follow ${interval.lamp} ${formatInterval(interval)}`;
    }
    const amberMs = amberMsOf(group, interval.priority);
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

const validateFlashingGreen = ({ group, intervals }: ExpandedSchedule): string | undefined => {
  const { flashingGreenMs } = durationsOf(group);
  for (const [k, interval] of intervals.entries()) {
    const { lamp, fromMs, untilMs } = interval;
    if (flashingGreenMs > 0 && isSteadyGreen(lamp) && intervals[k + 1]?.lamp === 'amber')
      return `${lamp} ${formatInterval(interval)} ends without flashing green`;
    if (lamp !== 'flashingGreen') continue;
    if (flashingGreenMs === 0) return 'flashingGreen is not allowed without flashingGreenS';
    if (untilMs - fromMs < flashingGreenMs - TOLERANCE_MS)
      return `flashingGreen ${formatInterval(interval)} is shorter than the required ${formatMs(flashingGreenMs)}`;
  }
  return undefined;
};

/** The minimum red applies between two greens, but not after start-up or flashing. */
const validateMinRed = (
  { group, shown, intervals }: ExpandedSchedule,
  nowMs: number,
): string | undefined => {
  const { minRedMs } = durationsOf(group);
  const short = intervals.find(({ lamp, fromMs }, k) => {
    const [before, next] = [intervals[k - 1], intervals[k + 1]];
    if (minRedMs === 0 || lamp !== 'red' || !before || !next) return false;
    const hasEnded = Number.isFinite(before.fromMs) || shown.isAfterAmber;
    return hasEnded && Math.max(next.fromMs, nowMs) - fromMs < minRedMs - TOLERANCE_MS;
  });
  return (
    short && `red ${formatInterval(short)} is shorter than the minimum of ${formatMs(minRedMs)}`
  );
};

/**
 * Finds the first time at which signal group `b` lets traffic proceed before the conflicting signal
 * group `a` has turned red and completed its red clearance. Returns a description of that conflict,
 * or undefined if there is none. A stated intergreen replaces the red clearance.
 */
const findConflict = (
  { table, rules }: Tables,
  [a, b]: readonly [ExpandedSchedule, ExpandedSchedule],
  nowMs: number,
): string | undefined => {
  const [first, second] = [a.group.id, b.group.id];
  const isStated = rules.intergreenMs(first, second) !== undefined;
  const redClearanceMs = isStated ? 0 : durationsOf(a.group).redClearanceMs;
  for (const [k, own] of a.intervals.entries()) {
    if (own.priority === 'none') continue;
    const hasEnded = a.intervals[k + 1]?.priority === 'none';
    const clearMs = own.untilMs + (hasEnded ? redClearanceMs : 0);
    for (const other of b.intervals) {
      const fromMs = Math.max(own.fromMs, other.fromMs, nowMs);
      const untilMs = Math.min(clearMs, other.untilMs);
      if (untilMs - fromMs <= TOLERANCE_MS) continue;
      const pair = [
        { group: first, priority: own.priority, lamp: own.lamp },
        { group: second, priority: other.priority, lamp: other.lamp },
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
