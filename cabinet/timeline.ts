/**
 * Looks up a signal group's target lamp state in its timeline (its list of lamp states with end
 * times). Commands can arrive early or late, so a driver never executes a timeline from its first
 * step; it always looks up the state for the current time.
 *
 * A timeline describes one signal group rather than the whole intersection, because at a shared
 * intersection each node schedules only its own signal groups.
 */

import type { Lamp } from '../protocol/cabinet/lamp.ts';
import type { Timeline } from '../protocol/cabinet/lamp-driver-lines.ts';
import { isGreen } from './conflict-table.ts';

/**
 * Maximum start delay for which a green still counts as on time. Timers always fire slightly late.
 */
export const START_TOLERANCE_MS = 250;
/**
 * The permitted start delay of a green when one driver controls the whole intersection. That driver
 * can extend a late green to the minimum green and delay the following greens. A busy host whose
 * timers are always late therefore does not skip greens.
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
   * The start of the current green, or of the green that follows the current red-amber. That green
   * lasts until `greenUntilMs`.
   */
  readonly greenFromMs: number;
  readonly greenUntilMs: number;
  /** The next green that follows a red, if there is one. */
  readonly nextGreen?: { readonly lamp: Lamp; readonly fromMs: number } | undefined;
}

/**
 * Returns the lamp state that is scheduled for `nowMs`. Returns red if the schedule (`timeline`) is
 * missing or has ended.
 */
export const targetStateAt = (timeline: Timeline | undefined, nowMs: number): TargetState => {
  const steps = timeline ?? [];
  const index = steps.findIndex(({ untilMs }) => untilMs > nowMs);
  const step = steps[index];
  if (!step) {
    const fromMs = steps.at(-1)?.untilMs ?? nowMs;
    return { lamp: 'red', fromMs, greenFromMs: fromMs, greenUntilMs: fromMs };
  }
  // Consecutive steps may have the same lamp state, so find the first of them.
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

/**
 * The current time, and the maximum delay with which a green still counts as having started on
 * time.
 */
export interface StartTiming {
  readonly nowMs: number;
  readonly startToleranceMs: number;
}

/**
 * Returns the effective start of a green that was scheduled for `fromMs` and starts now: `fromMs`
 * if the delay is within the tolerance, otherwise the current time.
 */
export const computeEffectiveStartMs = (
  fromMs: number,
  { nowMs, startToleranceMs }: StartTiming,
): number => (nowMs - fromMs <= startToleranceMs ? fromMs : nowMs);

/** Returns the remaining green time for a signal group whose green starts now. */
export const computeRemainingGreenMs = (target: TargetState, timing: StartTiming): number =>
  target.greenUntilMs -
  Math.max(target.greenFromMs, computeEffectiveStartMs(target.fromMs, timing));
