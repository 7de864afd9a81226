/**
 * Adjusts the schedule of a shared intersection for pedestrians and transit vehicles. Pure helper
 * functions for `next-grant.ts`.
 *
 * The leader cannot revoke a scheduled green, so transit priority takes effect only after the
 * greens that are already scheduled. These extend ahead by about one heartbeat timeout, two
 * election timeouts and one clearance interval. After that, the greens of other signal groups are
 * shortened to halfway between their minimum and planned durations, and the transit vehicle's green
 * is extended once. The plan's offset is preserved.
 *
 * A demand-dependent crossing is omitted from its stage until there is a pedestrian call. This also
 * applies under a plan, because the stage keeps its duration. If the call arrives before the stage
 * starts, or while enough green remains, the crossing is added to the stage.
 *
 * Rejected alternative: making nodes cut an already scheduled green short for a bus. Every later
 * green would have to be cancelled and rescheduled, as for an emergency vehicle.
 */

import type { Group } from '../../../protocol/district/district.ts';
import type { Grant, Interval, RightOfWay } from '../../../protocol/district/log/right-of-way.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import {
  computeClearTimeMs,
  isEmptyInterval,
  newestTimescaleOf,
} from '../../district/commands/right-of-way.ts';
import { type Green, maxGreenMs, minGreenMs } from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { halfSlackMs, TRANSIT_EXTENSION_MS } from '../signal-control/plans/transit-priority.ts';
import {
  type ControllerState,
  cycleSlack,
  findPlan,
  splitsOf,
} from '../signal-control/stages/splits.ts';
import {
  COMMIT_ALLOWANCE_MS,
  chooseUniqueDelayMs,
  computeConflictClearMs,
  computeGreenLimitMs,
  computeNextGreenStartMs,
  createGrantCommand,
  findLatestLease,
  findUsableGroups,
  type GrantCommand,
  type GrantInput,
  greenKindOf,
  LATE_MS,
  redAmberMs,
  tailMs,
} from './grant.ts';
import { type Cycle, computePlannedEndMs } from './stage-cycle.ts';

/** A priority call from an approaching transit vehicle. */
export interface TransitCall {
  readonly id: string;
  readonly group: string;
}

/** Returns the signal groups that have a call but no current or upcoming green. */
export const findUnservedCalls = (
  { view, right }: GrantInput,
  calls: readonly string[],
): string[] => {
  const hasEnded = (one: Interval) =>
    computeClearTimeMs(view.state, one) <= view.nowMs + separationMs(view);
  const hasUpcomingGreen = (group: string) =>
    right?.intervals.some((one) => one.group === group && !isEmptyInterval(one) && !hasEnded(one));
  return calls.filter((group) => !hasUpcomingGreen(group));
};

/**
 * Returns the required gap between conflicting right-of-way leases, which is twice the maximum
 * clock error.
 */
const separationMs = ({ state }: GrantInput['view']): number =>
  2 * (newestTimescaleOf(state)?.clockBoundMs ?? 0);

/**
 * Returns the end time of a green, adjusted for transit priority. Without a transit call, returns
 * the planned end.
 */
export const adjustEndForPriority = (
  controller: ControllerState,
  { stage, fromMs, untilMs }: Pick<Green, 'stage' | 'fromMs' | 'untilMs'>,
  transit: TransitCall | undefined,
): number => {
  if (!transit) return untilMs;
  const { intersection } = controller;
  if (!greenGroupsOf(stage).includes(transit.group)) {
    return Math.min(untilMs, fromMs + halfSlackMs(intersection, { stage, fromMs, untilMs }));
  }
  const isPlanned = findPlan(controller) !== undefined;
  const spareMs = isPlanned
    ? cycleSlack(intersection, splitsOf(controller)).spareMs
    : TRANSIT_EXTENSION_MS;
  const extendedEndMs = untilMs + Math.min(TRANSIT_EXTENSION_MS, spareMs);
  return Math.max(untilMs, Math.min(extendedEndMs, fromMs + maxGreenMs(intersection, stage)));
};

/**
 * Returns the most recently scheduled stage with its planned end time adjusted for transit signal
 * priority.
 */
export const adjustLastStageForPriority = (
  controller: ControllerState,
  last: RightOfWay['last'],
  { transit, cycle }: { readonly transit: TransitCall | undefined; readonly cycle: Cycle },
): RightOfWay['last'] => {
  const [{ stage }] = cycle;
  if (!transit || last.call !== undefined) return last;
  const { fromMs, greenUntilMs, plannedMs } = last;
  if (greenGroupsOf(stage).includes(transit.group)) {
    const untilMs = adjustEndForPriority(
      controller,
      { stage, fromMs, untilMs: plannedMs },
      transit,
    );
    return { ...last, plannedMs: untilMs, call: transit.id };
  }
  // Shorten the green relative to its planned duration, not its current end time. This code runs
  // repeatedly for the same green, so the reductions would otherwise accumulate.
  const minEndMs = fromMs + minGreenMs(controller.intersection, stage);
  const fullMs = computePlannedEndMs(controller, cycle, { startMs: fromMs, minEndMs });
  const untilMs = adjustEndForPriority(controller, { stage, fromMs, untilMs: fullMs }, transit);
  return { ...last, plannedMs: Math.max(greenUntilMs, Math.min(plannedMs, untilMs)) };
};

/**
 * Adds crossings with a pedestrian call to the most recently scheduled stage, if enough of its
 * green time remains for the walk and the clearance.
 */
export const admitPedestrians = (
  input: GrantInput,
  last: RightOfWay['last'],
  {
    walks,
    advancesMs,
  }: { readonly walks: readonly string[]; readonly advancesMs: ReadonlyMap<string, number> },
): GrantCommand | undefined => {
  const stage = input.intersection.stages.find(({ id }) => id === last.stage);
  if (!stage || last.call !== undefined) return undefined;
  const grants = findUsableGroups(input, stage).flatMap((group): Grant[] => {
    const green = greenKindOf(stage, group);
    const earliestMs = Math.max(input.view.nowMs + COMMIT_ALLOWANCE_MS, last.fromMs);
    const clearTimeMs = Math.max(
      earliestMs,
      computeConflictClearMs(input, green),
      computeNextGreenStartMs(input, group),
    );
    const fromMs = clearTimeMs + chooseUniqueDelayMs(input, [{ group, fromMs: clearTimeMs }]);
    const endMs = Math.min(last.greenUntilMs, last.plannedMs - (advancesMs.get(group.id) ?? 0));
    const startMs = fromMs + redAmberMs(group);
    const fits =
      endMs - startMs >= group.minGreenS * 1000 + LATE_MS &&
      endMs <= computeGreenLimitMs(input, group);
    const isAdmitted = walks.includes(group.id) && fits && canJoinStage(input, group, startMs);
    return isAdmitted ? [{ ...green, fromMs, untilMs: endMs + tailMs(group) }] : [];
  });
  return grants.length > 0 ? createGrantCommand(input, last, grants) : undefined;
};

/**
 * True if a green may start at `startMs` beside the scheduled greens. A walk must lead the turns
 * that yield to it. A turn, or the oncoming traffic of one, starts only with its stage.
 */
const canJoinStage = (input: GrantInput, group: Group, startMs: number): boolean => {
  const { groups, crossings, permitted } = timingTableOf(input.intersection);
  const rules = [...permitted.values()].flat();
  if (rules.some(({ turn, oncoming }) => [turn, oncoming].includes(group.id))) return false;
  return crossings.every(([turn, crossing]) => {
    if (turn === group.id) return false;
    const lease = crossing === group.id ? findLatestLease(input, turn) : undefined;
    if (!lease || lease.untilMs <= startMs) return true;
    const turnStartMs = lease.fromMs + (groups.get(turn)?.redAmberMs ?? 0);
    return turnStartMs >= startMs + (group.leadingIntervalS ?? 0) * 1000;
  });
};
