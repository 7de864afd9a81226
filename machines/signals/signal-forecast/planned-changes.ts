/**
 * Forecasts the signals of an intersection that follows a plan or a program. The current state
 * determines the future signals apart from four uncertainties: the error in cycle time, the end
 * of a preemption, push buttons, and vehicles still inside the intersection. The forecast simulates
 * the controller several times with different assumptions about these. The bounds are the earliest
 * and latest times over all simulations.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { listCallableGroups } from '../signal-control/plans/omitted-crossings.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/stages/clearance-hold.ts';
import { activePreemption, type Call } from '../signal-control/stages/preemption-calls.ts';
import { splitsOf } from '../signal-control/stages/splits.ts';
import type { Change, Changes, ForecastInput } from './forecast-types.ts';
import { computeGreenIntervals, type NextGreen, nextGreens } from './green-intervals.ts';
import { type Assumptions, rollOutPlan } from './planned-rollout.ts';

/** Assumed maximum correction to the node's estimate of cycle time, in milliseconds. */
const CLOCK_UNCERTAINTY_MS = 50;
/** Assumed duration of a preemption without an end time: one day, in milliseconds. */
const OPEN_ENDED_CALL_MS = 86_400_000;
/**
 * Typical and maximum time for which a preemption green continues after the preemption call ends.
 * Both are multiples of the lead time with which lamp sequences are sent (`sequenceLeadMs`).
 */
const HELD_LEADS = { likely: 2, max: 3 };
/**
 * Confidence, in percent, of a signal timing forecast while a preemption is active. The value is
 * not based on measurements: a preemption can be cancelled at any time.
 */
const PREEMPTED_CONFIDENCE = 50;
/**
 * Confidence, in percent, that is reported for a predicted signal change when the controller may
 * postpone greens until vehicles have cleared the intersection. In SUMO, the measured accuracy was
 * 82 % in the congested cologne1 scenario, 97 % in ingolstadt7 and 100 % in cologne8.
 */
const DELAYED_CONFIDENCE = 90;
/**
 * A forecast whose earliest and latest times differ by at most this many milliseconds is treated as
 * exact.
 */
const EXACT_RANGE_MS = 2000;

/** Returns the likely series of stages, and a function that simulates the extreme ones. */
export const simulatePlan = (input: ForecastInput, at: number, cycles: number) => {
  const { intersection, program, offsetMs, calls, expected, timing, current } = input;
  const count = cycles * (program ? program.steps.length : splitsOf(input).length) + 2;

  const simulate = (assumptions: Partial<Assumptions>, shiftMs = 0) => {
    const shifted = { ...input, offsetMs: offsetMs === null ? null : offsetMs + shiftMs };
    const defaults = {
      atMs: at,
      heldUntilMs: afterCall(HELD_LEADS.likely),
      length: 'planned',
      delayMs: 0,
      recalled: [],
    } as const;
    const rollout = rollOutPlan(shifted, { ...defaults, ...assumptions }, count);
    return [...(current ? [current] : []), ...rollout];
  };
  const afterCall =
    (leads: number) =>
    ({ untilMs }: Call) =>
      (untilMs ?? at + OPEN_ENDED_CALL_MS) + leads * timing.sequenceLeadMs;
  const isPreempted = activePreemption(calls, at) !== undefined;
  // The controller never postpones a green for vehicles inside the intersection while it follows
  // the exact timings of a fixed-time program.
  const delayMs = expected && !program ? GREEN_DELAY_MS_MAX : 0;
  const recalled = listCallableGroups(intersection, program);
  const extremes = () => [
    ...(isPreempted
      ? [
          simulate({ length: 'min', heldUntilMs: () => 0 }),
          simulate({ length: 'max', heldUntilMs: afterCall(HELD_LEADS.max), delayMs, recalled }),
        ]
      : [simulate({}, CLOCK_UNCERTAINTY_MS), simulate({}, -CLOCK_UNCERTAINTY_MS)]),
    ...(delayMs > 0 ? [simulate({ delayMs })] : []),
    ...(recalled.length > 0 ? [simulate({ recalled }), simulate({ recalled, delayMs })] : []),
  ];
  const confidence = isPreempted ? PREEMPTED_CONFIDENCE : delayMs > 0 ? DELAYED_CONFIDENCE : 100;
  return { likely: simulate({}), extremes, confidence };
};

export const forecastPlannedChanges = (
  input: ForecastInput,
  at: number,
): ((group: Intersection['groups'][number]) => Changes) => {
  // Simulate two cycles: each signal group turns green within the first, and that green ends within
  // the second.
  const { extremes, confidence, ...simulated } = simulatePlan(input, at, 2);
  const likely = nextGreens(computeGreenIntervals(simulated.likely), at);
  const rollouts = [likely, ...extremes().map((one) => nextGreens(computeGreenIntervals(one), at))];
  return ({ id }) => {
    const boundChange = (field: keyof NextGreen): Change | null => {
      const likelyMs = likely.get(id)?.[field];
      if (likelyMs === undefined) return null;
      const instants = rollouts.map((rollout) => rollout.get(id)?.[field]);
      const defined = instants.filter((instant) => instant !== undefined);
      const latestMs = Math.max(...defined);
      const earliestMs = Math.min(...defined);
      const isUnbounded = latestMs >= at + OPEN_ENDED_CALL_MS || defined.length < instants.length;
      return {
        earliestMs,
        latestMs: isUnbounded ? null : latestMs,
        likelyMs: likelyMs >= at + OPEN_ENDED_CALL_MS ? null : likelyMs,
        confidence: !isUnbounded && latestMs - earliestMs <= EXACT_RANGE_MS ? 100 : confidence,
      };
    };
    return { start: boundChange('fromMs'), end: boundChange('untilMs') };
  };
};
