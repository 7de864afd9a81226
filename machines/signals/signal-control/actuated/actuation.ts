/**
 * Actuated control, in NEMA terms. The green of a signal group is extended while vehicles keep
 * arriving within its passage time. It gaps out at the first gap, or maxes out one maximum green
 * after the first conflicting call. The next stage with a call is served once all greens that it
 * ends have gapped out or maxed out. Without a conflicting call, the controller rests in green. A
 * green on maximum recall does not gap out, and its maximum runs from its start. An intersection
 * with rings chooses its stages in `free-choice.ts` instead.
 *
 * Cameras and trackers also end a green whose queue cannot move.
 * A loop cannot tell such a queue from a moving one, so nothing overrules its actuation.
 *
 * An overdue signal group is served next, regardless of the stage order. Otherwise, at an
 * intersection with six saturated approaches, greens that all max out would cause waits of five
 * minutes.
 *
 * A permissive green does not answer the call of an opposed turn, because the oncoming traffic may
 * leave no gap. No change therefore skips the arrow of a waiting turn, and a long wait does not cut
 * that arrow short. Any other group that is skipped becomes overdue itself, but the permissive green
 * ends the wait of a turn in every cycle.
 */

import type { Group, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { type EndOf, forceOff, GAP_OUT, MAX_OUT } from '../../intersection-model/green-reasons.ts';
import { type GreenEnd, lampIn } from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { findContinuingGroups, maxGreenMs } from '../../intersection-model/stage-sequence.ts';
import { isOpposedTurn, isUnopposedTurn } from '../../intersection-model/turn-index.ts';
import { MAX_WAIT_AT_RED_S } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { TrafficView } from '../planner/planner-input.ts';
import { hasActuation, isLoopActuated, listCallingVehicles, listCalls } from './detector-calls.ts';

/** Returns the time for which a signal group has been green, or has had a call, in milliseconds. */
export type ElapsedMsOf = (group: string) => number;

export interface Timers {
  readonly greenMsOf: ElapsedMsOf;
  readonly calledMsOf: ElapsedMsOf;
}

export interface ActuatedChoice extends GreenHold {
  /** The stage to switch to now, or null to extend the current green. */
  readonly stage: Stage | null;
}

/**
 * Decides whether the current green ends now, and names the rule that decided. By default, all calls
 * are older than the green.
 */
export const chooseActuatedStage = (
  view: TrafficView,
  greenMsOf: ElapsedMsOf,
  calledMsOf: ElapsedMsOf = () => Number.POSITIVE_INFINITY,
): ActuatedChoice => {
  const { intersection, stage, expected } = view;
  const lit = new Set(greenGroupsOf(stage));
  const overdueGroup = expected.overdue.find((id) => !lit.has(id) && !canAwaitItsTurn(view, id));
  const urgent =
    overdueGroup === undefined ? null : findNextStageServing(view, new Set([overdueGroup]));
  const next = findNextStage(view, urgent ?? findNextCalledStage(view));
  if (!next) return { stage: null, rule: 'rest' };
  const isArrow = ({ id }: Group) => stage.green.includes(id) && isOpposedTurn(intersection, id);
  const holding = findTimingGroups(view, next).filter(
    (group) =>
      (!urgent || isArrow(group)) && !findActuatedEnd(view, group, next, { greenMsOf, calledMsOf }),
  );
  if (holding.length === 0) return { stage: next, rule: urgent ? 'longWait' : 'call' };
  const recalled = holding.filter(({ recall }) => recall === 'maximum');
  const [rule, groups] = recalled.length > 0 ? ['maximumRecall', recalled] : ['extension', holding];
  return { stage: null, rule, groups: groups.map(({ id }) => id) };
};

/**
 * A vehicle group on recall is overdue early, so that a planner cannot pass it over. The stage order
 * serves it in every cycle, so here it waits as long as any vehicle.
 */
const canAwaitItsTurn = (view: TrafficView, group: string): boolean =>
  view.intersection.groups.some(
    ({ id, kind, recall }) => id === group && kind !== 'pedestrian' && recall,
  ) && !listWaitingGroups(view, MAX_WAIT_AT_RED_S).includes(group);

/** Lists the signal groups that are called by vehicles that have waited for more than `leastS`. */
export const listWaitingGroups = ({ expected }: TrafficView, leastS: number): string[] =>
  listCallingVehicles(expected).flatMap(({ groups, waitedS }) => (waitedS > leastS ? groups : []));

/**
 * Returns the `called` stage, or an earlier one with the arrow of a waiting turn. Without another
 * call, the turn first waits for a gap for one maximum green.
 */
const findNextStage = (view: TrafficView, called: Stage | null): Stage | null => {
  const { intersection, stage, walks } = view;
  const waiting = listWaitingGroups(view, called ? 0 : maxGreenMs(intersection, stage) / 1000);
  const turns = intersection.groups.filter(
    ({ id, onCall }) =>
      (onCall ? walks : waiting).includes(id) &&
      isOpposedTurn(intersection, id) &&
      !stage.green.includes(id),
  );
  const hasArrow = ({ green }: Stage) => turns.some(({ id }) => green.includes(id));
  return listFollowingStages(view).find((one) => one === called || hasArrow(one)) ?? null;
};

/** Returns why a green may end before its maximum, or undefined while it is extended. */
export const findEarlyEnd = (view: TrafficView, group: Group): GreenEnd | undefined => {
  if (group.recall === 'maximum' || isLoopActuated(view.expected, group)) return undefined;
  if (!hasActuation(view.expected, group)) return GAP_OUT;
  return isBlocked(view, group) ? forceOff('blockedQueue') : undefined;
};

/** Returns the time until a green maxes out, given the signal groups whose calls conflict with it. */
export const computeRemainingMs = (
  { id, recall, maxGreenS }: Group,
  conflicting: readonly string[],
  { greenMsOf, calledMsOf }: Timers,
): number => {
  const calledMs = Math.max(Number.NEGATIVE_INFINITY, ...conflicting.map(calledMsOf));
  return (
    maxGreenS * 1000 - (recall === 'maximum' ? greenMsOf(id) : Math.min(greenMsOf(id), calledMs))
  );
};

/** Returns why a green may end for the stage `to`, or undefined while it is extended. */
const findActuatedEnd = (
  view: TrafficView,
  group: Group,
  to: Stage,
  timers: Timers,
): GreenEnd | undefined =>
  findEarlyEnd(view, group) ??
  (computeRemainingMs(group, listConflictingCalls(view, group, to), timers) <= 0
    ? MAX_OUT
    : undefined);

/** Lists the calls that end a green: those that `to` serves, and those that no stage serves beside it. */
const listConflictingCalls = (view: TrafficView, { id }: Group, to: Stage): string[] => {
  const { intersection, stage, expected } = view;
  const beside = intersection.stages.map(greenGroupsOf).filter((groups) => groups.includes(id));
  const called = [
    ...listCalledGroups(view),
    ...expected.overdue.filter((one) => !lampIn(stage, one)),
  ];
  return [
    ...called.filter((one) => lampIn(to, one) || !beside.some((groups) => groups.includes(one))),
    ...listWaitingGroups(view, 0).filter(
      (one) => to.green.includes(one) && !stage.green.includes(one),
    ),
  ];
};

/**
 * Returns the reasons for the greens that a change to `to` ends. `rule` makes the change, and ends
 * the walks and the greens that are still extended.
 */
export const explainActuatedEnds =
  (
    view: TrafficView,
    { to, rule }: { readonly to: Stage; readonly rule: string },
    timers: Timers,
  ): EndOf =>
  (id) => {
    const { groups } = view.intersection;
    const group = groups.find((one) => one.id === id && one.kind !== 'pedestrian');
    return (group && findActuatedEnd(view, group, to, timers)) ?? forceOff(rule);
  };

/**
 * Returns the signal groups that time the change to `to`, which are those whose green ends. The arrow
 * of an unopposed turn is an overlap, and ends with the others. Its permissive green serves it as fast.
 */
const findTimingGroups = ({ intersection, stage: from }: TrafficView, to: Stage): Group[] => {
  const [lit, continuing] = [greenGroupsOf(from), findContinuingGroups(intersection, { from, to })];
  const ending = intersection.groups.filter(({ id }) => lit.includes(id) && !continuing.has(id));
  const own = ending.filter(
    ({ id }) => !from.green.includes(id) || !isUnopposedTurn(intersection, id),
  );
  return own.length > 0 ? own : ending;
};

/** True if the queue of a signal group cannot move, so that only a loop extends its green. */
const isBlocked = ({ stage, expected }: TrafficView, { id }: Group): boolean =>
  listBlockedGroups(expected).includes(id) ||
  (expected.barred.includes(id) && !stage.green.includes(id));

/** Lists the signal groups with a call that the current stage does not serve. */
export const listCalledGroups = ({ stage, expected, walks }: TrafficView): string[] =>
  [...listCalls(expected), ...walks.map((group) => [group])].flatMap((groups) =>
    groups.some((group) => lampIn(stage, group)) ? [] : groups,
  );

/** Returns the next stage in the cycle that has a call. */
export const findNextCalledStage = (view: TrafficView): Stage | null =>
  findNextStageServing(view, new Set(listCalledGroups(view)));

/** Returns the next stage in sequence that serves one of the signal groups in `calls`. */
const findNextStageServing = (view: TrafficView, calls: ReadonlySet<string>): Stage | null =>
  listFollowingStages(view).find((candidate) =>
    greenGroupsOf(candidate).some((group) => calls.has(group)),
  ) ?? null;

/** Lists the other stages of the cycle, in the order in which they follow the current one. */
export const listFollowingStages = ({ intersection: { stages }, stage }: TrafficView): Stage[] => {
  const index = stages.findIndex(({ id }) => id === stage.id);
  return [...stages.slice(index + 1), ...stages.slice(0, Math.max(0, index))];
};
