/**
 * Aggregates traffic data for the statuses S0201 to S0208, per detector logic. The counters only
 * increase, and a copy of them is retained at every full second and minute of the site's clock. The
 * data of an interval is the difference of two copies, so consecutive intervals count each vehicle
 * once, and a new subscription resets nothing (SXL, "Traffic data").
 */
import type {
  Reading,
  SensorFrame,
  VehicleReading,
} from '../../../protocol/cabinet/sensor-readings.ts';
import {
  COUNT_RESOLUTIONS,
  type CountInterval,
  type TrafficCount,
  type TrafficData,
} from '../exchange-list/controller.ts';
import { type DetectorLogic, findDetectorLogic } from './detectors.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
/** Copies are retained this much longer than the longest interval, for updates that are late. */
const RETENTION_MARGIN_MS = 2 * MINUTE_MS;
/** A larger step of the clock, in either direction, discards the copies. */
const CLOCK_STEP_MS = 10_000;
/** The sensors count as silent after this time without a frame. */
const SILENT_AFTER_MS = 5_000;
/** A vehicle within this distance of the stop line occupies the lane's detector logic. */
const STOP_LINE_ZONE_M = 8;
/** Number of counted vehicles that are remembered, so that none is counted again if it reappears. */
const COUNTED_MAX = 1_000;
const KMH_PER_MPS = 3.6;

interface Sums {
  vehicles: number;
  occupiedS: number;
  /** Sum of the speed samples in m/s, and the number of samples. */
  speedMps: number;
  speeds: number;
}
const ZERO: Readonly<Sums> = { vehicles: 0, occupiedS: 0, speedMps: 0, speeds: 0 };

/** The counters since the gateway started. Totals are replaced, never modified. */
interface Totals {
  readonly byDetector: ReadonlyMap<number, Readonly<Sums>>;
  readonly measuredS: number;
  /** The time for which the sensors could count vehicles. Lane readings cannot. */
  readonly countedS: number;
  /** Number of full seconds at which the sensors were silent. */
  readonly silences: number;
}

interface Copy {
  readonly totals: Totals;
  readonly isSilent: boolean;
}

export class TrafficCounts {
  readonly #logics: readonly DetectorLogic[];
  /** For each resolution, the copies by their time, oldest first. */
  readonly #histories = COUNT_RESOLUTIONS.map((one) => ({
    ...one,
    copies: new Map<number, Copy>(),
  }));
  #totals: Totals = { byDetector: new Map(), measuredS: 0, countedS: 0, silences: 0 };
  /** The start of the continuous period that the copies cover. */
  #first: Copy & { readonly atMs: number };
  #copiedMs: number;
  #lastFrameMs = Number.NEGATIVE_INFINITY;
  /** The vehicles of the previous frame that were about to cross the stop line. */
  #approaching = new Map<string, { readonly number: number; readonly isNear: boolean }>();
  readonly #counted = new Set<string>();
  #occupied: ReadonlySet<number> = new Set();

  constructor(logics: readonly DetectorLogic[], nowMs: number) {
    this.#logics = logics;
    this.#first = { atMs: nowMs, totals: this.#totals, isSilent: false };
    this.#copiedMs = nowMs;
  }

  /** Returns the numbers of the occupied detector logics, or undefined if the sensors are silent. */
  occupiedAt(nowMs: number): ReadonlySet<number> | undefined {
    return this.#isSilentAt(nowMs) ? undefined : this.#occupied;
  }

  record({ readings, stepS, sensing }: SensorFrame, nowMs: number): void {
    this.advance(nowMs);
    this.#lastFrameMs = nowMs;
    const { byDetector, measuredS, countedS } = this.#totals;
    const sums = new Map(
      this.#logics.map(({ number }) => [number, { ...(byDetector.get(number) ?? ZERO) }]),
    );
    const add = (number: number, key: keyof Sums, amount: number) => {
      const own = sums.get(number);
      if (own) own[key] += amount;
    };
    const occupancies = new Map<number, number>();
    const approaching = new Map<string, { number: number; isNear: boolean }>();
    const inside = new Set<string>();
    for (const reading of readings) {
      if (reading.kind === 'vehicle' && reading.place === 'inside') inside.add(reading.vehicle);
      const number = findDetectorLogic(this.#logics, reading)?.number;
      if (number === undefined) continue;
      if (reading.kind === 'vehicle' && reading.place === 'approach') {
        approaching.set(reading.vehicle, { number, isNear: isNearStopLine(reading, stepS) });
        add(number, 'speedMps', reading.speedMps);
        add(number, 'speeds', 1);
      }
      if (reading.kind === 'loop' && reading.place === 'stopLine')
        add(number, 'vehicles', reading.passed);
      const occupancy = occupancyOf(reading);
      if (occupancy > (occupancies.get(number) ?? 0)) occupancies.set(number, occupancy);
    }
    // A vehicle that disappears far from the stop line has left the road or was missed.
    for (const [vehicle, { number, isNear }] of this.#approaching) {
      const hasCrossed = !approaching.has(vehicle) && (isNear || inside.has(vehicle));
      if (hasCrossed && this.#countOnce(vehicle)) add(number, 'vehicles', 1);
    }
    // An id that appears far from the stop line again belongs to a new trip.
    for (const [vehicle, { isNear }] of approaching) if (!isNear) this.#counted.delete(vehicle);
    for (const [number, occupancy] of occupancies) add(number, 'occupiedS', occupancy * stepS);
    this.#approaching = approaching;
    this.#occupied = new Set(occupancies.keys());
    this.#totals = {
      ...this.#totals,
      byDetector: sums,
      measuredS: measuredS + stepS,
      countedS: countedS + (sensing === 'lanes' ? 0 : stepS),
    };
  }

  /** Copies the counters for each full second up to `nowMs`. Call this at least once a second. */
  advance(nowMs: number): void {
    if (Math.abs(nowMs - this.#copiedMs) > CLOCK_STEP_MS) {
      for (const { copies } of this.#histories) copies.clear();
      this.#first = { atMs: nowMs, totals: this.#totals, isSilent: false };
      this.#lastFrameMs = Number.NEGATIVE_INFINITY;
      this.#copiedMs = nowMs;
    }
    const nextMs = (Math.floor(this.#copiedMs / SECOND_MS) + 1) * SECOND_MS;
    for (let atMs = nextMs; atMs <= nowMs; atMs += SECOND_MS) this.#copy(atMs);
  }

  /**
   * Returns the traffic data of an interval, or undefined if the interval started before the
   * counting did. Without an interval, returns the data since the start of the current minute. If
   * the sensors were silent for a part of the time, no detector has data.
   */
  count(nowMs: number, interval?: CountInterval): TrafficCount | undefined {
    this.advance(nowMs);
    const startMs = interval?.startMs ?? Math.max(this.#first.atMs, nowMs - (nowMs % MINUTE_MS));
    const start = this.#copyAt(startMs);
    const end = interval ? this.#copyAt(interval.endMs)?.totals : this.#totals;
    if (!start || !end) return undefined;
    if (start.isSilent || end.silences > start.totals.silences)
      return { startMs, byDetector: new Map() };
    const entries = [...end.byDetector.keys()].map(
      (number) => [number, subtract(end, start.totals, number)] as const,
    );
    return { startMs, byDetector: new Map(entries) };
  }

  #copy(atMs: number): void {
    const isSilent = this.#isSilentAt(atMs);
    if (isSilent) this.#totals = { ...this.#totals, silences: this.#totals.silences + 1 };
    for (const { stepMs, longestMs, copies } of this.#histories) {
      if (atMs % stepMs !== 0) continue;
      copies.set(atMs, { totals: this.#totals, isSilent });
      copies.delete(atMs - longestMs - RETENTION_MARGIN_MS);
    }
    this.#copiedMs = atMs;
  }

  #copyAt(atMs: number): Copy | undefined {
    if (atMs === this.#first.atMs) return this.#first;
    return this.#histories.find(({ copies }) => copies.has(atMs))?.copies.get(atMs);
  }

  #isSilentAt(atMs: number): boolean {
    return atMs - this.#lastFrameMs > SILENT_AFTER_MS;
  }

  /** Returns false if the vehicle has been counted before. */
  #countOnce(vehicle: string): boolean {
    if (this.#counted.has(vehicle)) return false;
    this.#counted.add(vehicle);
    const [oldest = ''] = this.#counted;
    if (this.#counted.size > COUNTED_MAX) this.#counted.delete(oldest);
    return true;
  }
}

/** True if the vehicle can pass the stop line within two sampling intervals. */
const isNearStopLine = ({ distanceM, speedMps }: VehicleReading, stepS: number): boolean =>
  distanceM <= STOP_LINE_ZONE_M + 2 * speedMps * stepS;

/** Returns the fraction of the sampling interval during which the stop line was occupied. */
const occupancyOf = (reading: Reading): number => {
  switch (reading.kind) {
    case 'vehicle':
      return reading.place === 'approach' && reading.distanceM <= STOP_LINE_ZONE_M ? 1 : 0;
    case 'lane':
      return reading.queue > 0 ? 1 : 0;
    case 'loop':
      return reading.place === 'stopLine' ? reading.occupancy : 0;
  }
};

const subtract = (end: Totals, start: Totals, number: number): TrafficData => {
  const difference = (key: keyof Sums) =>
    (end.byDetector.get(number) ?? ZERO)[key] - (start.byDetector.get(number) ?? ZERO)[key];
  const measuredS = end.measuredS - start.measuredS;
  const speeds = difference('speeds');
  const isCounted = measuredS > 0 ? end.countedS > start.countedS : end.countedS > 0;
  return {
    ...(isCounted && { vehicles: difference('vehicles') }),
    ...(speeds > 0 && { speedKmh: (difference('speedMps') / speeds) * KMH_PER_MPS }),
    ...(measuredS > 0 && { occupancy: Math.min(100, (100 * difference('occupiedS')) / measuredS) }),
  };
};
