/**
 * Joins the actual state of a signal head and its schedule into contiguous intervals, on which the
 * lamp driver validates a sequence. Steps that are already in the past are replaced by what the
 * head actually showed.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { Group } from '../../protocol/district/district.ts';
import { isGreen } from './conflict-table.ts';
import type { HeadState } from './head-state.ts';
import { type Priority, priorityOf } from './lamp-priority.ts';
import {
  computeEffectiveStartMs,
  computeRemainingGreenMs,
  type StartTiming,
  TOLERANCE_MS,
  targetStateAt,
} from './timeline.ts';
import { durationsOf } from './timing-rules.ts';

/** A signal group with its current lamp state and its scheduled lamp states. */
export interface GroupSchedule {
  readonly group: Group;
  readonly shown: HeadState;
  readonly timeline: Timeline | undefined;
  /** True if the lamp sequence being validated includes this signal group. */
  readonly isCommanded: boolean;
}

export interface LampInterval {
  readonly lamp: Lamp;
  readonly priority: Priority;
  readonly fromMs: number;
  readonly untilMs: number;
}

export type ExpandedSchedule = GroupSchedule & { readonly intervals: readonly LampInterval[] };

export const formatMs = (instant: number): string => `${Math.round(instant)} ms`;
export const formatInterval = ({ fromMs, untilMs }: LampInterval): string =>
  Number.isFinite(fromMs)
    ? `from ${formatMs(fromMs)} to ${formatMs(untilMs)}`
    : `until ${formatMs(untilMs)}`;

/** Returns the past and future lamp states of a signal group as contiguous intervals. */
export const buildIntervals = (
  { group, shown, timeline }: GroupSchedule,
  timing: StartTiming,
): LampInterval[] => {
  const { nowMs } = timing;
  const intervals = buildPastIntervals(shown, nowMs);
  const add = (lamp: Lamp, fromMs: number, untilMs: number) => {
    const last = intervals.at(-1);
    if (last?.lamp === lamp) intervals[intervals.length - 1] = { ...last, untilMs };
    else if (untilMs > fromMs) {
      intervals.push({ lamp, priority: priorityOf(lamp, last?.priority), fromMs, untilMs });
    }
  };
  const skippedUntilMs =
    shown.priority === 'none' ? computeSkippedGreenEndMs(group, timeline, timing) : nowMs;
  const target = targetStateAt(timeline, nowMs);
  const isStarting = shown.priority === 'none' || shown.lamp === 'redAmber';
  // A late timer may not have ended the current lamp state yet. The sequence is validated as
  // scheduled, because the signal heads complete every amber and clearance from the actual change.
  const current = intervals.at(-1) as LampInterval;
  const isOverdue = !isStarting && target.lamp !== shown.lamp && target.fromMs > current.fromMs;
  if (isOverdue) {
    const untilMs = computeEffectiveStartMs(target.fromMs, timing);
    intervals[intervals.length - 1] = { ...current, untilMs };
  }
  let fromMs = nowMs;
  for (const { lamp, untilMs } of timeline ?? []) {
    if (untilMs <= nowMs) continue;
    const isInProgress = fromMs === nowMs && lamp === target.lamp && (isStarting || isOverdue);
    const startMs = isInProgress ? computeEffectiveStartMs(target.fromMs, timing) : fromMs;
    if (untilMs <= skippedUntilMs) add('red', fromMs, untilMs);
    else add(lamp, startMs, untilMs);
    fromMs = untilMs;
  }
  return intervals;
};

const buildPastIntervals = (shown: HeadState, nowMs: number): LampInterval[] => {
  const { lamp, priority, dueMs, greenSinceMs, previousPriority } = shown;
  if (lamp === 'flashingGreen') {
    const steady = priority === 'yielding' ? 'greenPermissive' : 'green';
    return [
      { lamp: steady, priority, fromMs: greenSinceMs, untilMs: dueMs },
      { lamp, priority, fromMs: dueMs, untilMs: nowMs },
    ];
  }
  if (isGreen(lamp) || lamp === 'amber' || lamp === 'redAmber') {
    return [{ lamp, priority, fromMs: isGreen(lamp) ? greenSinceMs : dueMs, untilMs: nowMs }];
  }
  // Flashing needs no clearance check here, because the driver always enforces the start-up all-red
  // interval after flashing.
  const redFromMs = lamp === 'red' ? dueMs : nowMs;
  const previous: LampInterval = {
    lamp: 'amber',
    priority: lamp === 'red' ? previousPriority : 'none',
    fromMs: Number.NEGATIVE_INFINITY,
    untilMs: redFromMs,
  };
  return [previous, { lamp: 'red', priority: 'none', fromMs: redFromMs, untilMs: nowMs }];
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
  const isEnding = target.lamp === 'amber' || target.lamp === 'flashingGreen';
  if (!isEnding && computeRemainingGreenMs(target, timing) >= requiredGreenMs) return nowMs;
  const isNext = ({ lamp, untilMs }: Timeline[number]) => untilMs > nowMs && lamp === 'red';
  const next = timeline?.findIndex(isNext) ?? 0;
  return timeline?.[next - 1]?.untilMs ?? nowMs;
};
