/**
 * Sensor-based control of one intersection. Decides whether a green is extended or ends, which
 * stage follows, and whether the next green must wait for the intersection to clear. Pure helper
 * functions for `phases.ts`.
 *
 * Each decision uses the best control mode that the intersection's configuration allows and the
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
import { chooseActuatedStage, classifyTermination } from './actuation.ts';
import { planNextStage } from './adaptive-planner.ts';
import { type ControllerState, findPlan, plannedMinGreenMs, TIMER_MARGIN_MS } from './splits.ts';
import { COMMAND_LEAD_MS, redAmberMs, withoutUncalled } from './stage-choice.ts';

/** Length of each green extension, in multiples of `sequenceLeadMs`. */
const EXTENSION_LEADS = 5;
/**
 * A green is extended when its remaining time drops to this multiple of `sequenceLeadMs` (the lead
 * time for sending a lamp sequence).
 */
const EXTEND_WITHIN_LEADS = 3;
/**
 * Margin added to the minimum green, so that a timer that fires this much too late does not cause a
 * minimum green violation.
 */
export const TIMER_SLACK_MS = 20;
/**
 * Maximum time by which the next green is delayed while a vehicle is still inside the intersection.
 * The alternative, a red clearance sized for the slowest vehicle, would lose time at every stage
 * change.
 */
const MAX_CLEARANCE_WAIT_MS = 6000;
/**
 * Maximum time by which a green can be postponed while a vehicle is still inside the intersection.
 * Includes a margin for late timers.
 */
export const GREEN_DELAY_MS_MAX = MAX_CLEARANCE_WAIT_MS + TIMER_MARGIN_MS;
/**
 * To postpone a green, the new lamp sequence must reach the lamp driver at least this many
 * milliseconds before the green would start.
 */
const DELAY_NOTICE_MS = 100;

const highestControlOf = ({ control = 'adaptive' }: Intersection): Control => control;

/**
 * Returns the sensor-based control mode to use now (actuated or adaptive), or null if neither is
 * available or coordination takes precedence.
 */
export const sensorControlMode = (state: ControllerState): 'adaptive' | 'actuated' | null => {
  const { expected, intersection, offsetMs, program } = state;
  const highestControl = highestControlOf(intersection);
  if (!expected || highestControl === 'fixed' || program) return null;
  if (highestControl === 'adaptive') return 'adaptive';
  const isCoordinated = findPlan(state) !== undefined && offsetMs !== null;
  return highestControl === 'coordinated' && isCoordinated ? null : 'actuated';
};

/**
 * A decision by actuated or adaptive control to extend or end the current green. The lamp driver
 * must receive it before `beforeMs`.
 */
export interface SensorDecision {
  readonly current: Green;
  /** The next green, or null if the current green is extended. */
  readonly next: Green | null;
  readonly beforeMs: number;
}

/**
 * Decides whether to extend or end the current green. Returns null if no new sequence is needed
 * yet.
 */
export const adaptGreen = (
  state: ControllerState,
  at: number,
  leadMs: number,
): SensorDecision | null => {
  const { intersection, current, expected, walks } = state;
  if (!current || !expected) return null;
  const endMs = Math.max(
    current.fromMs + minGreenMs(intersection, current.stage) + TIMER_SLACK_MS,
    at + COMMAND_LEAD_MS,
    current.extendedUntilMs ?? 0,
  );
  const canEnd = endMs <= at + COMMAND_LEAD_MS + TIMER_SLACK_MS;
  const stage = canEnd ? chooseStage(state, { current, expected, walks }, at) : null;
  if (!stage) {
    if (current.untilMs > at + EXTEND_WITHIN_LEADS * leadMs) return null;
    const { plan: _, ...unplanned } = current;
    const untilMs = Math.max(current.untilMs, endMs, at + EXTENSION_LEADS * leadMs);
    return { current: { ...unplanned, untilMs }, next: null, beforeMs: current.untilMs };
  }
  const fromMs = endMs + changeMs(intersection, current.stage, stage);
  const untilMs =
    fromMs + Math.max(plannedMinGreenMs(intersection, stage), EXTENSION_LEADS * leadMs);
  const termination = classifyTermination(
    { intersection, stage: current.stage, expected, walks },
    at - current.fromMs,
  );
  return {
    current: { ...current, untilMs: endMs },
    next: { stage, fromMs, untilMs, ...(termination !== undefined && { endedBy: termination }) },
    beforeMs: Math.min(current.untilMs, endMs),
  };
};

const chooseStage = (
  state: ControllerState,
  {
    current,
    expected,
    walks,
  }: { current: Green; expected: TrafficEstimate; walks: readonly string[] },
  at: number,
) => {
  const view = { intersection: state.intersection, stage: current.stage, expected, walks };
  const isAdaptive = sensorControlMode(state) === 'adaptive';
  const stage = isAdaptive ? planNextStage(view) : chooseActuatedStage(view, at - current.fromMs);
  return stage && withoutUncalled(state, stage);
};

/**
 * Delays the next green until the next sensor update because a vehicle is still inside the
 * intersection. Returns null if no delay is needed, if it is too late to delay the green, or if the
 * maximum delay has been reached.
 */
export const delayForClearance = (
  {
    intersection,
    current,
    next,
  }: { intersection: Intersection | null; current: Green | null; next: Green | null },
  { inside, stepS }: Pick<TrafficEstimate, 'inside' | 'stepS'>,
  at: number,
): Green | null => {
  if (!intersection || !current || !next || inside === 0) return null;
  const { ended = [] } = current;
  const redMs = redAmberMs(intersection, next.stage);
  const stepMs = stepS * 1000 + COMMAND_LEAD_MS;
  const dueMs =
    current.untilMs +
    changeDurationMs(intersection, { from: current.stage, to: next.stage, ended });
  const isSoon = next.fromMs - redMs < at + stepMs;
  const isInTime = at + DELAY_NOTICE_MS <= next.fromMs - redMs;
  const fromMs = at + stepMs + redMs;
  if (!isSoon || !isInTime || fromMs - dueMs > GREEN_DELAY_MS_MAX) return null;
  return { ...next, fromMs, untilMs: next.untilMs + fromMs - next.fromMs };
};
