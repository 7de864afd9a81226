/**
 * Adaptive control within the plan's cycle, for the signals of fast roads. Pure helper functions for
 * `actuated-coordination.ts`.
 *
 * Each amber of a fast approach can catch drivers in the dilemma zone, and each change can catch a
 * turn. Such a signal therefore changes no more often than its plan, and follows the plan's offset.
 * Greens only ever end earlier than planned, and the time that they leave passes along the rings:
 *
 * - No green gaps out while a known vehicle is in its dilemma zone.
 * - If sensors cover that zone, a held green takes the first empty moment shortly before its force-off.
 * - While a waiting phase has a split failure, any other green ends with its queue. So does a maximum
 *   recall with far less traffic than the main street, if sensors cover every dilemma zone. Elsewhere,
 *   the main street's longer green would fill the gaps that the ambers downstream use.
 * - A phase with a lane that has no working sensor runs until its force-off.
 * - A phase with a split failure has a fixed force-off. If it is a coordinated one, every other
 *   force-off floats, because an amber that cuts a moving queue catches about twice as many drivers.
 * - A late walk interrupts no green, unless that green would otherwise rest.
 *
 * Rejected alternatives: leaving the cycle where sensors cover the dilemma zone, which gained on some
 * streets and lost up to 38 % on others; a clearance hold, whose 1.5 s added about 5 % to the delay;
 * and ending a green after its force-off, which can leave too little time for the next phase.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { statedMaxGreenS } from '../../../../protocol/district/signal-rules.ts';
import type { CycleReason } from '../../../../protocol/district/status/control-mode.ts';
import { fastMovementsOf } from '../../intersection-model/fast-movements.ts';
import { type GreenTimes, openGreenOf } from '../../intersection-model/green-times.ts';
import {
  EARLY_END_S,
  MINOR_RECALL_RATIO,
  PLATOON_LOOKAHEAD_S,
  QUEUED_AFTER_S,
} from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { withAnnounced } from '../planner/planner-input.ts';
import { hasActuation } from './detector-calls.ts';
import { catchesVehicle } from './dilemma-zone.ts';
import type { Cycle, PlannedGroup, PlannedPhase } from './plan-windows.ts';
import type { GreenTimers } from './window-choice.ts';

type Coordination = Pick<IntersectionPlan, 'coordinated' | 'free'> | undefined;

/**
 * Returns why adaptive control keeps the cycle of a plan, or why it runs the planner. The planner would
 * give little more than its minimum green to a main street that is among the `undetected` groups.
 */
export const findCycleReason = (
  intersection: Intersection,
  plan: Coordination,
  undetected: readonly string[] = [],
): CycleReason => {
  const isFast = fastMovementsOf(intersection).length > 0;
  if (!isFast && !plan?.coordinated?.some((id) => undetected.includes(id))) return 'slowStreet';
  if (plan?.free) return 'freePlan';
  if (intersection.pedestrianPriority) return 'pedestrianPriority';
  if (!plan?.coordinated) return 'uncoordinated';
  return isFast ? 'fastRoad' : 'undetectedLane';
};

/** True if adaptive control follows the cycle and the offset of a plan, whatever the sensors. */
export const keepsPlanCycle = (intersection: Intersection, plan: Coordination): boolean =>
  findCycleReason(intersection, plan) === 'fastRoad';

interface Situation {
  readonly intersection: Intersection;
  readonly cycle: Cycle;
  readonly expected: TrafficEstimate;
  readonly times: GreenTimes;
  readonly atMs: number;
  readonly isCalled: (group: PlannedGroup) => boolean;
}

export const createAdaptiveTimers = (situation: Situation): GreenTimers => {
  const { intersection, cycle, expected, times, atMs, isCalled } = situation;
  const isLit = (group: string) => openGreenOf(times, group) !== undefined;
  const failed = cycle.phases.filter(
    (one) => expected.splitFailures?.includes(one.timing.id) && canUseMoreTime(one),
  );
  const hasFailedGreen = failed.some(({ timing }) => isLit(timing.id));
  const isNeeded = failed.length > 0 && !hasFailedGreen;
  const hasFailedMain = failed.some(({ isCoordinated }) => isCoordinated);
  const isExtended = ({ timing: { id, group } }: PlannedGroup) =>
    !!expected.undetected?.includes(id) ||
    (hasActuation(expected, group) && (!isNeeded || !!expected.queued?.includes(id)));

  const mayLeaveEarly = (phase: PlannedPhase, leftS: number): boolean => {
    if (hasQueue(expected, isLit) || hasFailedGreen) return false;
    if (leftS <= EARLY_END_S.emptyZone && isZoneCovered(situation, isLit)) return true;
    if (phase.isCoordinated) return isNeeded && leftS <= EARLY_END_S.coordinated;
    return isNeeded || (!expected.dilemma && isOutweighed(situation, isLit, leftS));
  };

  return {
    isExtended,
    hasGap: (phase, { forceOffMs }) => {
      const ids = listIds(phase);
      const hasPassed = isHeld(phase)
        ? mayLeaveEarly(phase, (forceOffMs - atMs) / 1000)
        : ![phase, ...phase.overlaps].some(isExtended);
      if (!hasPassed) return false;
      const known = { ...expected, lanes: withAnnounced(expected.lanes, expected.coming ?? []) };
      const endOf = (group: string) => (ids.includes(group) ? 0 : undefined);
      return !catchesVehicle({ intersection, expected: known }, endOf);
    },
    hasFixedForceOff: (phase) =>
      !hasFailedMain && (phase.hasFixedForceOff || failed.includes(phase)),
    maxGreenMs: ({ timing }) => 1000 * (statedMaxGreenS(timing.group) ?? Number.POSITIVE_INFINITY),
    defersLateWalks: cycle.phases.some(
      (one) => !one.isCoordinated && !one.timing.isCrossing && isCalled(one),
    ),
  };
};

const listIds = (phase: PlannedPhase): string[] =>
  [phase, ...phase.overlaps].map(({ timing }) => timing.id);

const canUseMoreTime = ({ isCoordinated, timing }: PlannedPhase): boolean =>
  isCoordinated || statedMaxGreenS(timing.group) === undefined;

/** True if the plan runs a vehicle phase until its force-off, whatever its traffic. */
const isHeld = (phase: PlannedPhase): boolean =>
  phase.isCoordinated ||
  [phase, ...phase.overlaps].some(({ timing }) => timing.group.recall === 'maximum');

/** True if a fast approach has green, and working sensors cover the dilemma zone of each that has. */
const isZoneCovered = (
  { intersection, expected }: Situation,
  isLit: (group: string) => boolean,
): boolean =>
  fastMovementsOf(intersection).some(({ group }) => isLit(group)) &&
  !expected.dilemma?.groups.some(({ group }) => isLit(group));

/**
 * True if the held phases at red have far more traffic than those at green. A platoon that is announced
 * for the `leftS` until the force-off counts instead of the mean flow, if it is denser.
 */
const isOutweighed = (
  { cycle, expected: { flows, coming = [] } }: Situation,
  isLit: (group: string) => boolean,
  leftS: number,
): boolean => {
  const held = new Set(cycle.phases.filter(isHeld).flatMap(listIds));
  const sumFlows = (matches: (group: string) => boolean) =>
    sumOf(flows.map(({ group, perS }) => (held.has(group) && matches(group) ? perS : 0)));
  const aheadS = Math.max(1, Math.min(leftS, PLATOON_LOOKAHEAD_S));
  const announced = coming
    .flatMap(({ vehicles }) => vehicles)
    .filter(({ groups, etaS }) => etaS <= aheadS && groups.some(isLit));
  return (
    sumFlows((group) => !isLit(group)) >
    MINOR_RECALL_RATIO * Math.max(sumFlows(isLit), announced.length / aheadS)
  );
};

/**
 * The estimate adds a turn that waits for a gap, and a queue that stands before a short loop. Nothing
 * shows that the queue of a lane without a working sensor has left.
 */
const hasQueue = (expected: TrafficEstimate, isLit: (group: string) => boolean): boolean =>
  expected.queued !== undefined ||
  [...(expected.undetected ?? []), ...(expected.dilemma?.unmeasured ?? [])].some(isLit) ||
  expected.lanes.some(
    ({ vehicles: [first] }) => first && first.waitedS >= QUEUED_AFTER_S && first.groups.some(isLit),
  );
