/**
 * Implements NEMA recall, which requests green for a signal group even if no vehicle or pedestrian
 * is detected. See minimum, maximum and pedestrian recall in `phaseOptions` of NTCIP 1202. A signal
 * group is on recall if the district file specifies it or if its sensor has failed. A pure helper
 * function for `arrivals.ts`.
 *
 * A signal group on recall gets one virtual vehicle that has been waiting since the group's last
 * green. Every sensor-based control mode therefore gives the group at least its minimum green. On
 * maximum recall, a gap in traffic does not end the green. Adaptive control does not use gaps and
 * treats maximum recall as minimum recall.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import type { GroupState, TrafficEstimate } from './traffic-estimate.ts';

/**
 * Returns one virtual vehicle for each signal group that is on recall and red. The vehicle's
 * waiting time equals the group's red time.
 */
export const recallVehicles = (
  { groups }: Pick<Intersection, 'groups'>,
  groupStates: readonly GroupState[],
  /** Signal groups that have a lane without a working sensor. */
  undetected: readonly string[],
): TrafficEstimate['lanes'] => {
  const configured = groups.filter(({ recall }) => recall).map(({ id }) => id);
  return groupStates
    .filter(
      ({ group, redS }) => redS > 0 && (configured.includes(group) || undetected.includes(group)),
    )
    .map(({ group, redS }) => ({
      lane: `recall ${group}`,
      vehicles: [{ groups: [group], etaS: 0, waitedS: redS }],
    }));
};
