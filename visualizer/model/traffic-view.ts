/**
 * The traffic state at one point in time, as recorded in the journal. Vehicles are interpolated
 * between their last two reported positions. They are therefore drawn one second late, but never at
 * a position that they have not reached.
 *
 * Rejected alternative: extrapolating from speeds in the journal. Vehicles would overshoot the end
 * of a queue and then jump back.
 */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { RoadTold, TrafficTold } from '../../protocol/journal/traffic-lines.ts';
import { VEHICLE_NUMBERS } from '../../protocol/journal/traffic-lines.ts';

/** Vehicle positions at one point in time, as a flat array with three numbers per vehicle. */
export interface Sample {
  readonly t: number;
  readonly vehicles: readonly number[];
}

/** The traffic state. Available only if the journal contains traffic data. */
export interface TrafficView {
  readonly roads: readonly RoadTold[];
  readonly ordinaryPerHour: number;
  /** The two most recent samples, between which vehicle positions are interpolated. */
  readonly samples: readonly [Sample, Sample] | undefined;
  /**
   * Previous lane of each vehicle that is in the entry section of its road, keyed by vehicle id.
   */
  readonly cameFrom: Readonly<Record<number, number>>;
  readonly figures: Omit<TrafficTold, 'vehicles'> | undefined;
}

/** Length of a road's entry section, as a fraction of the road's length. */
export const BEGINNING = 1 / 3;

type Line = Extract<JournalLine, { kind: 'roads' | 'traffic' }>;

export const applyTraffic = (
  before: TrafficView | undefined,
  line: Line,
): TrafficView | undefined => {
  if (line.kind === 'roads') {
    const { roads, ordinaryPerHour } = line;
    return { roads, ordinaryPerHour, samples: undefined, cameFrom: {}, figures: undefined };
  }
  if (!before) return undefined;
  const { t, vehicles, kind: _, node: __, ...figures } = line;
  if (!vehicles) return { ...before, figures };
  const now: Sample = { t, vehicles };
  const was = before.samples?.[1] ?? { t, vehicles: [] };
  return { ...before, figures, samples: [was, now], cameFrom: cameFrom(before, was, now) };
};

/** Returns the id, lane and position (in decimetres) of the vehicle at offset `k` of the sample. */
const vehicleIn = ({ vehicles }: Sample, k: number): readonly [number, number, number] => [
  vehicles[k] as number,
  vehicles[k + 1] as number,
  vehicles[k + 2] as number,
];

/** Maps each vehicle id to the vehicle's offset in the sample's flat array. */
const placesOf = ({ vehicles }: Sample): Map<number, number> => {
  const places = new Map<number, number>();
  for (let k = 0; k < vehicles.length; k += VEHICLE_NUMBERS) places.set(vehicles[k] as number, k);
  return places;
};

const cameFrom = ({ roads, cameFrom: known }: TrafficView, was: Sample, now: Sample) => {
  const beginnings = beginningsOf(roads);
  const former = placesOf(was);
  const found: Record<number, number> = {};
  for (let k = 0; k < now.vehicles.length; k += VEHICLE_NUMBERS) {
    const [id, lane, dm] = vehicleIn(now, k);
    if (dm > (beginnings[lane] ?? 0)) continue;
    const place = former.get(id);
    const before = place === undefined ? lane : (was.vehicles[place + 1] as number);
    const from = before === lane ? known[id] : before;
    if (from !== undefined) found[id] = from;
  }
  return found;
};

/** Returns the length of each lane's entry section, in decimetres. */
const beginningsOf = (roads: TrafficView['roads']): number[] => {
  const found: number[] = [];
  for (const { lanes, lengthM } of roads) {
    for (const lane of lanes) found[lane] = lengthM * 10 * BEGINNING;
  }
  return found;
};

/** The interpolated position and state of a vehicle, for rendering. */
export interface Driver {
  readonly lane: number;
  /**
   * The vehicle's previous lane. Set only while the vehicle is in the entry section of its road.
   */
  readonly from: number | undefined;
  readonly m: number;
  readonly stands: boolean;
}

/** Returns the positions of all vehicles at `atMs`, interpolated between the last two samples. */
export const driversAt = (traffic: TrafficView, atMs: number): Driver[] => {
  if (!traffic.samples) return [];
  const [was, now] = traffic.samples;
  const former = placesOf(was);
  const lengths: number[] = [];
  for (const { lanes, lengthM } of traffic.roads) for (const lane of lanes) lengths[lane] = lengthM;
  const part = Math.min(1, Math.max(0, (atMs - now.t) / Math.max(1, now.t - was.t)));
  const drivers: Driver[] = [];
  for (let k = 0; k < now.vehicles.length; k += VEHICLE_NUMBERS) {
    const [id, lane, dm] = vehicleIn(now, k);
    const place = former.get(id);
    const m = dm / 10;
    const from = traffic.cameFrom[id];
    if (place === undefined) {
      // A new vehicle has no previous position, so interpolate from the start of its lane.
      drivers.push({ lane, from, m: m * part, stands: false });
      continue;
    }
    const [, laneBefore, dmBefore] = vehicleIn(was, place);
    const mBefore = dmBefore / 10;
    if (laneBefore === lane) {
      drivers.push({ lane, from, m: mBefore + (m - mBefore) * part, stands: m === mBefore });
      continue;
    }
    const length = lengths[laneBefore] ?? 0;
    const along = mBefore + (length - mBefore + m) * part;
    if (along < length)
      drivers.push({ lane: laneBefore, from: undefined, m: along, stands: false });
    else drivers.push({ lane, from: laneBefore, m: along - length, stands: false });
  }
  return drivers;
};
