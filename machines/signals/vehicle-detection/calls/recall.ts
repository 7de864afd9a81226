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
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { GroupState, TrafficEstimate } from '../lanes/traffic-estimate.ts';

/** Returns the name of the lane that holds a signal group's virtual vehicle. */
export const recallLaneOf = (group: string): string => `recall ${group}`;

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
      lane: recallLaneOf(group),
      vehicles: [{ groups: [group], etaS: 0, waitedS: redS }],
    }));
};

/**
 * Returns true if the source reports that no vehicle sensor is installed or working. The plan then
 * serves traffic better than recall, which would give every signal group only its minimum green.
 * `read` must not contain the readings of failed sensors.
 */
export const lacksVehicleSensors = (
  { groups }: Pick<Intersection, 'groups'>,
  read: SensorFrame,
  recalled: readonly string[],
): boolean =>
  (read.failed !== undefined || read.undetected !== undefined) &&
  read.readings.length === 0 &&
  groups.every(({ id, kind, onCall }) => kind === 'pedestrian' || onCall || recalled.includes(id));

/**
 * Returns the recalled signal groups that stay red without a call (`onCall`). While there is a
 * traffic estimate, its virtual vehicles call the vehicle groups.
 */
export const findRecallCalls = (
  { groups }: Pick<Intersection, 'groups'>,
  recalled: readonly string[],
  { hasEstimate }: { hasEstimate: boolean },
): string[] =>
  groups
    .filter(({ kind, onCall }) => onCall && (kind === 'pedestrian' || !hasEstimate))
    .map(({ id }) => id)
    .filter((id) => recalled.includes(id));
