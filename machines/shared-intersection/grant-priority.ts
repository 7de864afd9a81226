/**
 * Adjusts the schedule of a shared intersection for pedestrians and transit vehicles. Pure helper
 * functions for `next-grant.ts`.
 *
 * Granted rights of way are irrevocable, so transit priority takes effect only after the rights
 * that are already granted. These extend about one heartbeat timeout, two elections and one
 * clearance ahead. From then on, the greens of other signal groups keep half of their time beyond
 * the minimum, and the vehicle's own green is extended once. The plan's offset is preserved.
 *
 * A crossing that is served on call is omitted from its stage until a pedestrian calls. This also
 * applies under a plan, because the stage keeps its duration. If the call arrives before the stage
 * starts, or while enough green remains, the crossing is added to the stage.
 *
 * Rejected alternative: making nodes release half a green for a bus. Every later right would have
 * to be released and granted again, as for an emergency vehicle.
 */

import type { Grant, Interval, RightOfWay } from '../../protocol/cluster/right-of-way.ts';
import { litBy } from '../../protocol/district/queries.ts';
import { type Green, maxGreenMs } from '../intersection-model/stage-sequence.ts';
import { clearOf, isEmpty, newestOf } from '../replicated-state/right-of-way.ts';
import { type ControllerState, cycleSlack, findPlan, splitsOf } from '../signal-control/splits.ts';
import { EXTENSION_MS, greenUntil, halfSlackMs } from '../signal-control/stage-choice.ts';
import {
  COMMIT_MS,
  clearMs,
  type GrantInput,
  type GrantRights,
  grantCommand,
  LATE_MS,
  lightOf,
  relightMs,
  tailMs,
  uniqueStartMs,
  usableGroups,
} from './grant.ts';

/** A priority call from an approaching transit vehicle. */
export interface TransitCall {
  readonly id: string;
  readonly group: string;
}

/** Returns the called signal groups that have no current or upcoming green. */
export const unservedCalls = (
  { outlook, right }: GrantInput,
  calls: readonly string[],
): string[] => {
  const isOver = (one: Interval) =>
    clearOf(outlook.state, one) <= outlook.nowMs + boundsMs(outlook);
  const isComing = (group: string) =>
    right?.intervals.some((one) => one.group === group && !isEmpty(one) && !isOver(one));
  return calls.filter((group) => !isComing(group));
};

/** Returns the required separation between conflicting rights: twice the clock bound. */
const boundsMs = ({ state }: GrantInput['outlook']): number =>
  2 * (newestOf(state)?.clockBoundMs ?? 0);

/**
 * Returns the end time of a green, adjusted for transit priority. Without a transit call, returns
 * the planned end.
 */
export const endWithPriority = (
  situation: ControllerState,
  { stage, fromMs, untilMs }: Green,
  transit: TransitCall | undefined,
): number => {
  if (!transit) return untilMs;
  const { intersection } = situation;
  if (!litBy(stage).includes(transit.group)) {
    return Math.min(untilMs, fromMs + halfSlackMs(intersection, { stage, fromMs, untilMs }));
  }
  const isPlanned = findPlan(situation) !== undefined;
  const spareMs = isPlanned ? cycleSlack(intersection, splitsOf(situation)).spareMs : EXTENSION_MS;
  const wishMs = untilMs + Math.min(EXTENSION_MS, spareMs);
  return Math.max(untilMs, Math.min(wishMs, fromMs + maxGreenMs(intersection, stage)));
};

/** Returns the last granted stage with its planned end adjusted for transit priority. */
export const lastWithPriority = (
  situation: ControllerState,
  last: RightOfWay['last'],
  transit: TransitCall | undefined,
): RightOfWay['last'] => {
  const stage = situation.intersection.stages.find(({ id }) => id === last.stage);
  if (!transit || !stage || last.call !== undefined) return last;
  const { fromMs, greenUntilMs, plannedMs } = last;
  if (litBy(stage).includes(transit.group)) {
    const untilMs = endWithPriority(situation, { stage, fromMs, untilMs: plannedMs }, transit);
    return { ...last, plannedMs: untilMs, call: transit.id };
  }
  // Shorten from the plan's full length, not from the current end, because this code runs
  // repeatedly for the same green.
  const fullMs = greenUntil(situation, stage, fromMs);
  const untilMs = endWithPriority(situation, { stage, fromMs, untilMs: fullMs }, transit);
  return { ...last, plannedMs: Math.max(greenUntilMs, Math.min(plannedMs, untilMs)) };
};

/**
 * Adds called pedestrian signal groups to the last granted stage, if enough of its green remains.
 */
export const admitPedestrians = (
  place: GrantInput,
  last: RightOfWay['last'],
  walks: readonly string[],
): GrantRights | undefined => {
  const stage = place.intersection.stages.find(({ id }) => id === last.stage);
  if (!stage || last.call !== undefined) return undefined;
  const grants = usableGroups(place, stage).flatMap((group): Grant[] => {
    const light = lightOf(stage, group);
    const soonMs = Math.max(place.outlook.nowMs + COMMIT_MS, last.fromMs);
    const clear = Math.max(soonMs, clearMs(place, light), relightMs(place, light));
    const fromMs = uniqueStartMs(place, [{ group }], clear);
    const untilMs = last.greenUntilMs + tailMs(group);
    const leastMs = ((group.redAmberS ?? 0) + group.minGreenS) * 1000 + LATE_MS;
    const isFit = last.greenUntilMs - fromMs >= leastMs && untilMs <= place.limitMs;
    return walks.includes(group.id) && isFit ? [{ ...light, fromMs, untilMs }] : [];
  });
  return grants.length > 0 ? grantCommand(place, last, grants) : undefined;
};
