/**
 * Looks up the target lamp state of a signal group in its schedule, which is a list of lamp states
 * with end times. Commands can arrive early or late, so the driver does not execute a schedule from
 * its first entry. Instead, it always looks up the state for the current time.
 * A schedule covers one signal group rather than the whole intersection, because at a shared
 * intersection each node schedules only its own signal groups.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { isGreen } from './conflict-table.ts';

/**
 * How late a green may start and still count as on time. A tolerance is needed because timers
 * always fire slightly late.
 */
export const START_TOLERANCE_MS = 250;
/**
 * How late a green may start when a single driver controls the whole intersection. Such a driver
 * can extend a late green to the minimum green time and delay the following greens. Greens are
 * therefore not skipped on a busy host whose timers always fire late.
 */
export const SINGLE_DRIVER_START_TOLERANCE_MS = 1_000;

/**
 * Tolerance when comparing timestamps from consecutive sequences. Each sequence is converted to the
 * driver's clock with a new offset estimate, so the same instant may differ slightly.
 */
export const TOLERANCE_MS = 50;

/** The lamp state that a signal group is scheduled to show at a given time. */
export interface TargetState {
  readonly lamp: Lamp;
  /**
   * The scheduled start of this lamp state, or `nowMs` if the schedule does not specify a start.
   */
  readonly fromMs: number;
  /**
   * The start time of the current green or, during red-amber, of the upcoming green. That green
   * ends at `greenUntilMs`.
   */
  readonly greenFromMs: number;
  readonly greenUntilMs: number;
  /** The next scheduled green that is preceded by red, if any. */
  readonly nextGreen?: { readonly lamp: Lamp; readonly fromMs: number } | undefined;
}

/**
 * Returns the lamp state that is scheduled for `nowMs`. Returns red if the signal group has no
 * schedule or its schedule has ended.
 */
export const targetStateAt = (timeline: Timeline | undefined, nowMs: number): TargetState => {
  const steps = timeline ?? [];
  const index = steps.findIndex(({ untilMs }) => untilMs > nowMs);
  const step = steps[index];
  if (!step) {
    const fromMs = steps.at(-1)?.untilMs ?? nowMs;
    return { lamp: 'red', fromMs, greenFromMs: fromMs, greenUntilMs: fromMs };
  }
  // Consecutive schedule entries may have the same lamp state, so find the first entry with this
  // state.
  let first = index;
  while (steps[first - 1]?.lamp === step.lamp) first -= 1;
  const fromMs = steps[first - 1]?.untilMs ?? nowMs;
  let greenFromMs = fromMs;
  let greenUntilMs = fromMs;
  for (const { lamp, untilMs } of steps.slice(index)) {
    if (lamp === 'redAmber') greenFromMs = untilMs;
    else if (!isGreen(lamp)) break;
    greenUntilMs = untilMs;
  }
  return {
    lamp: step.lamp,
    fromMs,
    greenFromMs,
    greenUntilMs,
    nextGreen: findNextGreen(steps, index),
  };
};

const findNextGreen = (steps: Timeline, index: number): TargetState['nextGreen'] => {
  const next = steps.findIndex(
    ({ lamp }, k) => k > index && isGreen(lamp) && !isGreen(steps[k - 1]?.lamp ?? 'red'),
  );
  const green = steps[next];
  return green && { lamp: green.lamp, fromMs: steps[next - 1]?.untilMs ?? 0 };
};

/** Returns the time of the next scheduled lamp change, or undefined if the schedule has ended. */
export const nextChangeMs = (timeline: Timeline | undefined, nowMs: number): number | undefined =>
  timeline?.find(({ untilMs }) => untilMs > nowMs)?.untilMs;

/** Returns true if all scheduled lamp states have ended. */
export const isTimelineFinished = (timeline: Timeline | undefined, nowMs: number): boolean =>
  nextChangeMs(timeline, nowMs) === undefined;

export const hasOnlyRedLeft = (timeline: Timeline, nowMs: number): boolean =>
  timeline.every(({ lamp, untilMs }) => lamp === 'red' || untilMs <= nowMs);

/**
 * The current time and the start tolerance: how late a green may start and still count as on time.
 */
export interface StartTiming {
  readonly nowMs: number;
  readonly startToleranceMs: number;
}

/**
 * Returns the start time to record for a green that was scheduled for `fromMs` but is starting only
 * now. The result is the scheduled time if the delay is within the tolerance, and the current time
 * otherwise.
 */
export const computeEffectiveStartMs = (
  fromMs: number,
  { nowMs, startToleranceMs }: StartTiming,
): number => (nowMs - fromMs <= startToleranceMs ? fromMs : nowMs);

/** Returns the remaining green time for a signal group whose green starts now. */
export const computeRemainingGreenMs = (target: TargetState, timing: StartTiming): number =>
  target.greenUntilMs -
  Math.max(target.greenFromMs, computeEffectiveStartMs(target.fromMs, timing));
