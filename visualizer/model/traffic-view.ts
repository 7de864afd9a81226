/**
 * The traffic state at one point in time, as recorded in the journal. Vehicles are interpolated
 * between their last two reported positions. They are therefore drawn one second late, but never at
 * a position that they have not reached.
 * Rejected alternative: extrapolating from speeds in the journal. Vehicles would overshoot the end
 * of a queue and then jump back.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { RoadRecord, TrafficRecord } from '../../protocol/district/journal/traffic-lines.ts';
import { VALUES_PER_VEHICLE } from '../../protocol/district/journal/traffic-lines.ts';
import { memoise } from '../../protocol/memoise.ts';

/**
 * Vehicle positions at one point in time, as a flat array with three numbers per vehicle: id, lane
 * and position.
 */
export interface Sample {
  readonly t: number;
  readonly vehicles: readonly number[];
}

/** The traffic state. Available only if the journal contains traffic data. */
export interface TrafficView {
  readonly roads: readonly RoadRecord[];
  readonly ordinaryPerHour: number;
  /** When the traffic began. Journals that earlier releases saved may lack it. */
  readonly sinceMs?: number;
  /** The two most recent samples, between which vehicle positions are interpolated. */
  readonly samples: readonly [Sample, Sample] | undefined;
  /** Previous lane of each vehicle that is in the first third of its road, keyed by vehicle id. */
  readonly cameFrom: Readonly<Record<number, number>>;
  readonly figures: Omit<TrafficRecord, 'vehicles'> | undefined;
}

/**
 * Fraction of a road's length that counts as its entry section. While a vehicle is in this section,
 * the model stores the lane from which it came.
 */
export const ENTRY_SECTION_RATIO = 1 / 3;

/** The farthest that a new vehicle is assumed to have driven from the start of its road. */
const ENTRY_DISTANCE_M_MAX = 60;

type Line = Extract<JournalLine, { kind: 'roads' | 'traffic' }>;

export const applyTraffic = (
  before: TrafficView | undefined,
  line: Line,
): TrafficView | undefined => {
  if (line.kind === 'roads') {
    const { roads, ordinaryPerHour, t: sinceMs } = line;
    return {
      roads,
      ordinaryPerHour,
      sinceMs,
      samples: undefined,
      cameFrom: {},
      figures: undefined,
    };
  }
  if (!before) return undefined;
  const { t, vehicles, kind: _, node: __, ...figures } = line;
  if (!vehicles) return { ...before, figures };
  const current: Sample = { t, vehicles };
  const previous = before.samples?.[1] ?? { t, vehicles: [] };
  return {
    ...before,
    figures,
    samples: [previous, current],
    cameFrom: findPreviousLanes(before, previous, current),
  };
};

/**
 * Returns the id, lane and position (in decimetres) of the vehicle at index `k` in a flat array of
 * vehicle data.
 */
const readVehicle = ({ vehicles }: Sample, k: number): readonly [number, number, number] => [
  vehicles[k] as number,
  vehicles[k + 1] as number,
  vehicles[k + 2] as number,
];

/** The latest result of `indexVehicles`, which every frame between two samples needs again. */
let lastIndexed: { sample: Sample; offsets: ReadonlyMap<number, number> } | undefined;

/** Maps each vehicle id to the vehicle's offset in the sample's flat array. */
const indexVehicles = (sample: Sample): ReadonlyMap<number, number> => {
  if (lastIndexed?.sample === sample) return lastIndexed.offsets;
  const { vehicles } = sample;
  const offsets = new Map<number, number>();
  lastIndexed = { sample, offsets };
  for (let k = 0; k < vehicles.length; k += VALUES_PER_VEHICLE)
    offsets.set(vehicles[k] as number, k);
  return offsets;
};

const findPreviousLanes = (
  { roads, cameFrom: known }: TrafficView,
  previous: Sample,
  current: Sample,
) => {
  const roadByLane = indexRoads(roads);
  const previousOffsets = indexVehicles(previous);
  const found: Record<number, number> = {};
  for (let k = 0; k < current.vehicles.length; k += VALUES_PER_VEHICLE) {
    const [id, lane, dm] = readVehicle(current, k);
    if (dm > (roadByLane[lane]?.lengthM ?? 0) * 10 * ENTRY_SECTION_RATIO) continue;
    const offset = previousOffsets.get(id);
    const before = offset === undefined ? lane : (previous.vehicles[offset + 1] as number);
    const from = roadByLane[before] === roadByLane[lane] ? known[id] : before;
    if (from !== undefined) found[id] = from;
  }
  return found;
};

/** Returns the road of each lane, indexed by lane number. */
const indexRoads = memoise((roads: TrafficView['roads']): RoadRecord[] => {
  const found: RoadRecord[] = [];
  for (const road of roads) for (const lane of road.lanes) found[lane] = road;
  return found;
});

/** The interpolated position and state of a vehicle, for rendering. */
export interface VehiclePosition {
  readonly lane: number;
  /**
   * The lane from which the vehicle came. Set only while the vehicle is in the first third of its
   * current road.
   */
  readonly from: number | undefined;
  readonly m: number;
  readonly isStopped: boolean;
}

/** Returns the positions of all vehicles at `atMs`, interpolated between the last two samples. */
export const interpolateVehicles = (traffic: TrafficView, atMs: number): VehiclePosition[] => {
  if (!traffic.samples) return [];
  const [previous, current] = traffic.samples;
  const previousOffsets = indexVehicles(previous);
  const roadByLane = indexRoads(traffic.roads);
  const fraction = Math.min(
    1,
    Math.max(0, (atMs - current.t) / Math.max(1, current.t - previous.t)),
  );
  const positions: VehiclePosition[] = [];
  for (let k = 0; k < current.vehicles.length; k += VALUES_PER_VEHICLE) {
    const [id, lane, dm] = readVehicle(current, k);
    const offset = previousOffsets.get(id);
    const m = dm / 10;
    const from = traffic.cameFrom[id];
    if (offset === undefined) {
      // A new vehicle has no previous position, so interpolate from the start of its lane, unless
      // it has entered the road farther along.
      const startM = m > ENTRY_DISTANCE_M_MAX ? m : 0;
      positions.push({ lane, from, m: startM + (m - startM) * fraction, isStopped: false });
      continue;
    }
    const [, laneBefore, dmBefore] = readVehicle(previous, offset);
    const mBefore = dmBefore / 10;
    if (roadByLane[laneBefore] === roadByLane[lane]) {
      positions.push({
        lane,
        from,
        m: mBefore + (m - mBefore) * fraction,
        isStopped: m === mBefore,
      });
      continue;
    }
    const length = roadByLane[laneBefore]?.lengthM ?? 0;
    const along = mBefore + (length - mBefore + m) * fraction;
    if (along < length)
      positions.push({ lane: laneBefore, from: undefined, m: along, isStopped: false });
    else positions.push({ lane, from: laneBefore, m: along - length, isStopped: false });
  }
  return positions;
};
