/**
 * Decides until when an empty detector proves that nobody waits, for the signal groups with
 * `skipWithoutCall`. From that time, the waiting limit serves the group without a call
 * (`waiting-limit.ts`). Pure helper functions for `arrivals.ts`.
 *
 * A dead detector reports an empty road, and the diagnostics may need hours to notice. A group's
 * detection is therefore trusted only while it covers all of the group's lanes, and each of its
 * detectors has recently detected a vehicle. A wrong doubt costs one minimum green per waiting
 * limit, whereas wrong trust leaves a driver at red.
 *
 * Rejected alternative: a call when the trust ends, dated from the group's last green. Its deadline
 * would be long past, so it would cut a coordinated green, and delay the calls that were detected.
 */
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { namesLane } from '../../../../protocol/district/queries.ts';
import {
  DEFAULT_MAX_WAIT_S,
  SILENT_DETECTOR_S,
  skipsWhileTrusted,
} from '../../../../protocol/district/signal-rules.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Diagnosis, SensorState } from '../readings/sensor-diagnostics.ts';

export interface DetectorTrust {
  /** The last detection of each sensor that has had one since it last failed. */
  readonly detections: readonly { readonly sensor: string; readonly atMs: number }[];
  /** The time until which each signal group is known to be empty. Omitted if it never was. */
  readonly trusted: { readonly group: string; readonly untilMs: number }[];
  /** The time of the last sensor update. */
  readonly readMs: number;
}

export const initialDetectorTrust: DetectorTrust = { detections: [], trusted: [], readMs: 0 };

/** After an outage of all sensors, each has to show again that it works. */
export const forgetDetections = (trust: DetectorTrust): DetectorTrust => ({
  ...trust,
  detections: [],
});

interface SensorUpdate {
  readonly at: number;
  readonly diagnosis: Pick<Diagnosis, 'sensors' | 'forced' | 'recalled'>;
  readonly detected: TrafficEstimate['lanes'];
  /** True if the sensors see only some of the vehicles, such as the connected ones. */
  readonly isPartial: boolean;
}

/** Returns the state after one sensor update. */
export const updateDetectorTrust = (
  intersection: Intersection,
  previous: DetectorTrust,
  { at, diagnosis: { sensors, forced, recalled }, detected, isPartial }: SensorUpdate,
): DetectorTrust => {
  const skipped = intersection.groups.filter(skipsWhileTrusted);
  if (skipped.length === 0) return previous;
  const before = new Map(previous.detections.map(({ sensor, atMs }) => [sensor, atMs]));
  const detections = sensors.flatMap((one) => {
    const atMs = one.idleS === 0 ? at : before.get(one.sensor);
    const isWorking = atMs !== undefined && one.fault === null && !forced.includes(one);
    return isWorking ? [{ sensor: one.sensor, atMs }] : [];
  });
  const detectedMs = new Map(detections.map(({ sensor, atMs }) => [sensor, atMs]));
  // The wait begins early enough for the green to start within the longest silence.
  const trustMs = (SILENT_DETECTOR_S - (intersection.maxWaitS ?? DEFAULT_MAX_WAIT_S)) * 1000;
  const trusted = skipped.flatMap((group) => {
    const { id } = group;
    const own = sensors.filter(({ groups }) => groups.includes(id));
    const timesMs = own.flatMap(({ sensor }) => detectedMs.get(sensor) ?? []);
    const isComplete =
      !isPartial &&
      !recalled.includes(id) &&
      timesMs.length === own.length &&
      coversLanes(intersection, group, own);
    // A waiting vehicle keeps its place if its detector fails in the next update.
    const callsMs = detected.flatMap(({ vehicles }) =>
      vehicles.flatMap(({ groups, waitedS }) => (groups.includes(id) ? [at - waitedS * 1000] : [])),
    );
    if (isComplete)
      return { group: id, untilMs: Math.min(Math.min(...timesMs) + trustMs, ...callsMs) };
    const last = previous.trusted.find((one) => one.group === id);
    return last ? { group: id, untilMs: Math.min(last.untilMs, previous.readMs) } : [];
  });
  return { detections, trusted, readMs: at };
};

const listLanes = (groups: readonly Group[]): string[] => [
  ...new Set(groups.flatMap(({ movements = [] }) => movements.map(({ from }) => from))),
];

/**
 * True if every lane of a signal group has a sensor. A camera or tracker may omit an empty lane, so
 * only the district file reveals a lane on which it has never seen a vehicle. Sensors may have other
 * names for the lanes, so each lane that the file does not know stands for one that it does.
 */
const coversLanes = (
  { groups }: Intersection,
  group: Group,
  sensors: readonly SensorState[],
): boolean => {
  const sensed = [...new Set(sensors.flatMap(({ lanes }) => lanes))];
  const missing = listLanes([group]).filter((name) => !sensed.some((one) => namesLane(name, one)));
  if (missing.length === 0) return sensed.length > 0;
  const configured = listLanes(groups);
  const renamed = sensed.filter((lane) => !configured.some((name) => namesLane(name, lane)));
  return renamed.length >= missing.length;
};
