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

import { roundToHundredths } from '../../protocol/arithmetic.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Sensing, SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { RoadsRecord, TrafficRecord } from '../../protocol/district/journal/traffic-lines.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { TrafficStatistics } from './delays.ts';
import type { RandomStreams } from './demand-generator.ts';
import { prefillStreets } from './prefill.ts';
import { QueueModel } from './queue-model.ts';
import { QueueSensors } from './queue-sensors.ts';
import type { RoadNetwork } from './road-network.ts';
import { STEP_MS } from './vehicle.ts';

export interface DistrictTrafficOptions {
  readonly district: District;
  readonly random: RandomStreams;
  /** Start time of the traffic, on the clock passed to `advanceTo`. */
  readonly startMs: number;
  /** Warm-up period before `startMs`, during which vehicles arrive and queue at red signals. */
  readonly warmUpS?: number;
  /** If true, traffic starts on all streets, and not only on those that enter the district. */
  readonly isPrefilled?: boolean;
  /**
   * Number of vehicles per hour that enter the district. Defaults to the estimated baseline demand.
   */
  readonly perHour?: number | undefined;
  readonly sensing: Sensing;
  readonly onJournalLine: (line: TrafficLine) => void;
  /** Called once per simulated second with the sensor readings of each intersection. */
  readonly onSensorFrame: (intersection: string, frame: SensorFrame) => void;
}

/** A traffic journal line without its timestamp and node name. */
export type TrafficLine = ({ kind: 'roads' } & RoadsRecord) | ({ kind: 'traffic' } & TrafficRecord);

/** Completes a traffic journal line with the timestamp `t` and the node name. */
export const stampTrafficLine = (line: TrafficLine, t: number): JournalLine => ({
  t,
  node: 'traffic',
  ...line,
});

/**
 * The interval at which vehicle positions are written to the journal grows with the traffic: by one
 * second for each multiple of this number of vehicles.
 */
export const VEHICLES_PER_INTERVAL_STEP = 1000;
/**
 * The longest gap between two calls to `advanceTo` for which traffic is still simulated. Longer
 * gaps, for example after a system suspend, are skipped.
 */
const GAP_MAX_MS = 10_000;

export class DistrictTraffic {
  readonly #model: QueueModel;
  readonly #sensors: QueueSensors;
  readonly #options: DistrictTrafficOptions;
  #startMs: number;
  #steps = 0;

  constructor(options: DistrictTrafficOptions) {
    const { district, random, startMs, warmUpS = 0, perHour, sensing } = options;
    this.#options = options;
    const { intersections, links, plans } = district;
    this.#model = new QueueModel({ intersections, links, plans, random, perHour, startMs: 0 });
    if (options.isPrefilled) prefillStreets(this.#model, district);
    while (this.#model.nowMs < warmUpS * 1000) this.#model.step();
    this.#startMs = startMs - this.#model.nowMs;
    this.#sensors = new QueueSensors(this.#model, sensing);
  }

  /** Emits the journal line that describes the roads. It must precede all other traffic lines. */
  emitRoads(): void {
    const roads = describeRoads(this.#model.roads);
    const { ordinaryPerHour } = this.#model;
    this.#options.onJournalLine({ kind: 'roads', ordinaryPerHour, roads });
  }

  get statistics(): TrafficStatistics {
    return this.#model.statistics();
  }

  /** The current demand, in vehicles per hour. */
  get perHour(): number {
    return this.#model.perHour;
  }

  setDemand(perHour: number): void {
    this.#model.setDemand(perHour);
  }

  /** Sets the lamp states of an intersection from `nowMs` onwards. */
  setLamps(intersection: string, lamps: Lamps, nowMs: number): void {
    this.#model.setLamps(intersection, lamps, nowMs - this.#startMs);
  }

  /** Runs all one-second steps that have elapsed by `nowMs`. */
  advanceTo(nowMs: number): void {
    const behindMs = nowMs - this.#startMs - this.#model.nowMs;
    if (behindMs > GAP_MAX_MS) this.#startMs += behindMs - STEP_MS;
    while (this.#model.nowMs + STEP_MS <= nowMs - this.#startMs) this.#step();
  }

  #step(): void {
    this.#steps += 1;
    const crossings = this.#model.step();
    for (const [intersection, frame] of this.#sensors.read(crossings)) {
      this.#options.onSensorFrame(intersection, frame);
    }
    const { delayS, meanDelayS: _, ...statistics } = this.statistics;
    const intervalSteps = 1 + Math.floor(statistics.inside / VEHICLES_PER_INTERVAL_STEP);
    this.#options.onJournalLine({
      kind: 'traffic',
      perHour: this.perHour,
      ...statistics,
      ...(delayS !== undefined && { delayS: roundToHundredths(delayS) }),
      ...(this.#steps % intervalSteps === 0 && { vehicles: this.#encodePositions() }),
    });
  }

  #encodePositions(): number[] {
    const numbers: number[] = [];
    for (const { id, lane, m } of this.#model.vehicles()) {
      numbers.push(id, lane.index, Math.round(m * 10));
    }
    return numbers;
  }
}

/** Returns the roads as the journal describes them. */
export const describeRoads = ({ all }: RoadNetwork): RoadsRecord['roads'] =>
  all.map(({ from, to, towards, lengthM, lanes }) => ({
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...(towards && {
      towards: [roundToHundredths(towards.x), roundToHundredths(towards.y)] as [number, number],
    }),
    lengthM,
    lanes: lanes.map(({ index }) => index),
  }));
