/**
 * Follows the queue on each lane, to measure what one sensor update cannot show: whether the queue
 * moves, and how fast it discharges on a permissive green. Pure helper functions for `arrivals.ts`.
 *
 * The capacity of a permissive green depends on oncoming traffic, pedestrians and the room inside the
 * junction. It can be half that of a protected green, so it is measured instead of assumed.
 */
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame, VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import {
  COUNT_DECAY_S,
  HEADWAY_PRIOR_VEHICLES,
  QUEUE_GAP_S,
} from '../../intersection-model/tuning.ts';
import { groupByLane, isAllGreen, type LaneTrack } from './lane-track.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

type Lanes = TrafficEstimate['lanes'];

export type StandingQueues = readonly StandingQueue[];

interface StandingQueue {
  readonly lane: string;
  /** The signal groups that the lane's vehicles have used. */
  readonly groups: readonly string[];
  readonly isQueued: boolean;
  /** The time since the last departure. */
  readonly idleS: number;
  /** The first vehicle, if the sensors identify vehicles. */
  readonly first: string | null;
  /** True if the last green was permissive for a movement of the lane. */
  readonly yields: boolean;
  readonly onPermissive: Discharge;
  readonly onProtected: Discharge;
}

/** The green time with a queue, and the departures. Both decay exponentially. */
interface Discharge {
  readonly greenS: number;
  readonly departures: number;
}

export const initialStandingQueues: StandingQueues = [];

interface QueueUpdate {
  readonly read: SensorFrame;
  readonly lamps: Lamps;
  /** The detected vehicles. */
  readonly lanes: Lanes;
  readonly tracks: readonly LaneTrack[];
}

/** Returns the state after one sensor update. */
export const updateStandingQueues = (
  previous: StandingQueues,
  { read: { readings, stepS }, lamps, lanes, tracks }: QueueUpdate,
): StandingQueues => {
  const { firsts, groupsByVehicle } = indexVehicles(readings);
  const loopsByLane = groupByLane(readings.filter((one) => one.kind === 'loop'));
  const queued = lanes.flatMap(({ lane, vehicles }) =>
    vehicles.some(({ waitedS }) => waitedS > 0) ? lane : [],
  );
  const added = queued.filter((lane) => !previous.some((one) => one.lane === lane));
  const decay = Math.exp(-stepS / COUNT_DECAY_S);
  return [...previous, ...added.map(createQueue)].map((queue) => {
    const { lane } = queue;
    const [first, track] = [firsts.get(lane), tracks.find((one) => one.lane === lane)];
    const isNewGroup = first && !queue.groups.includes(first.group);
    const groups = track?.groups ?? (isNewGroup ? [...queue.groups, first.group] : queue.groups);
    const hasGreen = isAllGreen({ groups }, lamps);
    const yields = hasGreen ? groups.some((id) => lamps[id] === 'greenPermissive') : queue.yields;
    const hasDeparture = track
      ? track.noDepartureS === 0
      : queue.first !== null && !groups.includes(groupsByVehicle.get(queue.first) ?? '');
    // A loop may not have counted the vehicles behind it, so there only a gap ends the queue.
    const loops = loopsByLane.get(lane) ?? [];
    const gapS = loops.find(({ place }) => place === 'stopLine')?.gapS;
    const isQueued =
      gapS === undefined
        ? queued.includes(lane)
        : track?.isStopped === true || (queue.isQueued && gapS <= QUEUE_GAP_S);
    const measure = ({ greenS, departures }: Discharge, isMeasured: boolean): Discharge => ({
      greenS: greenS * decay + (isMeasured && hasGreen ? stepS : 0),
      departures: departures * decay + (isMeasured && hasDeparture ? 1 : 0),
    });
    return {
      lane,
      groups,
      isQueued,
      idleS: hasDeparture ? 0 : queue.idleS + stepS,
      first: first?.vehicle ?? null,
      yields,
      onPermissive: measure(queue.onPermissive, queue.isQueued && yields),
      onProtected: measure(queue.onProtected, queue.isQueued && !yields),
    };
  });
};

const createQueue = (lane: string): StandingQueue => ({
  lane,
  groups: [],
  isQueued: false,
  idleS: QUEUE_GAP_S,
  first: null,
  yields: false,
  onPermissive: { greenS: 0, departures: 0 },
  onProtected: { greenS: 0, departures: 0 },
});

const indexVehicles = (readings: SensorFrame['readings']) => {
  const firsts = new Map<string, VehicleReading>();
  const groupsByVehicle = new Map<string, string>();
  for (const one of readings) {
    if (one.kind !== 'vehicle' || one.place !== 'approach') continue;
    groupsByVehicle.set(one.vehicle, one.group);
    if (one.distanceM <= (firsts.get(one.lane) ?? one).distanceM) firsts.set(one.lane, one);
  }
  return { firsts, groupsByVehicle };
};

const headwayOf = ({ greenS, departures }: Discharge): number =>
  (greenS + HEADWAY_PRIOR_VEHICLES * HEADWAY_S) / (departures + HEADWAY_PRIOR_VEHICLES);

/** Adds the measurements to the lanes. */
export const addQueueMeasurements = (lanes: Lanes, queues: StandingQueues): Lanes =>
  lanes.map((one) => {
    const queue = queues.find(({ lane }) => lane === one.lane);
    if (!queue) return one;
    const { groups, idleS, onPermissive, onProtected } = queue;
    // A congested exit slows a protected green too, so only the rest is due to yielding.
    const headwayS = headwayOf(onPermissive) / Math.max(1, headwayOf(onProtected) / HEADWAY_S);
    return {
      ...one,
      ...(idleS < QUEUE_GAP_S && { isDischarging: true }),
      ...(onPermissive.greenS > 0 && { permissive: { groups: [...groups], headwayS } }),
    };
  });
