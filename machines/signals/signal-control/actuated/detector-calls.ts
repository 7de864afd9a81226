/** Reads from a traffic estimate which signal groups the detectors call and extend. */
import type { Group } from '../../../../protocol/district/district.ts';
import { DEFAULT_PASSAGE_S } from '../../../../protocol/district/signal-rules.ts';
import type { TrafficEstimate } from '../../vehicle-detection/traffic-estimate.ts';
import { COMMAND_LEAD_MS } from '../stages/stage-change.ts';

/** Lists the calls of vehicles and of occupied loops. Any one signal group of a call may serve it. */
export const listCalls = ({ lanes, actuations = [] }: TrafficEstimate): (readonly string[])[] => [
  ...lanes.flatMap(({ vehicles }) => vehicles.map(({ groups }) => groups)),
  ...actuations.flatMap(({ groups, gapS }) => (gapS === 0 ? [groups] : [])),
];

/**
 * True if a loop of a signal group is occupied, or if the passage time since its last vehicle will
 * still be running when a lamp can change.
 */
export const isLoopActuated = (
  { gaps = [], actuations = gaps }: TrafficEstimate,
  { id, passageS = DEFAULT_PASSAGE_S }: Group,
): boolean =>
  actuations.some(
    ({ groups, gapS }) =>
      groups.includes(id) && (gapS === 0 || gapS + COMMAND_LEAD_MS / 1000 < passageS),
  );

/** True if a loop extends a green, or a vehicle reaches the stop line within the passage time. */
export const hasActuation = (expected: TrafficEstimate, group: Group): boolean => {
  const { id, passageS = DEFAULT_PASSAGE_S } = group;
  return (
    isLoopActuated(expected, group) ||
    expected.lanes.some(
      ({ vehicles: [first] }) => first?.groups.includes(id) && first.etaS <= passageS,
    )
  );
};
