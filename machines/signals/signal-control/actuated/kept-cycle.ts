/**
 * Adaptive control within the plan's cycle. Pure helper functions for `mode-conditions.ts` and
 * `actuated-coordination.ts`.
 *
 * If neither a sensor nor a neighbour reports the arrivals of a fast approach, each amber catches as
 * many drivers in the dilemma zone as any other. Only the number of ambers then decides their share,
 * so the intersection must not cycle faster than its plan. The same holds for a busy approach at a
 * signal with turn phases, for which the planner would need more gaps than the platoons leave.
 * Such an intersection runs actuated coordination, with these changes:
 *
 * - It keeps no yellow trap, and has the clearance hold.
 * - A maximum recall gaps out.
 * - The coordinated green may yield early into an announced gap.
 * - A late walk interrupts no green, unless that green would otherwise rest.
 * - A saturated coordinated green gets all unused time, because an amber that cuts a moving queue
 *   catches about twice as many drivers.
 *
 * Rejected alternatives: the planner with a price that enforces the plan's share, which had more
 * delay than the plan itself; the cycle at every signal of a fast street, which lost all gain in
 * light traffic; and an early yield whenever the waiting vehicles outweigh the arrivals, which took
 * capacity from permitted turns.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Group } from '../../../../protocol/district/district.ts';
import { DEFAULT_PASSAGE_S } from '../../../../protocol/district/signal-rules.ts';
import { type GreenTimes, openGreenOf } from '../../intersection-model/green-times.ts';
import {
  BUSY_APPROACH_VPH,
  EARLY_YIELD,
  PLATOON_LOOKAHEAD_S,
} from '../../intersection-model/tuning.ts';
import { hasOnlyTurnLanes } from '../../intersection-model/turn-index.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { type ControllerState, findPlan } from '../stages/splits.ts';
import { hasActuation } from './detector-calls.ts';

/** True if adaptive control must keep the plan's cycle. Pedestrian priority needs shorter ones. */
export const needsCycle = (state: ControllerState, { wasNeeded = false }): boolean => {
  const { intersection, expected } = state;
  if (!findPlan(state)?.coordinated || intersection.pedestrianPriority) return false;
  const fast = expected?.dilemma?.groups ?? [];
  if (fast.some(({ perS, factors }) => perS > 0 && factors.length === 0)) return true;
  const busyVph = BUSY_APPROACH_VPH[wasNeeded ? 'until' : 'from'];
  return (
    fast.some(({ perS }) => perS * 3600 > busyVph) &&
    intersection.groups.some(({ id }) => hasOnlyTurnLanes(intersection, id))
  );
};

/** True until a green gaps out. A maximum recall never uses its passage time, so that may be a dummy. */
export const isExtendedInCycle = (expected: TrafficEstimate, group: Group): boolean => {
  const passageS = Math.max(DEFAULT_PASSAGE_S, group.passageS ?? 0);
  return hasActuation(expected, group.recall === 'maximum' ? { ...group, passageS } : group);
};

/**
 * True if the running greens have no queue, and an amber now meets fewer fast drivers than one at
 * any time until the yield point, which is `leftMs` ahead and begins a planned red of `redMs`.
 */
export const isGapBeforeYield = (
  expected: TrafficEstimate,
  times: GreenTimes,
  { leftMs, redMs }: { readonly leftMs: number; readonly redMs: number },
): boolean => {
  const leftS = Math.round(leftMs / 1000);
  if (leftS <= 0 || leftS > PLATOON_LOOKAHEAD_S || leftMs > EARLY_YIELD.redShare * redMs)
    return false;
  const isLit = (group: string) => openGreenOf(times, group) !== undefined;
  if (hasQueue(expected, isLit)) return false;
  const fast = (expected.dilemma?.groups ?? []).filter(({ group }) => isLit(group));
  const [now = 0, ...later] = Array.from({ length: leftS + 1 }, (_, inS) =>
    sumOf(fast.map(({ perS, factors }) => perS * (factors[inS] ?? 1))),
  );
  const marginPerS = EARLY_YIELD.savedShare * sumOf(fast.map(({ perS }) => perS));
  return now <= Math.min(...later) && now + marginPerS < (later.at(-1) ?? 0);
};

/** The estimate drops the queue on a long zone at the maximum green, so an occupied loop counts too. */
const hasQueue = (
  { lanes, gaps = [] }: TrafficEstimate,
  isLit: (group: string) => boolean,
): boolean =>
  gaps.some(({ groups, gapS }) => gapS === 0 && groups.some(isLit)) ||
  lanes.some(({ vehicles }) =>
    vehicles.some(({ groups, waitedS }) => waitedS > 0 && groups.some(isLit)),
  );
