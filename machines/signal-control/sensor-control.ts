/**
 * Sensor-based control of one intersection. Decides whether a green is extended or ends, which
 * stage follows, and whether the next green must wait for the intersection to clear. Pure helper
 * functions for `phases.ts`.
 *
 * Each step uses the best control mode that the intersection's configuration allows and the
 * available data supports, in this order: adaptive (needs sensors), coordinated (needs a plan and
 * cluster time), actuated (needs sensors), fixed-time. Rejected alternative: a mode that an
 * operator sets in the log, which would stay in effect after the sensors it depends on have failed.
 *
 * Adaptive control ignores the district's plan as long as sensors report. Following the plan while
 * no vehicle was detected increased delay, because the next vehicle would arrive just after a stage
 * change had started.
 *
 * Minimum green, amber and red clearance always apply, regardless of the sensors. Each sequence
 * ends a few seconds ahead and is extended repeatedly, so a node or sensor failure cannot leave a
 * signal green for long.
 */
import type { Control, Intersection } from '../../protocol/district/district.ts';
import {
  changeDurationMs,
  changeMs,
  type Green,
  minGreenMs,
} from '../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import { actuate, endedBy } from './actuation.ts';
import { planNextStage } from './adaptive-planner.ts';
import { type ControllerState, findPlan, LATE_MS, plannedMinGreenMs } from './splits.ts';
import { AT_ONCE_MS, redAmberMs, withoutUncalled } from './stage-choice.ts';

/** Length of each green extension, in multiples of `sequenceLeadMs`. */
const HOLD_LEADS = 5;
/** A green is extended once its remaining time drops to this multiple of `sequenceLeadMs`. */
const HOLD_WITHIN_LEADS = 3;
/** Timer delay that is tolerated without shortening a minimum green. */
export const SLACK_MS = 20;
/**
 * Maximum time for which a green waits for a vehicle inside the intersection. The alternative, a
 * red clearance sized for the slowest vehicle, would lose time at every stage change.
 */
const INSIDE_MS_MAX = 6000;
/**
 * Maximum delay of a green for a vehicle inside the intersection, including the allowance for late
 * timers.
 */
export const GREEN_DELAY_MS_MAX = INSIDE_MS_MAX + LATE_MS;
/**
 * A sequence that delays a green must reach the lamp driver at least this long before the green
 * starts.
 */
const IN_TIME_MS = 100;

const ceilingOf = ({ control = 'adaptive' }: Intersection): Control => control;

/**
 * Returns the sensor control mode to use now, or null if sensor control is unavailable or
 * coordination takes precedence.
 */
export const sensorControl = (situation: ControllerState): 'adaptive' | 'actuated' | null => {
  const { expected, intersection, offsetMs, own } = situation;
  const ceiling = ceilingOf(intersection);
  if (!expected || ceiling === 'fixed' || own) return null;
  if (ceiling === 'adaptive') return 'adaptive';
  const isCoordinated = findPlan(situation) !== undefined && offsetMs !== null;
  return ceiling === 'coordinated' && isCoordinated ? null : 'actuated';
};

/**
 * The decision of sensor control about the current green. The lamp driver must receive it before
 * `beforeMs`.
 */
export interface SensorDecision {
  readonly now: Green;
  /** The next green, or null if the current green is extended. */
  readonly next: Green | null;
  readonly beforeMs: number;
}

/**
 * Decides whether to extend or end the current green. Returns null if no new sequence is needed
 * yet.
 */
export const adaptGreen = (
  situation: ControllerState,
  at: number,
  leadMs: number,
): SensorDecision | null => {
  const { intersection, now, expected, walks } = situation;
  if (!now || !expected) return null;
  const endMs = Math.max(
    now.fromMs + minGreenMs(intersection, now.stage) + SLACK_MS,
    at + AT_ONCE_MS,
    now.extendedUntilMs ?? 0,
  );
  const isRipe = endMs <= at + AT_ONCE_MS + SLACK_MS;
  const stage = isRipe ? chosen(situation, { now, expected, walks }, at) : null;
  if (!stage) {
    if (now.untilMs > at + HOLD_WITHIN_LEADS * leadMs) return null;
    const { plan: _, ...free } = now;
    const untilMs = Math.max(now.untilMs, endMs, at + HOLD_LEADS * leadMs);
    return { now: { ...free, untilMs }, next: null, beforeMs: now.untilMs };
  }
  const fromMs = endMs + changeMs(intersection, now.stage, stage);
  const untilMs = fromMs + Math.max(plannedMinGreenMs(intersection, stage), HOLD_LEADS * leadMs);
  const end = endedBy({ intersection, stage: now.stage, expected, walks }, at - now.fromMs);
  return {
    now: { ...now, untilMs: endMs },
    next: { stage, fromMs, untilMs, ...(end !== undefined && { endedBy: end }) },
    beforeMs: Math.min(now.untilMs, endMs),
  };
};

const chosen = (
  situation: ControllerState,
  { now, expected, walks }: { now: Green; expected: TrafficEstimate; walks: readonly string[] },
  at: number,
) => {
  const view = { intersection: situation.intersection, stage: now.stage, expected, walks };
  const isAdaptive = sensorControl(situation) === 'adaptive';
  const stage = isAdaptive ? planNextStage(view) : actuate(view, at - now.fromMs);
  return stage && withoutUncalled(situation, stage);
};

/**
 * Delays the next green to the next sensor step because a vehicle is still inside the intersection.
 * Returns null if no delay is needed, if it is too late to delay the green, or if the maximum delay
 * has been reached.
 */
export const delayForInside = (
  {
    intersection,
    now,
    next,
  }: { intersection: Intersection | null; now: Green | null; next: Green | null },
  { inside, stepS }: Pick<TrafficEstimate, 'inside' | 'stepS'>,
  at: number,
): Green | null => {
  if (!intersection || !now || !next || inside === 0) return null;
  const { ended = [] } = now;
  const redMs = redAmberMs(intersection, next.stage);
  const stepMs = stepS * 1000 + AT_ONCE_MS;
  const dueMs =
    now.untilMs + changeDurationMs(intersection, { from: now.stage, to: next.stage, ended });
  const isSoon = next.fromMs - redMs < at + stepMs;
  const isInTime = at + IN_TIME_MS <= next.fromMs - redMs;
  const fromMs = at + stepMs + redMs;
  if (!isSoon || !isInTime || fromMs - dueMs > GREEN_DELAY_MS_MAX) return null;
  return { ...next, fromMs, untilMs: next.untilMs + fromMs - next.fromMs };
};
