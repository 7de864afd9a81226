/**
 * Removes parked vehicles from the readings of cameras and vehicle trackers. A vehicle counts as
 * parked once it has stood through much green with no stopped vehicle ahead of it. Loops have the
 * maximum presence diagnostic instead. Pure helper functions for `arrivals.ts`.
 *
 * The vehicle may in fact be waiting, behind an undetected vehicle or a blocked exit. It therefore
 * calls again after a long red, and counts like any other vehicle as soon as it moves.
 */
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type {
  LaneReading,
  Reading,
  SensorFrame,
  VehicleReading,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import {
  NEAR_LINE_M,
  PARKED_AFTER_S,
  PARKED_AT_LINE_AFTER_S,
  START_WAVE_MPS,
  STOPPED_MPS,
} from '../../intersection-model/tuning.ts';
import { type GroupState, MAX_WAIT_AT_RED_S } from './traffic-estimate.ts';

/** A stopped vehicle, or a detection zone with one, and the green that it has left unused. */
export interface Standstill {
  readonly id: string;
  readonly greenS: number;
}

/** The first stopped vehicle that one reading shows. */
interface Stopped {
  readonly reading: Reading;
  readonly id: string;
  readonly lanes: readonly string[];
  readonly groups: readonly string[];
  readonly distanceM: number;
  readonly count: number;
}

/** Returns the standstills after one sensor update, and the readings without parked vehicles. */
export const removeParkedVehicles = (
  previous: readonly Standstill[],
  read: SensorFrame,
  { lamps, groups }: { lamps: Lamps; groups: readonly GroupState[] },
): { standstills: Standstill[]; read: SensorFrame } => {
  const stopped = read.readings.flatMap(findStopped).sort((a, b) => a.distanceM - b.distanceM);
  const unusedS = new Map(previous.map(({ id, greenS }) => [id, greenS]));
  const queuedLanes = new Set<string>();
  const standstills: Standstill[] = [];
  const parked = new Set<Reading>();
  const isLongRed = (id: string) =>
    groups.some(({ group, redS }) => group === id && redS > MAX_WAIT_AT_RED_S);
  for (const one of stopped) {
    const isFirst = !one.lanes.some((lane) => queuedLanes.has(lane));
    const addedS = isFirst && couldLeave(one, stopped, lamps) ? read.stepS : 0;
    const greenS = (unusedS.get(one.id) ?? 0) + addedS;
    if (greenS > 0) standstills.push({ id: one.id, greenS });
    if (greenS < computeLimitS(one)) for (const lane of one.lanes) queuedLanes.add(lane);
    else if (!one.groups.some(isLongRed)) parked.add(one.reading);
  }
  if (parked.size === 0) return { standstills, read };
  const readings = read.readings.flatMap((one): Reading[] => {
    if (!parked.has(one)) return [one];
    if (one.kind !== 'lane') return [];
    return [{ ...one, vehicles: Math.max(0, one.vehicles - 1), queue: one.queue - 1 }];
  });
  return { standstills, read: { ...read, readings } };
};

const findStopped = (reading: Reading): Stopped[] => {
  if (reading.kind === 'vehicle') return findStoppedVehicle(reading);
  return reading.kind === 'lane' ? findQueue(reading) : [];
};

const findStoppedVehicle = (reading: VehicleReading): Stopped[] => {
  const { vehicle: id, place, lane, group, speedMps, distanceM } = reading;
  if (place !== 'approach' || speedMps >= STOPPED_MPS) return [];
  return [{ reading, id, lanes: [lane], groups: [group], distanceM, count: 1 }];
};

const findQueue = (reading: LaneReading): Stopped[] => {
  const { lanes, groups, nearM: distanceM, queue: count } = reading;
  const id = `${lanes.join(' ')} ${distanceM}`;
  return count > 0 ? [{ reading, id, lanes, groups, distanceM, count }] : [];
};

const computeLimitS = ({ distanceM }: Stopped): number =>
  distanceM < NEAR_LINE_M ? PARKED_AT_LINE_AFTER_S : PARKED_AFTER_S + distanceM / START_WAVE_MPS;

/**
 * True if the signals let the vehicle go. At the stop line, a vehicle may be waiting for a gap, and
 * the head of a queue must stay visible so that a blocked exit is detected.
 */
const couldLeave = (one: Stopped, stopped: readonly Stopped[], lamps: Lamps): boolean => {
  if (one.count > 1 || !one.groups.every((group) => isGreen(lamps[group]))) return false;
  if (one.distanceM >= NEAR_LINE_M) return true;
  const hasQueue = stopped.some((other) => other !== one && other.lanes[0] === one.lanes[0]);
  return !hasQueue && one.groups.some((group) => lamps[group] === 'green');
};
