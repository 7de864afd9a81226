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
import { findContinuingGroups } from '../../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../../vehicle-detection/traffic-estimate.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/** Returns the elapsed green time of a signal group, in milliseconds. */
export type GreenMsOf = (group: string) => number;

/** Returns the stage to switch to now, or null to extend the current green. */
export const chooseActuatedStage = (view: TrafficView, greenMsOf: GreenMsOf): Stage | null => {
  const { stage, expected } = view;
  const lit = new Set(greenGroupsOf(stage));
  const overdueGroup = expected.overdue.find((group) => !lit.has(group));
  const urgent =
    overdueGroup === undefined ? null : findNextStageServing(view, new Set([overdueGroup]));
  if (urgent) return urgent;
  const next = findNextCalledStage(view);
  if (!next) return null;
  const isHolding = (group: Group) =>
    !isMaxedOut(group, greenMsOf) && (group.recall === 'maximum' || isExtended(expected, group));
  return findEndingGroups(view, next).some(isHolding) ? null : next;
};

const isMaxedOut = ({ id, maxGreenS }: Group, greenMsOf: GreenMsOf): boolean =>
  greenMsOf(id) >= maxGreenS * 1000;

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

/** True if a vehicle extends the green of a signal group. A blocked queue does not. */
const isExtended = (expected: TrafficEstimate, group: Group): boolean =>
  !listBlockedGroups(expected).includes(group.id) &&
  !expected.barred.includes(group.id) &&
  hasActuation(expected, group);

/**
 * Classifies the termination of the current green by a change to `to` as gap-out or max-out.
 * Returns undefined for a force-off.
 */
export const classifyTermination = (
  view: TrafficView,
  to: Stage,
  greenMsOf: GreenMsOf,
): 'gapOut' | 'maxOut' | undefined => {
  const extended = findEndingGroups(view, to).filter((group) => isExtended(view.expected, group));
  if (extended.length === 0) return 'gapOut';
  return extended.some((group) => isMaxedOut(group, greenMsOf)) ? 'maxOut' : undefined;
};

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
