/**
 * Adaptive control within the plan's cycle. Pure helper functions for `mode-conditions.ts` and
 * `actuated-coordination.ts`.
 *
 * If neither a sensor nor a neighbour reports the arrivals of a fast approach, each amber catches
 * as many drivers in the dilemma zone as any other. Only the number of ambers then decides their
 * share, so the intersection must not cycle faster than its plan. The same holds for a busy
 * approach, whose platoons leave too few gaps. Such an intersection runs actuated coordination
 * without yellow traps and with the clearance hold, and adapts its splits and its offset. Greens
 * only ever end earlier than planned, and the time that they leave passes along the rings to
 * whichever phase needs it:
 *
 * - A green that the plan would hold, by coordination or a maximum recall, ends once its queue has left
 *   and that costs less than holding it (`early-end.ts`).
 * - While a waiting phase has a split failure, any other green ends with its queue.
 * - A phase with a split failure has a fixed force-off. If it is a coordinated one, every other
 *   force-off floats, because an amber that cuts a moving queue catches about twice as many drivers.
 * - A late walk interrupts no green, unless that green would otherwise rest.
 *
 * Rejected alternatives: the planner with a price that enforces the plan's share, which had more
 * delay than the plan itself; and the cycle at every signal of a fast street, which lost all gain in
 * light traffic.
 */
import type { Group } from '../../../../protocol/district/district.ts';
import { DEFAULT_MAX_WAIT_S, statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import { type GreenTimes, openGreenOf } from '../../intersection-model/green-times.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import {
  BUSY_APPROACH_VPH,
  CYCLE_SATURATION_MAX,
  EARLY_YIELD_S_MAX,
  QUEUED_AFTER_S,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { findFactors } from '../../vehicle-detection/unseen/dilemma-exposure.ts';
import { type ControllerState, cycleMsOf, findPlan } from '../stages/splits.ts';
import { isEarlyEndCheapest } from './early-end.ts';
import type { Cycle, PlannedPhase } from './plan-windows.ts';
import type { Demand } from './window-choice.ts';

/**
 * True if adaptive control must keep the plan's cycle. Each fast approach whose dilemma zone no sensor
 * covers needs it, unless measurements show that it is announced and light, or that it fills its maximum
 * green. In that case each amber of a long cycle would cut a moving queue.
 */
export const needsCycle = (state: ControllerState, { wasNeeded = false }): boolean => {
  const dilemma = state.expected?.dilemma;
  if (!dilemma || !allowsCycle(state)) return false;
  const edge = wasNeeded ? 'kept' : 'left';
  return !dilemma.groups.every(({ group, perS }) => {
    const isLight = !!findFactors(dilemma, group) && perS * 3600 <= BUSY_APPROACH_VPH[edge];
    const isSaturated =
      perS * cycleMsOf(state) >= CYCLE_SATURATION_MAX[edge] * 1000 * countServable(state, group);
    return !dilemma.unmeasured?.includes(group) && (isLight || isSaturated);
  });
};

/** True if the plan coordinates the intersection, and its description asks for no shorter cycle. */
const allowsCycle = (state: ControllerState): boolean => {
  const { groups, pedestrianPriority, maxWaitS = DEFAULT_MAX_WAIT_S } = state.intersection;
  const { coordinated, free } = findPlan(state) ?? {};
  if (!coordinated || free || pedestrianPriority) return false;
  const limitsS = groups.flatMap((group) =>
    group.kind === 'vehicle' && coordinated.includes(group.id)
      ? (statedMaxGreenS(group) ?? [])
      : [],
  );
  return cycleMsOf(state) <= 1000 * Math.min(maxWaitS, ...limitsS);
};

/** Returns the number of vehicles that a signal group's stated maximum lets it serve in one green. */
const countServable = ({ intersection }: ControllerState, id: string): number => {
  const group = intersection.groups.find((one) => one.id === id);
  const maxGreenS = group && statedMaxGreenS(group);
  if (!maxGreenS) return Number.POSITIVE_INFINITY;
  return (new Set(group.movements?.map(({ from }) => from)).size * maxGreenS) / HEADWAY_S;
};

interface Situation {
  readonly cycle: Cycle;
  readonly expected: TrafficEstimate;
  readonly times: GreenTimes;
  readonly atMs: number;
}

/** Returns the demand of actuated coordination with the rules of adaptive control. */
export const adaptDemand = (
  demand: Demand,
  { cycle, expected, times, atMs }: Situation,
): Demand => {
  const isLit = (group: string) => openGreenOf(times, group) !== undefined;
  const failed = cycle.phases.filter(
    (one) => expected.splitFailures?.includes(one.timing.id) && canUseMoreTime(one),
  );
  const hasFailedGreen = failed.some(({ timing }) => isLit(timing.id));
  const isNeeded = failed.length > 0 && !hasFailedGreen;
  const hasFailedMain = failed.some(({ isCoordinated }) => isCoordinated);
  const hasHeldSide = cycle.phases.some(
    (one) => !one.isCoordinated && one.hasFixedForceOff && isRecalled(one.timing.group),
  );
  return {
    ...demand,
    isExtended: (planned) =>
      demand.isExtended(planned) &&
      (!isNeeded ||
        isRecalled(planned.timing.group) ||
        !!expected.queued?.includes(planned.timing.id)),
    endsEarly: (phase, { fromMs, greenUntilMs, forceOffMs }) => {
      const { isCoordinated, overlaps } = phase;
      const isHeld =
        isCoordinated || [phase, ...overlaps].some((one) => isRecalled(one.timing.group));
      // If no other phase will use the time, the green returns earlier by as much as it has ended.
      const isShift = isCoordinated && !isNeeded && !hasHeldSide;
      if (!isHeld || hasQueue(expected, isLit) || (hasFailedGreen && !isShift)) return false;
      const leftS = Math.round((forceOffMs - atMs) / 1000);
      if (isCoordinated && leftS > EARLY_YIELD_S_MAX[isShift ? 'shift' : 'transfer']) return false;
      const plannedMs = cycle.cycleMs - (greenUntilMs - fromMs);
      const redMs = isCoordinated ? Math.min(plannedMs, findLastRedMs(times, phase)) : plannedMs;
      const redS = Math.round(redMs / 1000);
      return isEarlyEndCheapest(expected, { isLit, leftS, redS, isShift, isNeeded });
    },
    hasFixedForceOff: (phase) =>
      !hasFailedMain && (phase.hasFixedForceOff || failed.includes(phase)),
    maxGreenMs: ({ timing }) => 1000 * (statedMaxGreenS(timing.group) ?? Number.POSITIVE_INFINITY),
    defersLateWalks: cycle.phases.some(
      (one) => !one.isCoordinated && !one.timing.isCrossing && demand.isCalled(one),
    ),
  };
};

const canUseMoreTime = ({ isCoordinated, timing }: PlannedPhase): boolean =>
  isCoordinated || statedMaxGreenS(timing.group) === undefined;

const isRecalled = ({ recall }: Group): boolean => recall === 'maximum';

/**
 * The estimate adds a turn that waits for a gap, and a queue that stands before a short loop. Nothing
 * shows that the queue of an unmeasured approach has left.
 */
const hasQueue = (
  { queued, lanes, dilemma }: TrafficEstimate,
  isLit: (group: string) => boolean,
): boolean =>
  queued !== undefined ||
  !!dilemma?.unmeasured?.some(isLit) ||
  lanes.some(
    ({ vehicles: [first] }) => first && first.waitedS >= QUEUED_AFTER_S && first.groups.some(isLit),
  );

/** Returns the time between the last two greens of a phase, if it has had two. */
const findLastRedMs = (times: GreenTimes, { timing }: PlannedPhase): number => {
  const [earlier, last] = times[timing.id]?.slice(-2) ?? [];
  const redMs = last && earlier?.untilMs ? last.fromMs - earlier.untilMs : 0;
  return redMs > 0 ? redMs : Number.POSITIVE_INFINITY;
};
