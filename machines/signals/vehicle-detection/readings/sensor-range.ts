/** Tells how far upstream the sensors of a lane or an approach detect its traffic. */
import {
  type LoopReading,
  type Reading,
  SENSOR_RANGE_M,
  type SensorFrame,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { freeSpeedOf } from '../../intersection-model/lane-index.ts';
import { ADVANCE_TRAVEL_S_MIN, PRESENCE_ZONE_M } from '../../intersection-model/tuning.ts';

/** Returns the stated length of a long zone in metres, and 0 for any other loop. */
export const zoneLengthOf = ({ lengths }: SensorFrame, { loop }: LoopReading): number => {
  const lengthM = lengths?.find((one) => one.loop === loop)?.lengthM ?? 0;
  return lengthM >= PRESENCE_ZONE_M ? lengthM : 0;
};

/**
 * True if a sensor detects vehicles as they arrive. A loop near the stop line tells only whether the
 * queue reaches it, and when to extend a green.
 */
export const detectsArrivals = (intersection: Intersection, reading: Reading): boolean =>
  reading.kind !== 'loop' ||
  (reading.place === 'advance' &&
    reading.distanceM >= ADVANCE_TRAVEL_S_MIN * freeSpeedOf(intersection, reading.lanes[0] ?? ''));

/** Returns the distance from the stop line at which the vehicles of some groups are detected. */
export const findRangeM = (read: SensorFrame, groups: readonly string[]): number => {
  if (read.sensing === 'vehicles') return SENSOR_RANGE_M;
  const rangesM = read.readings.flatMap((one) => {
    if (one.kind === 'vehicle' || !one.groups.some((group) => groups.includes(group))) return [];
    return one.kind === 'loop' ? one.distanceM : one.farM;
  });
  return Math.max(0, ...rangesM);
};

/** Returns the lanes whose sensors detect a vehicle only at or near the stop line. */
export const findStopLineLanes = (
  intersection: Intersection,
  { readings }: SensorFrame,
): ReadonlySet<string> => {
  const lanes = new Set(readings.flatMap((one) => (one.kind === 'loop' ? one.lanes : [])));
  for (const one of readings) {
    if (one.kind === 'vehicle' || !detectsArrivals(intersection, one)) continue;
    for (const lane of one.lanes) lanes.delete(lane);
  }
  return lanes;
};
