/**
 * Traffic at one instant, as the journal reports it. Vehicles are drawn between their last two
 * reported positions, a second late, so that none is shown where it has not been.
 *
 * Not taken: speeds in the journal, by which vehicles would be drawn beyond the end of a queue and
 * back.
 */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { RoadTold, TrafficTold } from '../../protocol/journal/traffic-lines.ts';
import { VEHICLE_NUMBERS } from '../../protocol/journal/traffic-lines.ts';

/** The vehicles at an instant: three numbers for each (`VEHICLE_NUMBERS`). */
export interface Sample {
  readonly t: number;
  readonly vehicles: readonly number[];
}

/** Traffic, where the journal reports any. */
export interface TrafficView {
  readonly roads: readonly RoadTold[];
  readonly ordinaryPerHour: number;
  /** The last two reports. Vehicles are drawn between them. */
  readonly samples: readonly [Sample, Sample] | undefined;
  /** For each vehicle at the beginning of its road, the lane that it came from. */
  readonly cameFrom: Readonly<Record<number, number>>;
  readonly figures: Omit<TrafficTold, 'vehicles'> | undefined;
}

/** The beginning of a road, as a part of its length. */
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

/** Id, lane and decimetres of the vehicle at this position of the list. */
const vehicleIn = ({ vehicles }: Sample, k: number): readonly [number, number, number] => [
  vehicles[k] as number,
  vehicles[k + 1] as number,
  vehicles[k + 2] as number,
];

/** Where each vehicle's numbers begin in the list. */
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

/** Where the beginning of each lane ends. In decimetres. */
const beginningsOf = (roads: TrafficView['roads']): number[] => {
  const found: number[] = [];
  for (const { lanes, lengthM } of roads) {
    for (const lane of lanes) found[lane] = lengthM * 10 * BEGINNING;
  }
  return found;
};

/** A vehicle, as it is drawn. */
export interface Driver {
  readonly lane: number;
  /** The lane that it came from, while it is at the beginning of its road. */
  readonly from: number | undefined;
  readonly m: number;
  readonly stands: boolean;
}

/** Where all vehicles are at an instant: between their last two reported positions. */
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
      // A new vehicle has no position before.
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
