/**
 * Compares a node's traffic estimate with SUMO's vehicles, lane by lane. A vehicle is *queued* from
 * its first stop until it passes the stop line, and its *wait* is the time since that stop.
 */
import { isTurnLane } from '../../../machines/signals/intersection-model/turn-index.ts';
import type { TrafficEstimate } from '../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import type { VehicleObservation } from '../../../simulation/traffic/vehicle-observation.ts';

const STOPPED_MPS = 0.5;

/** Sums over the samples in which a lane has a queue, or is estimated to have one. */
export interface ErrorSums {
  samples: number;
  queue: number;
  queueBias: number;
  queueError: number;
  waitS: number;
  waitBiasS: number;
  waitErrorS: number;
}

/** The sums by `KIND OF LANE|SIGNAL STATE`. Two more keys cover all turn bays and long queues. */
export type EstimateErrors = Record<string, ErrorSums>;

interface Queue {
  readonly vehicles: number;
  readonly longestWaitS: number;
}

interface TrueQueue extends Queue {
  /** The distance from the stop line to its last vehicle. */
  readonly reachM: number;
}

const NO_QUEUE: TrueQueue = { vehicles: 0, longestWaitS: 0, reachM: 0 };

/** Returns a function that gives the true queue of each lane. It must be called in every step. */
export const createQueueObserver = ({ id, groups }: Intersection) => {
  const movements = groups.flatMap((group) => group.movements ?? []);
  const lanesByLink = new Map(movements.map(({ link, from }) => [link, from]));
  let stopsS = new Map<string, number>();
  return (
    sightings: readonly VehicleObservation[],
    timeS: number,
  ): ReadonlyMap<string, TrueQueue> => {
    const queued = sightings.filter(
      ({ intersection, vehicle, speedMps }) =>
        intersection === id && (speedMps < STOPPED_MPS || stopsS.has(vehicle)),
    );
    stopsS = new Map(queued.map(({ vehicle }) => [vehicle, stopsS.get(vehicle) ?? timeS]));
    const queues = new Map<string, TrueQueue>();
    for (const { vehicle, link = -1, distanceM } of queued) {
      const lane = lanesByLink.get(link) ?? '';
      const { vehicles, longestWaitS, reachM } = queues.get(lane) ?? NO_QUEUE;
      const waitS = timeS - (stopsS.get(vehicle) ?? timeS);
      queues.set(lane, {
        vehicles: vehicles + 1,
        longestWaitS: Math.max(longestWaitS, waitS),
        reachM: Math.max(reachM, distanceM),
      });
    }
    return queues;
  };
};

/** Returns the kind of each lane, and its signal group. A shared lane counts as a through lane. */
const classifyLanes = ({ groups, stages }: Intersection) => {
  const movements = groups.flatMap(({ id: group, movements = [] }) =>
    movements.map((movement) => ({ ...movement, group })),
  );
  return [...new Set(movements.map(({ from }) => from))].flatMap((lane) => {
    const own = movements.filter(({ from }) => from === lane);
    const main = own.find(({ direction }) => direction === 's') ?? own[0];
    if (!main) return [];
    const { group, direction = 's' } = main;
    const isPermitted = stages.some(({ permissive }) => permissive?.includes(group));
    const left = isPermitted ? 'Left turn that yields' : 'Protected left turn';
    const kind = direction === 's' ? 'Through' : /r/i.test(direction) ? 'Right turn' : left;
    return { lane, group, kind };
  });
};

const STATES: Partial<Record<Lamps[string], string>> = {
  green: 'Green',
  greenPermissive: 'Permissive green',
};

interface Sample {
  readonly lamps: Lamps;
  readonly frame: Pick<SensorFrame, 'readings'>;
  readonly estimate: Pick<TrafficEstimate, 'lanes'>;
  readonly queues: ReadonlyMap<string, TrueQueue>;
}

/** Adds the errors of one estimate to `errors`. */
export const addEstimateErrors = (
  errors: EstimateErrors,
  intersection: Intersection,
  { lamps, frame, estimate, queues }: Sample,
): void => {
  const lanes = classifyLanes(intersection).map((one) => {
    const waitsS = (estimate.lanes.find(({ lane }) => lane === one.lane)?.vehicles ?? [])
      .map(({ waitedS }) => waitedS)
      .filter((waitedS) => waitedS > 0);
    const estimated = { vehicles: waitsS.length, longestWaitS: Math.max(0, ...waitsS) };
    return { ...one, estimated, actual: queues.get(one.lane) ?? NO_QUEUE };
  });
  for (const { lane, group, kind, estimated, actual } of lanes) {
    const state = STATES[lamps[group] ?? 'red'] ?? 'Amber or red';
    addError(errors, `${kind}|${state}`, { estimated, actual });
    if (isTurnLane(intersection, lane))
      addError(errors, 'All turn bays|Any', { estimated, actual });
  }
  const advanceLoops = frame.readings.flatMap((one) =>
    one.kind === 'loop' && one.place === 'advance' ? one : [],
  );
  for (const approach of Map.groupBy(lanes, ({ lane }) => streetOf(lane)).values()) {
    const passesLoop = approach.some(({ lane, actual }) =>
      advanceLoops.some((loop) => loop.lanes.includes(lane) && actual.reachM > loop.distanceM),
    );
    if (!passesLoop) continue;
    addError(errors, 'Whole approach, queue beyond its loop|Any', {
      estimated: mergeQueues(approach.map(({ estimated }) => estimated)),
      actual: mergeQueues(approach.map(({ actual }) => actual)),
    });
  }
};

const mergeQueues = (queues: readonly Queue[]): Queue => ({
  vehicles: sumOf(queues.map(({ vehicles }) => vehicles)),
  longestWaitS: Math.max(...queues.map(({ longestWaitS }) => longestWaitS)),
});

const addError = (
  errors: EstimateErrors,
  key: string,
  { estimated, actual }: { readonly estimated: Queue; readonly actual: Queue },
): void => {
  if (actual.vehicles + estimated.vehicles === 0) return;
  errors[key] ??= {
    ...{ samples: 0, queue: 0, queueBias: 0, queueError: 0 },
    ...{ waitS: 0, waitBiasS: 0, waitErrorS: 0 },
  };
  const sums = errors[key];
  const queueBias = estimated.vehicles - actual.vehicles;
  const waitBiasS = estimated.longestWaitS - actual.longestWaitS;
  sums.samples += 1;
  sums.queue += actual.vehicles;
  sums.queueBias += queueBias;
  sums.queueError += Math.abs(queueBias);
  sums.waitS += actual.longestWaitS;
  sums.waitBiasS += waitBiasS;
  sums.waitErrorS += Math.abs(waitBiasS);
};
