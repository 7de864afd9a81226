/** Reads from a traffic estimate which signal groups the detectors call and extend. */
import type { Group } from '../../../../protocol/district/district.ts';
import { DEFAULT_PASSAGE_S } from '../../../../protocol/district/signal-rules.ts';
import { recallLaneOf } from '../../vehicle-detection/calls/recall.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import { COMMAND_LEAD_MS } from '../stages/stage-change.ts';
import type { PlannedGroup, PlanWindows } from './plan-windows.ts';

type Actuation = NonNullable<TrafficEstimate['actuations']>[number];

/**
 * Lists the vehicles that place a call, each with the signal groups that it calls. On a lane with a
 * detector assignment, a vehicle calls once it has stopped, and what the stop-line loop calls.
 */
export const listCallingVehicles = ({ lanes, assignedLanes = [] }: TrafficEstimate) =>
  lanes.flatMap(({ lane, vehicles }) => {
    const assigned = assignedLanes.find((one) => one.lane === lane);
    if (!assigned) return vehicles;
    return vehicles
      .filter(({ waitedS }) => waitedS > 0)
      .flatMap((vehicle) => assigned.calls.map((group) => ({ ...vehicle, groups: [group] })));
  });

/** Lists the calls of vehicles and of occupied loops. Any one signal group of a call may serve it. */
export const listCalls = (expected: TrafficEstimate): (readonly string[])[] => [
  ...listCallingVehicles(expected).map(({ groups }) => groups),
  ...(expected.actuations ?? [])
    .filter(({ gapS }) => gapS === 0)
    .flatMap(({ groups, assignment }) => assignment?.calls.map((group) => [group]) ?? [groups]),
];

const findLongestWaitS = (expected: TrafficEstimate, group: string): number =>
  Math.max(
    0,
    ...listCallingVehicles(expected).flatMap(({ groups, waitedS }) =>
      groups.includes(group) ? waitedS : [],
    ),
  );

/**
 * Returns the time since which each signal group has had a call without a break. If actuated control
 * has just begun, as at a change of plan, there are no `previous` times, and the waits so far count.
 */
export const updateCallTimes = (
  previous: Readonly<Record<string, number>> | undefined,
  expected: TrafficEstimate,
  at: number,
): Record<string, number> =>
  Object.fromEntries(
    [...listCalls(expected).flat(), ...expected.overdue].map((group) => [
      group,
      // The vehicle may have arrived at any time since the previous reading.
      previous?.[group] ??
        at - 1000 * Math.max(expected.stepS, previous ? 0 : findLongestWaitS(expected, group)),
    ]),
  );

interface Detection {
  /** Without an estimate, every group is called unless it is served only on call. */
  readonly expected: TrafficEstimate | null | undefined;
  readonly walks: readonly string[];
}

/** Returns a function that tells whether a signal group of a plan has a call or a recall. */
export const createCallTest = ({ phases }: PlanWindows, { expected, walks }: Detection) => {
  // An overlap's minimum recall calls no parent if one of them is served in every cycle anyway.
  const covered = phases
    .filter(({ isCoordinated, timing }) => isCoordinated || timing.group.recall !== undefined)
    .flatMap(({ overlaps }) => overlaps.map(({ timing }) => timing.group))
    .flatMap(({ id, recall }) => (recall === 'minimum' ? id : []));
  const lanes = expected?.lanes.filter(
    ({ lane }) => !covered.some((id) => lane === recallLaneOf(id)),
  );
  const detected = new Set([
    ...(expected && lanes ? listCalls({ ...expected, lanes }).flat() : []),
    ...(expected?.overdue.filter((id) => !covered.includes(id)) ?? []),
  ]);
  return ({ timing: { id, group, isCrossing } }: PlannedGroup): boolean => {
    if (group.onCall) return walks.includes(id);
    const isRecalled = group.recall !== undefined && !covered.includes(id);
    return isCrossing || !expected || isRecalled || detected.has(id);
  };
};

/**
 * The passage time of the loops of a signal group that states none, if all its lanes have advance
 * loops. The default then already runs before each expected arrival. Running it after both loops too
 * added a quarter to the delay of the bundled arterial.
 */
const ADVANCE_PASSAGE_S = 1;

/**
 * True if a loop of a signal group is occupied, or if the passage time since its last vehicle will
 * still be running when a lamp can change.
 */
export const isLoopActuated = (
  { gaps = [], actuations = gaps }: TrafficEstimate,
  { id, passageS: statedS }: Group,
): boolean => {
  const hasAdvanceLoops = !gaps.some(({ groups }) => groups.includes(id));
  const passageS = statedS ?? (hasAdvanceLoops ? ADVANCE_PASSAGE_S : DEFAULT_PASSAGE_S);
  return actuations.some(
    ({ groups, gapS, assignment }: Actuation) =>
      (assignment?.extends ?? groups).includes(id) &&
      (gapS === 0 || gapS + COMMAND_LEAD_MS / 1000 < passageS),
  );
};

/** True if the estimate knows no more of a signal group than its stop-line loops show. */
const hasOnlyStopLineLoops = (
  { sensing, gaps = [], actuations = gaps }: TrafficEstimate,
  id: string,
): boolean => {
  const count = (loops: typeof gaps) => loops.filter(({ groups }) => groups.includes(id)).length;
  return sensing === 'loops' && count(gaps) > 0 && count(gaps) === count(actuations);
};

/**
 * True if a loop extends a green, or a vehicle reaches the stop line within the passage time. On a lane
 * with a detector assignment, only the loops count.
 */
export const hasActuation = (expected: TrafficEstimate, group: Group): boolean => {
  const { id, passageS = DEFAULT_PASSAGE_S } = group;
  if (isLoopActuated(expected, group)) return true;
  return (
    !hasOnlyStopLineLoops(expected, id) &&
    expected.lanes.some(
      ({ lane, vehicles: [first] }) =>
        first?.groups.includes(id) &&
        first.etaS <= passageS &&
        !expected.assignedLanes?.some((one) => one.lane === lane),
    )
  );
};
