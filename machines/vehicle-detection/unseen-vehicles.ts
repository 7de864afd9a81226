/**
 * Adds the vehicles that the sensors are estimated to miss to the traffic estimate, so that the
 * adaptive planner gives them green time. Pure helper functions for `arrivals.ts`.
 *
 * Each signal group has a fluid queue of undetected vehicles, which grows with their flow and
 * discharges at green. A detected vehicle that has stopped corrects it: the space ahead of that
 * vehicle is full.
 */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { SensorFrame, VehicleReading } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { type Pairs, valueAt } from '../collections/immutable-map.ts';
import { HEADWAY_S, START_UP_LOSS_S } from '../intersection-model/lane-groups.ts';
import { type FiledCapacity, filedCapacitiesOf } from './filed-capacity.ts';
import { VEHICLE_SPACE_M } from './lane-track.ts';
import {
  type EstimatorState,
  flowOf,
  MAX_WAIT_AT_RED_S,
  type TrafficEstimate,
} from './traffic-estimate.ts';

/** The estimated number of undetected vehicles that wait at each signal group. */
export type UnseenQueues = Pairs<number>;

type Lanes = TrafficEstimate['lanes'];
type Vehicle = Lanes[number]['vehicles'][number];

/** The degree of saturation of the program that is assumed before any vehicle is detected. */
const PRIOR_SATURATION = 0.5;
/** The lowest one that is assumed later. A needless green costs little in light traffic. */
const SATURATION_MIN = 0.2;
/** The weight of an assumed flow, in detected vehicles. */
const PRIOR_VEHICLES = 2;
/** Undetected vehicles are expected as far ahead as a sensor would detect them. */
const LOOKAHEAD_S = 14;
/** The queue that fits into the range of a sensor. */
const LANE_QUEUE_MAX = 25;
/** Time gap between moving vehicles in a discharging queue. */
const TIME_GAP_S = 1.3;

/**
 * Returns the undetected vehicles per second of each signal group, given the detection rate. Few
 * detections say little, so the flows are pulled towards the proportions of the program.
 */
export const estimateUnseenFlows = (
  intersection: Intersection,
  estimator: EstimatorState,
  { rate, stepS }: { rate: number; stepS: number },
): Map<string, number> => {
  const capacities = filedCapacitiesOf(intersection);
  const observedS = estimator.steps * stepS;
  const blend = (seenPerS: number, priorPerS: number) =>
    (seenPerS * observedS + PRIOR_VEHICLES) / (rate * observedS + PRIOR_VEHICLES / priorPerS);
  const capacity = sum(capacities.map(({ perS }) => perS));
  const total = blend(
    sum(capacities.map(({ group }) => flowOf(estimator, group))),
    PRIOR_SATURATION * capacity,
  );
  const saturation = Math.min(1, Math.max(SATURATION_MIN, total / capacity));
  return new Map(
    capacities.map((one) => [
      one.group,
      (1 - rate) * blend(flowOf(estimator, one.group), saturation * one.perS),
    ]),
  );
};

const sum = (values: readonly number[]): number => values.reduce((total, one) => total + one, 0);

/**
 * Inserts the vehicles that must be ahead of the detected vehicles that have stopped. They belong
 * to the lane's busiest signal group, because the turn of one vehicle says little about the others.
 */
export const fillQueueGaps = (
  intersection: Intersection,
  lanes: Lanes,
  { read: { readings }, flows }: { read: SensorFrame; flows: ReadonlyMap<string, number> },
): Lanes =>
  lanes.map(({ lane, vehicles }) => {
    const laneFlowOf = (one: FiledCapacity) => (flows.get(one.group) ?? 0) / one.lanes.length;
    const [busiest] = filedCapacitiesOf(intersection)
      .filter((one) => one.lanes.includes(lane))
      .sort((a, b) => laneFlowOf(b) - laneFlowOf(a));
    const tracked = readings
      .filter((one) => one.kind === 'vehicle')
      .filter((one) => one.place === 'approach' && one.lane === lane)
      .sort((a, b) => a.distanceM - b.distanceM);
    const filled = vehicles.flatMap((vehicle, k) => {
      const { groups, etaS, waitedS } = vehicle;
      const count = waitedS > 0 ? countGap(tracked[k], tracked[k - 1]) : 0;
      const ahead = Array.from({ length: count }, (_, n) => ({
        groups: busiest ? [busiest.group] : groups,
        etaS: (etaS * n) / count,
        waitedS,
      }));
      return [...ahead, vehicle];
    });
    return { lane, vehicles: filled };
  });

/** Returns the number of queued vehicles that fit between two vehicles, or up to the stop line. */
const countGap = (rear?: VehicleReading, front?: VehicleReading): number => {
  if (!rear) return 0;
  const speedMps = Math.max(rear.speedMps, front?.speedMps ?? 0);
  const spaces =
    (rear.distanceM - (front?.distanceM ?? 0)) / (VEHICLE_SPACE_M + TIME_GAP_S * speedMps);
  return Math.max(0, Math.round(spaces) - (front ? 1 : 0));
};

interface UnseenStep {
  readonly flows: ReadonlyMap<string, number>;
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly stepS: number;
  /** The detected vehicles, and the same with their gaps filled. */
  readonly detected: Lanes;
  readonly filled: Lanes;
}

/** Returns the queues after one sensor update, and the lanes including undetected vehicles. */
export const advanceUnseenQueues = (
  intersection: Intersection,
  previous: UnseenQueues,
  step: UnseenStep,
): { queues: UnseenQueues; lanes: Lanes } => {
  const { flows, detected, filled, stepS } = step;
  if (flows.size === 0) return { queues: [], lanes: filled };
  const lanes = new Map(filled.map(({ lane, vehicles }) => [lane, [...vehicles]]));
  const queues: [string, number][] = [];
  for (const capacity of filedCapacitiesOf(intersection)) {
    const { group, lanes: own } = capacity;
    const perS = flows.get(group) ?? 0;
    if (perS <= 0) continue;
    const gaps = own.map(
      (lane) => countVehicles(filled, lane, group) - countVehicles(detected, lane, group),
    );
    // Drivers join the shortest queue, so a lane without a detected vehicle has a similar one.
    const revealed = (sum(gaps) * own.length) / Math.max(1, gaps.filter((gap) => gap > 0).length);
    const netPerS = perS - computeDischargePerS(capacity, step);
    const fluid = (valueAt(previous, group) ?? 0) + netPerS * stepS;
    const queue = Math.min(Math.max(fluid, revealed), LANE_QUEUE_MAX * own.length);
    queues.push([group, queue]);
    const lengthOf = (lane: string) => lanes.get(lane)?.length ?? 0;
    for (const vehicle of listArrivals(group, queue - sum(gaps), perS)) {
      const lane = own.reduce((best, one) => (lengthOf(one) < lengthOf(best) ? one : best));
      lanes.set(lane, insertByArrival(lanes.get(lane) ?? [], vehicle));
    }
  }
  return {
    queues: queues.sort(([a], [b]) => (a < b ? -1 : 1)),
    lanes: [...lanes].map(([lane, vehicles]) => ({ lane, vehicles })),
  };
};

const countVehicles = (lanes: Lanes, id: string, group: string): number =>
  lanes.find(({ lane }) => lane === id)?.vehicles.filter(({ groups }) => groups.includes(group))
    .length ?? 0;

const computeDischargePerS = (
  { group, lanes, permissiveWeight }: FiledCapacity,
  { lamps, estimator }: UnseenStep,
): number => {
  const greenS = estimator.groups.find((one) => one.group === group)?.greenS ?? 0;
  if (greenS <= START_UP_LOSS_S) return 0;
  return ((lamps[group] === 'green' ? 1 : permissiveWeight) * lanes.length) / HEADWAY_S;
};

/** Converts a fluid queue and its inflow into vehicles. Each arrives when half of it is due. */
const listArrivals = (group: string, queue: number, perS: number): Vehicle[] =>
  Array.from({ length: Math.max(0, Math.round(queue + perS * LOOKAHEAD_S)) }, (_, k) => {
    const inS = (k + 0.5 - queue) / perS;
    const waitedS = Math.min(MAX_WAIT_AT_RED_S, Math.max(0, -inS));
    return { groups: [group], etaS: Math.max(0, inS), waitedS };
  });

/** Inserts a vehicle behind those that have waited longer or arrive earlier. */
const insertByArrival = (vehicles: readonly Vehicle[], added: Vehicle): Vehicle[] => {
  const index = vehicles.findLastIndex(({ etaS, waitedS }) =>
    waitedS > 0 ? waitedS >= added.waitedS : etaS <= added.etaS && added.waitedS === 0,
  );
  return vehicles.toSpliced(index + 1, 0, added);
};
