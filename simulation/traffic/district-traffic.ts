/**
 * Runs the queue model for a district, second by second, and hands its sensor readings to the nodes
 * and its journal lines to the page. `greenwave up` runs it on the monotonic clock beside real
 * lamps, and a city in the page runs the same code in virtual time.
 *
 * Journal lines are flat lists: the roads once, then id, lane and decimetres of each vehicle, one
 * line a second. That takes some 14 bytes a vehicle, and is thinned out beyond a thousand vehicles.
 * The page draws vehicles between their last two reported places, a second late, so that none is
 * shown where it has not been. Lines carry no speeds, because vehicles would then be drawn beyond
 * the end of a queue and back. They are part of the journal, so that traffic can be replayed and
 * saved with it.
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
  /** When the traffic begins. In milliseconds of the clock that `passTo` is called with. */
  readonly startMs: number;
  /** For how long vehicles have come and waited at red lights before. In seconds. */
  readonly waitedS?: number;
  /** Vehicles an hour that enter the district; ordinary demand by default. */
  readonly perHour?: number | undefined;
  readonly sensing: Sensing;
  readonly tell: (line: TrafficLine) => void;
  /** Called with the readings of an intersection's sensors for each second. */
  readonly sense: (intersection: string, read: Read) => void;
}

/** A line of the journal, before it gets its time. */
export type TrafficLine = ({ kind: 'roads' } & RoadsTold) | ({ kind: 'traffic' } & TrafficTold);

/** The complete journal line at the time `t`. */
export const stamped = (line: TrafficLine, t: number): JournalLine => ({
  t,
  node: 'traffic',
  ...line,
});

/**
 * For each thousand vehicles on the roads, their places are written one second less often: every
 * second step, every third.
 */
const VEHICLES_A_LINE = 1000;
/**
 * After a longer gap between two calls, the model skips the gap: a suspended computer moves no
 * traffic.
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

  /** Writes the line that describes the roads; a journal needs it before all others. */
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

  /** The demand in vehicles an hour. */
  get perHour(): number {
    return this.#model.perHour;
  }

  demand(perHour: number): void {
    this.#model.demand(perHour);
  }

  /** Sets the lamps that an intersection shows from now on. */
  show(intersection: string, lamps: Lamps, nowMs: number): void {
    this.#model.show(intersection, lamps, nowMs - this.#startMs);
  }

  /** Runs all seconds that are over by now. */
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
