/**
 * Aggregates traffic data for the statuses S0201 to S0208, per detector logic and in clock-aligned
 * intervals. Data is retained for one hour.
 */
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Count, Traffic } from '../exchange-list/controller.ts';
import { type DetectorLogic, logicOf } from './detectors.ts';

/** Length of the time buckets in which counts are stored. */
const PART_MS = 5_000;
const KEPT_MS = 3_600_000;
const MINUTE_MS = 60_000;
/** Maximum distance from the stop line at which a vehicle occupies the detector logic. */
const AT_LINE_M = 8;
const KMH = 3.6;

interface Sums {
  vehicles: number;
  occupiedS: number;
  measuredS: number;
  /** Sum of the speed samples in m/s, and the number of samples. */
  speedMps: number;
  speeds: number;
}

export class TrafficCounts {
  readonly #logics: readonly DetectorLogic[];
  /** Sums keyed by bucket start time, then by detector logic number. */
  readonly #parts = new Map<number, Map<number, Sums>>();
  readonly #sinceMs: number;
  /** Maps each vehicle seen in the previous step to its detector logic number. */
  #present = new Map<string, number>();
  #occupied: ReadonlySet<number> = new Set();

  constructor(logics: readonly DetectorLogic[], nowMs: number) {
    this.#logics = logics;
    this.#sinceMs = nowMs;
  }

  /** Numbers of the detector logics that are currently occupied. */
  get occupied(): ReadonlySet<number> {
    return this.#occupied;
  }

  /** Records the sensor readings of one step. */
  read(readings: readonly Reading[], stepS: number, nowMs: number): void {
    const occupied = new Set<number>();
    const present = new Map<string, number>();
    const part = this.#partAt(nowMs);
    for (const { number } of this.#logics) sumsOf(part, number).measuredS += stepS;
    for (const reading of readings) {
      const number = logicOf(this.#logics, reading)?.number;
      if (number === undefined) continue;
      const sums = sumsOf(part, number);
      if (reading.kind === 'vehicle' && reading.place === 'approach') {
        present.set(reading.vehicle, number);
        sums.speedMps += reading.speedMps;
        sums.speeds += 1;
      }
      if (reading.kind === 'loop' && reading.place === 'stopLine') sums.vehicles += reading.passed;
      if (isOccupied(reading)) occupied.add(number);
    }
    // A vehicle that is no longer detected has crossed the stop line.
    for (const [vehicle, number] of this.#present) {
      if (!present.has(vehicle)) sumsOf(part, number).vehicles += 1;
    }
    for (const number of occupied) sumsOf(part, number).occupiedS += stepS;
    this.#present = present;
    this.#occupied = occupied;
  }

  /**
   * Returns the counts of the last complete interval or, if no interval is given, since the last
   * full minute.
   */
  count(nowMs: number, intervalMs?: number): Count {
    const endMs = intervalMs === undefined ? nowMs : Math.floor(nowMs / intervalMs) * intervalMs;
    const wishedMs = endMs - (intervalMs ?? nowMs % MINUTE_MS);
    const startMs = Math.max(wishedMs, Math.min(this.#sinceMs, endMs));
    const total = new Map<number, Sums>();
    for (const [partMs, byNumber] of this.#parts) {
      if (partMs < Math.floor(startMs / PART_MS) * PART_MS || partMs >= endMs) continue;
      for (const [number, sums] of byNumber) add(sumsOf(total, number), sums);
    }
    const byDetector = new Map([...total].map(([number, sums]) => [number, trafficOf(sums)]));
    return { startMs, byDetector };
  }

  #partAt(nowMs: number): Map<number, Sums> {
    const partMs = Math.floor(nowMs / PART_MS) * PART_MS;
    const known = this.#parts.get(partMs);
    if (known) return known;
    for (const oldMs of this.#parts.keys()) {
      if (oldMs < partMs - KEPT_MS || oldMs > partMs) this.#parts.delete(oldMs);
    }
    const part = new Map<number, Sums>();
    this.#parts.set(partMs, part);
    return part;
  }
}

const isOccupied = (reading: Reading): boolean => {
  switch (reading.kind) {
    case 'vehicle':
      return reading.place === 'approach' && reading.distanceM <= AT_LINE_M;
    case 'lane':
      return reading.queue > 0;
    case 'loop':
      return reading.place === 'stopLine' && reading.occupancy > 0;
  }
};

const sumsOf = (part: Map<number, Sums>, number: number): Sums => {
  const known = part.get(number);
  if (known) return known;
  const made = { vehicles: 0, occupiedS: 0, measuredS: 0, speedMps: 0, speeds: 0 };
  part.set(number, made);
  return made;
};

const add = (total: Sums, part: Sums): void => {
  for (const key of Object.keys(total) as (keyof Sums)[]) total[key] += part[key];
};

const trafficOf = ({ vehicles, occupiedS, measuredS, speedMps, speeds }: Sums): Traffic => ({
  vehicles,
  ...(speeds > 0 && { speedKmh: (speedMps / speeds) * KMH }),
  ...(measuredS > 0 && { occupancy: Math.min(100, (100 * occupiedS) / measuredS) }),
});
