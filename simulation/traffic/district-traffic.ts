/**
 * Runs the queue model for a district in one-second steps, and passes its sensor readings to the
 * nodes and its journal lines to the web UI. `greenwave up` runs it on the monotonic clock with
 * real lamp drivers, and the simulation in the web UI runs the same code in virtual time.
 *
 * The journal lines hold flat arrays: one line describes the roads, and then one line per second
 * holds the id, lane and position (in decimetres) of each vehicle. This takes about 14 bytes per
 * vehicle, and positions are written less often above 1,000 vehicles. The web UI interpolates
 * between the last two positions of a vehicle, one second behind, so it never draws a vehicle where
 * it has not been. The lines contain no speeds, because extrapolation would make vehicles overshoot
 * the end of a queue and jump back. The lines are part of the journal, so that traffic is saved and
 * replayed with it.
 */

import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Read, Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { RoadsTold, TrafficTold } from '../../protocol/journal/traffic-lines.ts';
import type { TrafficFigures } from './delays.ts';
import type { Chance } from './drivers.ts';
import { QueueModel } from './queue-model.ts';
import { QueueSensors } from './queue-sensors.ts';
import { STEP_MS } from './vehicle.ts';

export interface DistrictTrafficOptions {
  readonly district: District;
  readonly chance: Chance;
  /** Start time of the traffic, on the clock passed to `advanceTo`. */
  readonly startMs: number;
  /** Warm-up period before `startMs`, during which vehicles arrive and queue at red signals. */
  readonly waitedS?: number;
  /**
   * Number of vehicles per hour that enter the district. Defaults to the estimated baseline demand.
   */
  readonly perHour?: number | undefined;
  readonly sensing: Sensing;
  readonly tell: (line: TrafficLine) => void;
  /** Called once per simulated second with the sensor readings of each intersection. */
  readonly sense: (intersection: string, read: Read) => void;
}

/** A traffic journal line without its timestamp and node name. */
export type TrafficLine = ({ kind: 'roads' } & RoadsTold) | ({ kind: 'traffic' } & TrafficTold);

/** Completes a traffic journal line with the timestamp `t` and the node name. */
export const stamped = (line: TrafficLine, t: number): JournalLine => ({
  t,
  node: 'traffic',
  ...line,
});

/**
 * Each multiple of this number of vehicles on the roads adds one second to the interval at which
 * vehicle positions are written.
 */
const VEHICLES_A_LINE = 1000;
/**
 * Longest gap between two calls of `advanceTo` that is simulated. A longer gap, for example after a
 * system suspend, is skipped.
 */
const GAP_MS_MAX = 10_000;

export class DistrictTraffic {
  readonly #model: QueueModel;
  readonly #sensors: QueueSensors;
  readonly #options: DistrictTrafficOptions;
  #startMs: number;
  #steps = 0;

  constructor(options: DistrictTrafficOptions) {
    const { district, chance, startMs, waitedS = 0, perHour, sensing } = options;
    this.#options = options;
    const { intersections, links, plans } = district;
    this.#model = new QueueModel({ intersections, links, plans, chance, perHour, startMs: 0 });
    while (this.#model.nowMs < waitedS * 1000) this.#model.step();
    this.#startMs = startMs - this.#model.nowMs;
    this.#sensors = new QueueSensors(this.#model, sensing);
  }

  /** Emits the journal line that describes the roads. It must precede all other traffic lines. */
  begin(): void {
    const { all } = this.#model.roads;
    const roads = all.map(({ from, to, towards, lengthM, lanes }) => ({
      ...(from !== undefined && { from }),
      ...(to !== undefined && { to }),
      ...(towards && {
        towards: [hundredths(towards.x), hundredths(towards.y)] as [number, number],
      }),
      lengthM,
      lanes: lanes.map(({ index }) => index),
    }));
    const { ordinaryPerHour } = this.#model;
    this.#options.tell({ kind: 'roads', ordinaryPerHour, roads });
  }

  get figures(): TrafficFigures {
    return this.#model.figures();
  }

  /** The current demand, in vehicles per hour. */
  get perHour(): number {
    return this.#model.perHour;
  }

  demand(perHour: number): void {
    this.#model.demand(perHour);
  }

  /** Sets the lamp states of an intersection from `nowMs` onwards. */
  show(intersection: string, lamps: Lamps, nowMs: number): void {
    this.#model.show(intersection, lamps, nowMs - this.#startMs);
  }

  /** Runs all one-second steps that have elapsed by `nowMs`. */
  passTo(nowMs: number): void {
    const behindMs = nowMs - this.#startMs - this.#model.nowMs;
    if (behindMs > GAP_MS_MAX) this.#startMs += behindMs - STEP_MS;
    while (this.#model.nowMs + STEP_MS <= nowMs - this.#startMs) this.#step();
  }

  #step(): void {
    this.#steps += 1;
    const passings = this.#model.step();
    for (const [intersection, read] of this.#sensors.read(passings)) {
      this.#options.sense(intersection, read);
    }
    const { delayS, meanDelayS: _, ...figures } = this.figures;
    const every = 1 + Math.floor(figures.inside / VEHICLES_A_LINE);
    this.#options.tell({
      kind: 'traffic',
      perHour: this.perHour,
      ...figures,
      ...(delayS !== undefined && { delayS: hundredths(delayS) }),
      ...(this.#steps % every === 0 && { vehicles: this.#places() }),
    });
  }

  #places(): number[] {
    const numbers: number[] = [];
    for (const { id, lane, m } of this.#model.vehicles()) {
      numbers.push(id, lane.index, Math.round(m * 10));
    }
    return numbers;
  }
}

const hundredths = (value: number): number => Math.round(value * 100) / 100;
