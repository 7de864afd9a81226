/**
 * Generates the readings that loop detectors, cameras or connected vehicles would report for the
 * traffic in the queue model. The readings have the same format as those from SUMO, so nodes handle
 * both in the same way.
 */
import {
  type DetectorEdge,
  type LoopReading,
  type Reading,
  SENSOR_RANGE_M,
  type Sensing,
  type SensorFrame,
} from '../../protocol/cabinet/sensor-readings.ts';
import { LoopEdges } from './loop-edges.ts';
import type { QueueModel } from './queue-model.ts';
import type { Lane } from './road-network.ts';
import { STEP_MS, STOPPED_SPEED_MPS, type StopLineCrossing, type Vehicle } from './vehicle.ts';

/**
 * Distance between the stop line and its loop detector, chosen so that the first queued vehicle
 * occupies the detector.
 */
const STOP_LINE_LOOP_M = 2;
/** Free-flow travel time from the advance loop to the stop line, as in the SUMO integration. */
const ADVANCE_TRAVEL_TIME_S = 5;
/** Length of a vehicle. */
const VEHICLE_LENGTH_M = 4.5;
const STEP_S = STEP_MS / 1000;

export class QueueSensors {
  readonly #model: QueueModel;
  readonly #sensing: Sensing;
  /** The simulation time at which a vehicle last left each loop detector. */
  readonly #lastDepartureMs = new Map<string, number>();
  readonly #startMs: number;
  readonly #edges = new LoopEdges();

  constructor(model: QueueModel, sensing: Sensing) {
    this.#model = model;
    this.#sensing = sensing;
    this.#startMs = model.nowMs;
  }

  /** Returns the sensor readings of each intersection for the step that has just ended. */
  read(crossings: readonly StopLineCrossing[]): Map<string, SensorFrame> {
    const { approaching } = this.#model.roads;
    const readIntersection = ([id, lanes]: [string, readonly Lane[]]): [string, SensorFrame] => {
      const readings = lanes.flatMap((lane) => this.#readLane(lane, crossings));
      const edges = lanes.flatMap((lane) => this.#readEdges(lane, crossings));
      const edgeFields = this.#sensing === 'loops' && { edges };
      return [id, { sensing: this.#sensing, stepS: STEP_S, readings, ...edgeFields }];
    };
    return new Map([...approaching].map(readIntersection));
  }

  #readLane(lane: Lane, crossings: readonly StopLineCrossing[]): Reading[] {
    const { lengthM } = lane.road;
    const reachM = Math.min(SENSOR_RANGE_M, lengthM);
    const nearbyVehicles = this.#model
      .queueOf(lane)
      .vehicles.filter(({ m }) => lengthM - m <= reachM);
    switch (this.#sensing) {
      case 'loops':
        return this.#readLoops(lane, nearbyVehicles, crossings);
      case 'lanes': {
        const queue = nearbyVehicles.filter(({ speedMps }) => speedMps < STOPPED_SPEED_MPS).length;
        const zone = { nearM: 0, farM: reachM, lanes: [lane.name], groups: groupsOf(lane) };
        return [{ kind: 'lane', ...zone, vehicles: nearbyVehicles.length, queue }];
      }
      case 'vehicles':
        return nearbyVehicles.flatMap(({ id, m, speedMps, turn }): Reading[] =>
          turn
            ? [
                {
                  kind: 'vehicle',
                  vehicle: `${id}`,
                  place: 'approach',
                  lane: lane.name,
                  group: turn.group,
                  distanceM: lengthM - m,
                  speedMps,
                },
              ]
            : [],
        );
    }
  }

  #readEdges(lane: Lane, all: readonly StopLineCrossing[]): DetectorEdge[] {
    if (this.#sensing !== 'loops') return [];
    const { lengthM } = lane.road;
    const step = {
      vehicles: this.#model.queueOf(lane).vehicles,
      crossings: all.filter(({ turn }) => turn.lane === lane),
      nowMs: this.#model.nowMs,
      vehicleM: VEHICLE_LENGTH_M,
    };
    const advanceM = lengthM - advanceLoopDistanceM(lane);
    return [
      { loop: formatLoopName('advance', lane), fromM: advanceM, toM: advanceM + STOP_LINE_LOOP_M },
      { loop: formatLoopName('stopLine', lane), fromM: lengthM - STOP_LINE_LOOP_M, toM: lengthM },
    ].flatMap((loop) => this.#edges.read(loop, step));
  }

  #readLoops(
    lane: Lane,
    nearbyVehicles: readonly Vehicle[],
    crossings: readonly StopLineCrossing[],
  ): LoopReading[] {
    const { lengthM } = lane.road;
    const advanceM = advanceLoopDistanceM(lane);
    const atM = lengthM - advanceM;
    const passed = crossings.filter(({ turn }) => turn.lane === lane).length;
    const crossed = nearbyVehicles.filter(
      (vehicle) => vehicle.m >= atM && vehicle.m - vehicle.speedMps * STEP_S < atM,
    ).length;
    const hasStoppedVehicle = (fromM: number, toM: number) =>
      nearbyVehicles.some(
        (vehicle) => vehicle.speedMps < STOPPED_SPEED_MPS && vehicle.m >= fromM && vehicle.m < toM,
      );
    return [
      this.#readLoop(lane, {
        place: 'stopLine',
        distanceM: STOP_LINE_LOOP_M,
        passed,
        isOccupied: hasStoppedVehicle(lengthM - STOP_LINE_LOOP_M, Number.POSITIVE_INFINITY),
      }),
      this.#readLoop(lane, {
        place: 'advance',
        distanceM: advanceM,
        passed: crossed,
        isOccupied: hasStoppedVehicle(atM, atM + VEHICLE_LENGTH_M + STOP_LINE_LOOP_M),
      }),
    ];
  }

  #readLoop(lane: Lane, { isOccupied, ...site }: LoopSite): LoopReading {
    const loop = formatLoopName(site.place, lane);
    const { nowMs } = this.#model;
    if (site.passed > 0) this.#lastDepartureMs.set(loop, nowMs);
    const sinceMs = nowMs - (this.#lastDepartureMs.get(loop) ?? this.#startMs);
    const occupiedFraction =
      (site.passed * (VEHICLE_LENGTH_M + STOP_LINE_LOOP_M)) / (lane.road.speedMps * STEP_S);
    return {
      kind: 'loop',
      loop,
      ...site,
      lanes: [lane.name],
      groups: groupsOf(lane),
      occupancy: isOccupied ? 1 : Math.min(1, occupiedFraction),
      gapS: isOccupied ? 0 : sinceMs / 1000,
    };
  }
}

interface LoopSite extends Pick<LoopReading, 'place' | 'distanceM' | 'passed'> {
  readonly isOccupied: boolean;
}

const formatLoopName = (position: LoopReading['place'], lane: Lane): string =>
  `${position}~${lane.name}`;

/** Returns the distance from the advance loop to the stop line. */
const advanceLoopDistanceM = ({ road: { lengthM, speedMps } }: Lane): number =>
  Math.min(ADVANCE_TRAVEL_TIME_S * speedMps, lengthM / 2);

const groupsOf = ({ turns }: Lane): string[] => [...new Set(turns.map(({ group }) => group))];
