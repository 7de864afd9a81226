/**
 * Generates the readings that loop detectors, cameras or connected vehicles would report for the
 * traffic in the queue model. The readings have the same format as those from SUMO, so nodes handle
 * both in the same way.
 */
import {
  type DetectorEdge,
  type LoopReading,
  type Read,
  type Reading,
  SENSED_M_MAX,
  type Sensing,
} from '../../protocol/cabinet/sensor-readings.ts';
import { LoopEdges } from './loop-edges.ts';
import type { QueueModel } from './queue-model.ts';
import type { Lane } from './roads.ts';
import { type Passing, STANDING_MPS, STEP_MS, type Vehicle } from './vehicle.ts';

/**
 * Distance of the stop line loop from the stop line, chosen so that the first queued vehicle
 * occupies it.
 */
const STOP_LINE_M = 2;
/** Free-flow travel time from the advance loop to the stop line, as in the SUMO integration. */
const ADVANCE_S = 5;
/** Length of a vehicle. */
const CAR_M = 4.5;
const STEP_S = STEP_MS / 1000;

export class QueueSensors {
  readonly #model: QueueModel;
  readonly #sensing: Sensing;
  /** The simulation time at which a vehicle last left each loop. */
  readonly #leftMs = new Map<string, number>();
  readonly #startMs: number;
  readonly #edges = new LoopEdges();

  constructor(model: QueueModel, sensing: Sensing) {
    this.#model = model;
    this.#sensing = sensing;
    this.#startMs = model.nowMs;
  }

  /** Returns the sensor readings of each intersection for the step that has just ended. */
  read(passings: readonly Passing[]): Map<string, Read> {
    const { approaching } = this.#model.roads;
    const read = ([id, lanes]: [string, readonly Lane[]]): [string, Read] => {
      const readings = lanes.flatMap((lane) => this.#readingsOf(lane, passings));
      const edges = lanes.flatMap((lane) => this.#edgesOf(lane, passings));
      const timed = this.#sensing === 'loops' && { edges };
      return [id, { sensing: this.#sensing, stepS: STEP_S, readings, ...timed }];
    };
    return new Map([...approaching].map(read));
  }

  #readingsOf(lane: Lane, passings: readonly Passing[]): Reading[] {
    const { lengthM } = lane.road;
    const reachM = Math.min(SENSED_M_MAX, lengthM);
    const near = this.#model.queueOf(lane).vehicles.filter(({ m }) => lengthM - m <= reachM);
    switch (this.#sensing) {
      case 'loops':
        return this.#loops(lane, near, passings);
      case 'lanes': {
        const queue = near.filter(({ speedMps }) => speedMps < STANDING_MPS).length;
        const place = { nearM: 0, farM: reachM, lanes: [lane.name], groups: groupsOf(lane) };
        return [{ kind: 'lane', ...place, vehicles: near.length, queue }];
      }
      case 'vehicles':
        return near.flatMap(({ id, m, speedMps, turn }): Reading[] =>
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

  #edgesOf(lane: Lane, all: readonly Passing[]): DetectorEdge[] {
    if (this.#sensing !== 'loops') return [];
    const { lengthM } = lane.road;
    const step = {
      vehicles: this.#model.queueOf(lane).vehicles,
      passings: all.filter(({ turn }) => turn.lane === lane),
      nowMs: this.#model.nowMs,
      vehicleM: CAR_M,
    };
    const advanceM = lengthM - advanceMOf(lane);
    return [
      { loop: nameOf('advance', lane), fromM: advanceM, toM: advanceM + STOP_LINE_M },
      { loop: nameOf('stopLine', lane), fromM: lengthM - STOP_LINE_M, toM: lengthM },
    ].flatMap((loop) => this.#edges.read(loop, step));
  }

  #loops(lane: Lane, near: readonly Vehicle[], passings: readonly Passing[]): LoopReading[] {
    const { lengthM } = lane.road;
    const advanceM = advanceMOf(lane);
    const atM = lengthM - advanceM;
    const passed = passings.filter(({ turn }) => turn.lane === lane).length;
    const crossed = near.filter(
      (vehicle) => vehicle.m >= atM && vehicle.m - vehicle.speedMps * STEP_S < atM,
    ).length;
    const stands = (fromM: number, toM: number) =>
      near.some((one) => one.speedMps < STANDING_MPS && one.m >= fromM && one.m < toM);
    return [
      this.#loop(lane, {
        place: 'stopLine',
        distanceM: STOP_LINE_M,
        passed,
        isTaken: stands(lengthM - STOP_LINE_M, Number.POSITIVE_INFINITY),
      }),
      this.#loop(lane, {
        place: 'advance',
        distanceM: advanceM,
        passed: crossed,
        isTaken: stands(atM, atM + CAR_M + STOP_LINE_M),
      }),
    ];
  }

  #loop(lane: Lane, { isTaken, ...site }: LoopSite): LoopReading {
    const loop = nameOf(site.place, lane);
    const { nowMs } = this.#model;
    if (site.passed > 0) this.#leftMs.set(loop, nowMs);
    const sinceMs = nowMs - (this.#leftMs.get(loop) ?? this.#startMs);
    const over = (site.passed * (CAR_M + STOP_LINE_M)) / (lane.road.speedMps * STEP_S);
    return {
      kind: 'loop',
      loop,
      ...site,
      lanes: [lane.name],
      groups: groupsOf(lane),
      occupancy: isTaken ? 1 : Math.min(1, over),
      gapS: isTaken ? 0 : sinceMs / 1000,
    };
  }
}

interface LoopSite extends Pick<LoopReading, 'place' | 'distanceM' | 'passed'> {
  readonly isTaken: boolean;
}

const nameOf = (place: LoopReading['place'], lane: Lane): string => `${place}~${lane.name}`;

/** Returns the distance from the advance loop to the stop line. */
const advanceMOf = ({ road: { lengthM, speedMps } }: Lane): number =>
  Math.min(ADVANCE_S * speedMps, lengthM / 2);

const groupsOf = ({ turns }: Lane): string[] => [...new Set(turns.map(({ group }) => group))];
