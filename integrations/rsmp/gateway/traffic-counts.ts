/**
 * Aggregates traffic data for the statuses S0201 to S0208, per detector logic and in clock-aligned
 * intervals. Data is retained for one hour.
 */
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { TrafficCount, TrafficData } from '../exchange-list/controller.ts';
import { type DetectorLogic, findDetectorLogic } from './detectors.ts';

/** Length of the time buckets in which counts are stored. */
const BUCKET_MS = 5_000;
const RETENTION_MS = 3_600_000;
const MINUTE_MS = 60_000;
/**
 * A vehicle within this distance of the stop line counts as occupying the lane's logical detector.
 */
const STOP_LINE_ZONE_M = 8;
const KMH_PER_MPS = 3.6;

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
  /** Traffic totals, keyed by the start time of their time bucket and then by detector number. */
  readonly #buckets = new Map<number, Map<number, Sums>>();
  readonly #sinceMs: number;
  /**
   * Maps each vehicle in the previous sensor readings to the number of its RSMP detector logic
   * (logical detector).
   */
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

  /** Records the readings of one sensor frame. */
  record(readings: readonly Reading[], stepS: number, nowMs: number): void {
    const occupied = new Set<number>();
    const present = new Map<string, number>();
    const bucket = this.#bucketAt(nowMs);
    for (const { number } of this.#logics) getOrCreateSums(bucket, number).measuredS += stepS;
    for (const reading of readings) {
      const number = findDetectorLogic(this.#logics, reading)?.number;
      if (number === undefined) continue;
      const sums = getOrCreateSums(bucket, number);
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
      if (!present.has(vehicle)) getOrCreateSums(bucket, number).vehicles += 1;
    }
    for (const number of occupied) getOrCreateSums(bucket, number).occupiedS += stepS;
    this.#present = present;
    this.#occupied = occupied;
  }

  /**
   * Returns the traffic counts of the last complete interval. If no interval is given, returns the
   * counts since the start of the current minute.
   */
  count(nowMs: number, intervalMs?: number): TrafficCount {
    const endMs = intervalMs === undefined ? nowMs : Math.floor(nowMs / intervalMs) * intervalMs;
    const requestedStartMs = endMs - (intervalMs ?? nowMs % MINUTE_MS);
    const startMs = Math.max(requestedStartMs, Math.min(this.#sinceMs, endMs));
    const total = new Map<number, Sums>();
    for (const [bucketMs, byNumber] of this.#buckets) {
      if (bucketMs < Math.floor(startMs / BUCKET_MS) * BUCKET_MS || bucketMs >= endMs) continue;
      for (const [number, sums] of byNumber) add(getOrCreateSums(total, number), sums);
    }
    const byDetector = new Map([...total].map(([number, sums]) => [number, toTrafficData(sums)]));
    return { startMs, byDetector };
  }

  #bucketAt(nowMs: number): Map<number, Sums> {
    const bucketMs = Math.floor(nowMs / BUCKET_MS) * BUCKET_MS;
    const existing = this.#buckets.get(bucketMs);
    if (existing) return existing;
    for (const oldMs of this.#buckets.keys()) {
      if (oldMs < bucketMs - RETENTION_MS || oldMs > bucketMs) this.#buckets.delete(oldMs);
    }
    const bucket = new Map<number, Sums>();
    this.#buckets.set(bucketMs, bucket);
    return bucket;
  }
}

const isOccupied = (reading: Reading): boolean => {
  switch (reading.kind) {
    case 'vehicle':
      return reading.place === 'approach' && reading.distanceM <= STOP_LINE_ZONE_M;
    case 'lane':
      return reading.queue > 0;
    case 'loop':
      return reading.place === 'stopLine' && reading.occupancy > 0;
  }
};

const getOrCreateSums = (bucket: Map<number, Sums>, number: number): Sums => {
  const existing = bucket.get(number);
  if (existing) return existing;
  const created = { vehicles: 0, occupiedS: 0, measuredS: 0, speedMps: 0, speeds: 0 };
  bucket.set(number, created);
  return created;
};

const add = (total: Sums, bucket: Sums): void => {
  for (const key of Object.keys(total) as (keyof Sums)[]) total[key] += bucket[key];
};

const toTrafficData = ({
  vehicles,
  occupiedS,
  measuredS,
  speedMps,
  speeds,
}: Sums): TrafficData => ({
  vehicles,
  ...(speeds > 0 && { speedKmh: (speedMps / speeds) * KMH_PER_MPS }),
  ...(measuredS > 0 && { occupancy: Math.min(100, (100 * occupiedS) / measuredS) }),
});
