/**
 * Infers the departures from long stop-line zones. A moving queue keeps such a zone occupied, so a
 * cabinet counts one vehicle for all of it. While its lane may go, an occupied zone is therefore
 * assumed to discharge at the saturation flow. Pure helper functions for `arrivals.ts`.
 *
 * The readings must have been diagnosed first, because inferred departures would hide a zone that is
 * stuck on. An occupied zone can also mean a blocked exit, so inference holds no green beyond its
 * maximum.
 *
 * Rejected alternative: the same inference for short loops, which count every vehicle. It added a
 * sixth to the delay on Tempe's Southern Avenue.
 */
import { isGreen, type Lamp, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { freeSpeedOf, headwayOf } from '../../intersection-model/lane-index.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import {
  FIRST_DEPARTURE_S,
  QUEUE_GAP_S,
  VEHICLE_SPACE_M,
} from '../../intersection-model/tuning.ts';
import { zoneLengthOf } from '../readings/sensor-range.ts';
import type { LaneTrack } from './lane-track.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

/** A green of a signal group, and the time for which it has been protected, or permissive. */
export interface RunningGreen {
  readonly group: string;
  readonly lamp: Lamp;
  readonly greenS: number;
}

export interface PresenceZone {
  readonly loop: string;
  readonly lanes: readonly string[];
  /** The best green of its signal groups, if any. */
  readonly green: 'green' | 'greenPermissive' | null;
  /** True if the zone is occupied while its lane may go. */
  readonly isDischarging: boolean;
  /** The further occupied time after which a departure is inferred. */
  readonly dueS: number;
  /** Number of departures that were inferred in this sensor update. */
  readonly inferred: number;
  /** True if the zone has not cleared since a departure was inferred in this green. */
  readonly hasInferred: boolean;
  /** True if only inference shows the queue to move, and the green has reached its maximum. */
  readonly isMaxedOut: boolean;
}

interface Step {
  readonly intersection: Intersection;
  /** The readings of the working sensors. */
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  readonly greens: readonly RunningGreen[];
}

/**
 * Returns the greens after one sensor update. They are timed apart from the zones, so that each group
 * of a shared zone has its own maximum, and a missing reading or length does not restart it.
 */
export const advanceGreens = (
  previous: readonly RunningGreen[],
  lamps: Lamps,
  stepS: number,
): RunningGreen[] =>
  Object.entries(lamps).flatMap(([group, lamp]) => {
    if (!isGreen(lamp)) return [];
    const before = previous.find((one) => one.group === group && one.lamp === lamp);
    return { group, lamp, greenS: (before?.greenS ?? 0) + stepS };
  });

/** Returns the state of each working zone after one sensor update. */
export const advanceZones = (previous: readonly PresenceZone[], step: Step): PresenceZone[] => {
  if (!step.read.lengths) return [];
  const before = new Map(previous.map((zone) => [zone.loop, zone]));
  return listStopLines(step.read)
    .filter((reading) => zoneLengthOf(step.read, reading) > 0)
    .map((reading) => advanceZone(before.get(reading.loop), reading, step));
};

const listStopLines = ({ readings }: SensorFrame): LoopReading[] =>
  readings.filter((one) => one.kind === 'loop').filter(({ place }) => place === 'stopLine');

const advanceZone = (
  before: PresenceZone | undefined,
  reading: LoopReading,
  step: Step,
): PresenceZone => {
  const { intersection, read, lamps, greens } = step;
  const { loop, lanes, groups, passed, occupancy, gapS } = reading;
  const [lane = ''] = lanes;
  const lit = intersection.groups.filter(({ id }) => groups.includes(id) && isGreen(lamps[id]));
  const isProtected = lit.some(({ id }) => lamps[id] === 'green');
  const green = isProtected ? 'green' : lit.length > 0 ? 'greenPermissive' : null;
  const sameGreen = green !== null && before?.green === green ? before : undefined;
  const isOccupied = gapS === 0 && occupancy > 0;
  const isDischarging = isOccupied && (isProtected || lit.some(({ id }) => hasGap(id, step)));

  const headwayS = headwayOf(intersection, lane);
  const lengthM = zoneLengthOf(read, reading) + VEHICLE_SPACE_M;
  const passageS = green ? lengthM / freeSpeedOf(intersection, lane) : 0;
  // The last vehicle is counted when the zone clears, so half a headway rounds to the nearest count.
  const firstS = Math.max(FIRST_DEPARTURE_S, passageS) + headwayS / 2;
  const leftS =
    isDischarging && passed === 0 ? (before?.dueS ?? firstS) - occupancy * read.stepS : firstS;
  const inferred = leftS <= 0 ? Math.floor(-leftS / headwayS) + 1 : 0;
  const hasInferred = inferred > 0 || (isOccupied && passed === 0 && !!sameGreen?.hasInferred);
  const isTooLong = lit.every(({ id, maxGreenS }) =>
    greens.some(({ group, greenS }) => group === id && greenS + read.stepS > maxGreenS),
  );
  return {
    loop,
    lanes,
    green,
    isDischarging,
    dueS: leftS + inferred * headwayS,
    inferred,
    hasInferred,
    isMaxedOut: isDischarging && hasInferred && isTooLong,
  };
};

/** True if no stop-line loop shows traffic to which a permissive green yields. */
const hasGap = (turn: string, { intersection, read, lamps }: Step): boolean => {
  const { yields } = timingTableOf(intersection).conflicts;
  return !listStopLines(read).some(
    ({ groups, gapS }) =>
      gapS < QUEUE_GAP_S && groups.some((other) => isGreen(lamps[other]) && yields(turn, other)),
  );
};

/** Adds the inferred departures to the counts of a frame. */
export const addInferredDepartures = (
  frame: SensorFrame,
  zones: readonly PresenceZone[],
): SensorFrame => {
  if (zones.every(({ inferred }) => inferred === 0)) return frame;
  const counts = new Map(zones.map(({ loop, inferred }) => [loop, inferred]));
  const readings = frame.readings.map((one) =>
    one.kind === 'loop' ? { ...one, passed: one.passed + (counts.get(one.loop) ?? 0) } : one,
  );
  return { ...frame, readings };
};

/** Lists the lanes whose occupied zone is assumed to be a moving queue. */
export const listDischargingLanes = (zones: readonly PresenceZone[]): string[] =>
  zones.flatMap(({ isDischarging, lanes }) => (isDischarging ? lanes : []));

/**
 * Lists the lanes whose departures only repeat those of another lane. A detector across several lanes
 * takes each vehicle off all of them. That vehicle counts once, unless their queues discharge together.
 */
export const listRepeatingLanes = (read: SensorFrame, discharging: readonly string[]): string[] =>
  listStopLines(read)
    .flatMap(({ lanes }) => lanes.slice(1))
    .filter((lane) => !discharging.includes(lane));

interface Detection {
  readonly zones: readonly PresenceZone[];
  readonly tracks: readonly LaneTrack[];
  readonly lamps: Lamps;
}

/**
 * Removes the vehicles that may no longer hold their green. A queue that an advance loop has counted
 * does not rest on inference, and stays. If a lane also has a signal group without green, its first
 * vehicle may be waiting for that group, and calls it.
 */
export const removeMaxedOutQueues = (
  lanes: TrafficEstimate['lanes'],
  { zones, tracks, lamps }: Detection,
): TrafficEstimate['lanes'] => {
  const maxedOut = zones.flatMap((zone) => (zone.isMaxedOut ? zone.lanes : []));
  return lanes.flatMap((one) => {
    const track = maxedOut.includes(one.lane) && tracks.find(({ lane }) => lane === one.lane);
    if (!track || track.cars.length > 1) return one;
    const groups = track.groups.filter((group) => !isGreen(lamps[group]));
    const [first] = one.vehicles;
    return first && groups.length > 0 ? { ...one, vehicles: [{ ...first, groups }] } : [];
  });
};
