/**
 * Adds the vehicles that the sensors are estimated to miss to the traffic estimate, so that the
 * adaptive planner gives them green time. Pure helper functions for `unseen-demand.ts`.
 *
 * Each stream has a fluid queue of undetected vehicles, which grows with their flow and
 * discharges at green. A detected vehicle that has stopped corrects it: the space ahead of that
 * vehicle is full.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame, VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { HEADWAY_S, START_UP_LOSS_S } from '../../intersection-model/lane-groups.ts';
import {
  PRIOR_SATURATION,
  PRIOR_VEHICLES,
  TIME_GAP_S,
  UNSEEN_QUEUE_MAX,
  VEHICLE_SPACE_M,
} from '../../intersection-model/tuning.ts';
import { programCapacitiesOf } from '../flows/program-capacity.ts';
import type { Stream, UnseenFlow } from '../flows/stream.ts';
import {
  type EstimatorState,
  flowOf,
  MAX_WAIT_AT_RED_S,
  type TrafficEstimate,
} from '../lanes/traffic-estimate.ts';

/** The undetected vehicles of a stream that wait, and those that have left. Neither need be whole. */
export interface UnseenQueue {
  readonly id: string;
  readonly waiting: number;
  readonly departed: number;
}

/** Returns the undetected vehicles per second in the stream of a signal group. */
export const unseenFlowOf = (flows: readonly UnseenFlow[], group: string): number =>
  flows.find(({ stream }) => stream.id === group)?.perS ?? 0;

type Lanes = TrafficEstimate['lanes'];
type Vehicle = Lanes[number]['vehicles'][number];

/**
 * Returns the undetected vehicles per second of each signal group, given the detection rate. Few
 * detections say little, so the flows are pulled towards the proportions of the program.
 */
export const estimateMissedFlows = (
  intersection: Intersection,
  estimator: EstimatorState,
  { rate, stepS }: { rate: number; stepS: number },
): UnseenFlow[] => {
  const capacities = programCapacitiesOf(intersection);
  const observedS = estimator.steps * stepS;
  const blend = (seenPerS: number, priorPerS: number) =>
    (seenPerS * observedS + PRIOR_VEHICLES) / (rate * observedS + PRIOR_VEHICLES / priorPerS);
  const capacity = sumOf(capacities.map(({ perS }) => perS));
  const total = blend(
    sumOf(capacities.map(({ group }) => flowOf(estimator, group))),
    PRIOR_SATURATION * capacity,
  );
  const saturation = Math.min(1, total / capacity);
  return capacities.map(({ group, lanes, permissiveWeight, perS }) => ({
    stream: { id: group, groups: [group], lanes, permissiveWeight },
    perS: (1 - rate) * blend(flowOf(estimator, group), saturation * perS),
  }));
};

/** Inserts the vehicles that must be ahead of the detected vehicles that have stopped. */
export const fillQueueGaps = (lanes: Lanes, { readings }: SensorFrame): Lanes =>
  lanes.map(({ lane, vehicles }) => {
    const tracked = readings
      .filter((one) => one.kind === 'vehicle')
      .filter((one) => one.place === 'approach' && one.lane === lane)
      .sort((a, b) => a.distanceM - b.distanceM);
    const filled = vehicles.flatMap((vehicle, k) => {
      const { groups, etaS, waitedS } = vehicle;
      const count = waitedS > 0 ? countGap(tracked[k], tracked[k - 1]) : 0;
      const ahead = Array.from({ length: count }, (_, n) => ({
        groups,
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
  readonly flows: readonly UnseenFlow[];
  readonly lamps: Lamps;
  readonly estimator: EstimatorState;
  readonly stepS: number;
  /** The vehicles that are known so far, and those of them that are no part of an unseen flow. */
  readonly known: Lanes;
  readonly detected: Lanes;
}

/** Returns the queues after one sensor update, and the lanes including undetected vehicles. */
export const advanceUnseenQueues = (
  previous: readonly UnseenQueue[],
  step: UnseenStep,
): { queues: UnseenQueue[]; lanes: Lanes } => {
  const { flows, known, detected, stepS } = step;
  if (flows.length === 0) return { queues: [], lanes: known };
  const lanes = new Map(known.map(({ lane, vehicles }) => [lane, vehicles]));
  const lengthOf = (lane: string) => lanes.get(lane)?.length ?? 0;
  const queues: UnseenQueue[] = [];
  for (const { stream, perS } of flows) {
    const { id, groups, lanes: own } = stream;
    const { waiting: before = 0, departed = 0 } = previous.find((one) => one.id === id) ?? {};
    // The signal groups of a shared lane take turns.
    const groupAt = (k: number) => groups[(Math.round(departed) + k) % groups.length] ?? '';
    const demand = before + perS * stepS;
    const capacity = computeDischargePerS(stream, groupAt(0), step) * stepS;
    const departures = Math.min(demand, capacity);
    const revealed = countVehicles(known, stream) - countVehicles(detected, stream);
    const waiting = Math.min(
      Math.max(demand - departures, revealed),
      UNSEEN_QUEUE_MAX * own.length,
    );
    queues.push({ id, waiting, departed: departed + departures });
    for (let k = revealed; k < Math.round(waiting); k += 1) {
      // A vehicle has arrived when half of it was due.
      const waitedS = Math.min(MAX_WAIT_AT_RED_S, (waiting - k - 0.5) / perS);
      const vehicle = { groups: [groupAt(k)], etaS: 0, waitedS };
      const lane = own.reduce((best, one) => (lengthOf(one) < lengthOf(best) ? one : best));
      lanes.set(lane, insertByWait(lanes.get(lane) ?? [], vehicle));
    }
  }
  return { queues, lanes: [...lanes].map(([lane, vehicles]) => ({ lane, vehicles })) };
};

const countVehicles = (lanes: Lanes, stream: Stream): number =>
  lanes
    .flatMap(({ lane, vehicles }) => (stream.lanes.includes(lane) ? vehicles : []))
    .filter(({ groups }) => groups.some((group) => stream.groups.includes(group))).length;

/** Returns the vehicles per second that can leave a stream whose first vehicle needs `group`. */
const computeDischargePerS = (
  { lanes, permissiveWeight = 1 }: Stream,
  group: string,
  { lamps, estimator }: UnseenStep,
): number => {
  const greenS = estimator.groups.find((one) => one.group === group)?.greenS ?? 0;
  if (greenS <= START_UP_LOSS_S) return 0;
  return ((lamps[group] === 'green' ? 1 : permissiveWeight) * lanes.length) / HEADWAY_S;
};

/** Inserts a vehicle behind those that have waited longer. */
const insertByWait = (vehicles: readonly Vehicle[], added: Vehicle): Vehicle[] =>
  vehicles.toSpliced(
    vehicles.findLastIndex(({ waitedS }) => waitedS >= added.waitedS) + 1,
    0,
    added,
  );
