/**
 * Actuated control, in NEMA terms. The green of a signal group is extended while vehicles keep
 * arriving within its passage time. It gaps out at the first gap, or maxes out at its maximum green
 * if there is a conflicting call. The next stage with a call is served once all greens that it ends
 * have gapped out or maxed out. Without a conflicting call, the controller rests in green. A green
 * on maximum recall does not gap out.
 *
 * An overdue signal group is served next, regardless of the stage order. Otherwise, at an
 * intersection with six saturated approaches, greens that all max out would cause waits of five
 * minutes.
 */

import type { Group, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { DEFAULT_PASSAGE_S } from '../../../protocol/district/signal-rules.ts';
import { type EndOf, forceOff, GAP_OUT } from '../../intersection-model/green-reasons.ts';
import type { GreenEnd } from '../../intersection-model/green-times.ts';
import type { GreenHold } from '../../intersection-model/stage-sequence.ts';
import { findContinuingGroups } from '../../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../../vehicle-detection/traffic-estimate.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/** Returns the elapsed green time of a signal group, in milliseconds. */
export type GreenMsOf = (group: string) => number;

export interface ActuatedChoice extends GreenHold {
  /** The stage to switch to now, or null to extend the current green. */
  readonly stage: Stage | null;
}

/** Decides whether the current green ends now, and names the rule that decided. */
export const chooseActuatedStage = (view: TrafficView, greenMsOf: GreenMsOf): ActuatedChoice => {
  const { stage, expected } = view;
  const lit = new Set(greenGroupsOf(stage));
  const overdueGroup = expected.overdue.find((group) => !lit.has(group));
  const urgent =
    overdueGroup === undefined ? null : findNextStageServing(view, new Set([overdueGroup]));
  if (urgent) return { stage: urgent, rule: 'longWait' };
  const next = findNextCalledStage(view);
  if (!next) return { stage: null, rule: 'rest' };
  const holding = findEndingGroups(view, next).filter(
    (group) => !findActuatedEnd(expected, group, greenMsOf),
  );
  if (holding.length === 0) return { stage: next, rule: 'call' };
  const recalled = holding.filter(({ recall }) => recall === 'maximum');
  const [rule, groups] = recalled.length > 0 ? ['maximumRecall', recalled] : ['extension', holding];
  return { stage: null, rule, groups: groups.map(({ id }) => id) };
};

/** Returns why a green may end now, or undefined while it is extended. */
const findActuatedEnd = (
  expected: TrafficEstimate,
  group: Group,
  greenMsOf: GreenMsOf,
): GreenEnd | undefined => {
  if (group.recall !== 'maximum') {
    if (!hasActuation(expected, group)) return GAP_OUT;
    if (isBlocked(expected, group)) return forceOff('blockedQueue');
  }
  const isMaxedOut = greenMsOf(group.id) >= group.maxGreenS * 1000;
  return isMaxedOut ? { reason: 'maxOut', rule: 'maximumGreen' } : undefined;
};

/**
 * Returns the reasons for the greens that actuated control ends now. `rule` makes the change, and
 * ends the walks and the greens that are still extended.
 */
export const explainActuatedEnds =
  ({ intersection, expected }: TrafficView, rule: string, greenMsOf: GreenMsOf): EndOf =>
  (id) => {
    const group = intersection.groups.find((one) => one.id === id && one.kind !== 'pedestrian');
    return (group && findActuatedEnd(expected, group, greenMsOf)) ?? forceOff(rule);
  };

/** Returns the signal groups whose green ends in the change to `to`. */
const findEndingGroups = ({ intersection, stage: from }: TrafficView, to: Stage): Group[] => {
  const [lit, continuing] = [greenGroupsOf(from), findContinuingGroups(intersection, { from, to })];
  return intersection.groups.filter(({ id }) => lit.includes(id) && !continuing.has(id));
};

/**
 * True if a vehicle is at the stop line of a signal group, or arrives within its passage time. A
 * stop-line loop alone cannot see arrivals, so there the passage time runs from the last vehicle.
 * It ends with the last reading before it expires.
 */
export const hasActuation = (
  { lanes, gaps = [], stepS }: TrafficEstimate,
  { id, passageS = DEFAULT_PASSAGE_S }: Group,
): boolean =>
  lanes.some(({ vehicles: [first] }) => first?.groups.includes(id) && first.etaS <= passageS) ||
  gaps.some(({ groups, gapS }) => groups.includes(id) && gapS + stepS <= passageS);

/** True if the queue of a signal group cannot move, so that it does not extend the green. */
const isBlocked = (expected: TrafficEstimate, { id }: Group): boolean =>
  listBlockedGroups(expected).includes(id) || expected.barred.includes(id);

/**
 * Returns the next stage in the cycle that has a call, ignoring calls that the current stage
 * already serves.
 */
export const findNextCalledStage = (view: TrafficView): Stage | null => {
  const { stage, expected, walks } = view;
  const lit = new Set(greenGroupsOf(stage));
  const waiting = expected.lanes.flatMap(({ vehicles }) =>
    vehicles.flatMap(({ groups }) => (groups.some((group) => lit.has(group)) ? [] : groups)),
  );
  const pedestrianCalls = walks.filter((group) => !lit.has(group));
  return findNextStageServing(view, new Set([...waiting, ...pedestrianCalls]));
};

/** Returns the next stage in sequence that serves one of the signal groups in `calls`. */
const findNextStageServing = (
  { intersection: { stages }, stage }: TrafficView,
  calls: ReadonlySet<string>,
): Stage | null => {
  const index = stages.findIndex(({ id }) => id === stage.id);
  const order = [...stages.slice(index + 1), ...stages.slice(0, Math.max(0, index))];
  return (
    order.find((candidate) => greenGroupsOf(candidate).some((group) => calls.has(group))) ?? null
  );
};
