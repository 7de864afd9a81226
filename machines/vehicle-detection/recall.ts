/**
 * Implements recall: a call that is placed without a detected vehicle or pedestrian (NEMA; minimum,
 * maximum and pedestrian recall in `phaseOptions` of NTCIP 1202). Recall is either configured in
 * the district file or caused by a failed sensor, which leaves the arrivals unknown. Pure helper
 * functions for `arrivals.ts` and `signal-control/actuation.ts`.
 *
 * A signal group on recall gets one virtual vehicle that has been waiting since the group's last
 * green. Every sensor control mode therefore serves the group, for its minimum green if no real
 * vehicle arrives. On maximum recall, the green also does not gap out. Adaptive control does not
 * use gaps and treats maximum recall as minimum recall.
 */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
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

/** True if the stage has a signal group on maximum recall, so that its green must not gap out. */
export const hasMaximumRecall = ({ groups }: Intersection, stage: Stage): boolean => {
  const lit = greenGroupsOf(stage);
  return groups.some(({ id, recall }) => recall === 'maximum' && lit.includes(id));
};
