/**
 * Tracks the vehicles on each lane for sensors that count vehicles without identifying them. These
 * are induction loops (`loop-counts.ts`) and cameras, which report the total and queued vehicles in
 * each detection zone. Counts are converted into individual vehicles, so the planner receives the
 * same input from every sensor type. Pure helper functions for `traffic-estimate.ts`.
 */
import type { LaneReading, LoopReading, Read } from '../../protocol/cabinet/sensor-readings.ts';
import {
  type AreaCounts,
  distribute,
  driveFreely,
  finishStep,
  type LaneStep,
  type LaneTrack,
  NO_DEPARTURE_S,
  newTrack,
  QUEUE_M,
  type Surroundings,
  shareOf,
  type TrackedVehicle,
} from './lane-track.ts';
import { trackByLoops } from './loop-counts.ts';

/** Returns the tracks of all lanes after one step. */
export const trackLanes = (
  before: readonly LaneTrack[],
  { readings, stepS }: Read,
  surroundings: Surroundings,
): LaneTrack[] => {
  const loops = readings.filter((one) => one.kind === 'loop');
  const areas = readings.filter((one) => one.kind === 'lane');
  const lanes = [...new Set([...loops, ...areas].flatMap((one) => one.lanes))].sort();
  const known = new Map(before.map((track) => [track.lane, track]));
  const steps = lanes.map((lane): LaneStep => {
    const own = [...loops, ...areas].filter((one) => one.lanes.includes(lane));
    const groups = [...(nearest(own)?.groups ?? [])];
    const previous = known.get(lane) ?? newTrack(lane, groups);
    return { lane, groups, previous, stepS, ...surroundings };
  });
  return areas.length > 0 ? trackByAreas(steps, areas) : trackByLoops(steps, loops);
};

/**
 * Returns the reading nearest to the stop line, which best identifies the signal groups of the
 * lane.
 */
const nearest = (own: readonly (LoopReading | LaneReading)[]) => {
  const distance = (one: LoopReading | LaneReading) =>
    one.kind === 'loop' ? one.distanceM : one.nearM;
  return own.reduce<LoopReading | LaneReading | undefined>(
    (best, one) => (best === undefined || distance(one) < distance(best) ? one : best),
    undefined,
  );
};

const trackByAreas = (told: readonly LaneStep[], areas: readonly LaneReading[]): LaneTrack[] => {
  const sharedVehicles = new Map<string, TrackedVehicle[]>();
  for (const area of areas.filter(({ lanes }) => lanes.length > 1)) {
    const sharing = told.filter(({ lane }) => area.lanes.includes(lane));
    const { to } = distribute(sharing.map(shareOf), area.vehicles);
    const metres = positionsIn(area);
    to.forEach((lane, k) => {
      const speedMps = told.find((one) => one.lane === lane)?.speedOf(lane) ?? 1;
      const car = { etaS: (metres[k] ?? 0) / speedMps, waitedS: 0 };
      sharedVehicles.set(lane, [...(sharedVehicles.get(lane) ?? []), car]);
    });
  }
  return told.map((one) => {
    const own = areas.filter(({ lanes }) => lanes.includes(one.lane));
    return trackAreaLane(one, own, sharedVehicles.get(one.lane) ?? []);
  });
};

/**
 * A vehicle that is this many seconds past its free-flow arrival time has either been delayed or
 * departed.
 */
const LATE_S = 2;

/**
 * In a detection zone at least this long, a departure rarely coincides with an arrival in the same
 * step. In metres.
 */
const LONG_M = 30;
/**
 * Maximum number of steps for which a vehicle between two detection zones is counted in neither.
 */
const UNSEEN_STEPS = 2;

/**
 * Tracks one lane from its detection zones. `sharedVehicles` is this lane's share of the vehicles
 * in zones that feed several lanes.
 */
const trackAreaLane = (
  told: LaneStep,
  areas: readonly LaneReading[],
  sharedVehicles: readonly TrackedVehicle[],
): LaneTrack => {
  const { previous, stepS, speedOf, lane } = told;
  const own = areas.filter(({ lanes }) => lanes.length === 1).sort((a, b) => a.nearM - b.nearM);
  const now = countsOf(own);
  const isLong = own.length < 2 || (own[0]?.farM ?? 0) >= LONG_M;
  const count = isLong ? now.all : Math.max(now.all, ...previous.counts.map(({ all }) => all));
  const driven = driveFreely(previous.cars, stepS);
  const fewer = isLong ? (previous.counts[0]?.near ?? 0) - now.near : driven.length - count;
  const seen = Math.min(driven.length, Math.max(0, fewer));
  const left =
    previous.redS >= stepS ? 0 : Math.max(seen, hasUnseenDeparture(told, driven, own) ? 1 : 0);
  // Any other missing vehicle has changed lanes or is between two detection zones, so the first
  // vehicle is kept.
  const cars = driven.slice(left, left + count);
  const more = count - cars.length;
  const farM = own.at(-1)?.farM ?? 0;
  for (let k = 0; k < more; k += 1) cars.push({ etaS: farM / speedOf(lane), waitedS: 0 });
  const isCalm = left === 0 && previous.noDepartureS + stepS >= NO_DEPARTURE_S;
  const first = own.find(({ vehicles }) => vehicles > 0);
  return finishStep(told, {
    cars: placeInAreas(cars, own, { speedMps: speedOf(lane), stepS }),
    sharedVehicles,
    counts: [now, ...previous.counts].slice(0, UNSEEN_STEPS),
    isStopped: isCalm && first !== undefined && first.queue > 0,
    left,
    arrived: own.length < 2 ? more : Math.max(0, now.far - (previous.counts[0]?.far ?? 0)),
  });
};

const countsOf = (own: readonly LaneReading[]): AreaCounts => ({
  near: own[0]?.vehicles ?? 0,
  far: own.at(-1)?.vehicles ?? 0,
  all: own.reduce((sum, { vehicles }) => sum + vehicles, 0),
});

/**
 * Detects a departure that the counts miss because another vehicle arrived in the same step. The
 * evidence is that the first vehicle should have departed by now and more vehicles are moving than
 * are expected to be approaching.
 */
const hasUnseenDeparture = (
  { previous, stepS }: LaneStep,
  cars: readonly TrackedVehicle[],
  own: readonly LaneReading[],
): boolean => {
  const [first] = cars;
  if (!first) return false;
  const queue = own.reduce((sum, one) => sum + one.queue, 0);
  const onTheWay = cars.filter(({ etaS }) => etaS > 0).length;
  const driving = Math.min(countsOf(own).all, cars.length) - queue;
  const isLate =
    first.waitedS > 0 ? previous.noDepartureS + stepS >= NO_DEPARTURE_S : first.etaS <= -LATE_S;
  return isLate && driving > onTheWay;
};

/** Adjusts each vehicle's arrival time to match the detection zone in which it is counted. */
const placeInAreas = (
  cars: readonly TrackedVehicle[],
  own: readonly LaneReading[],
  { speedMps, stepS }: { speedMps: number; stepS: number },
): TrackedVehicle[] => {
  const places = own.flatMap(({ vehicles, queue, nearM, farM }) =>
    Array.from({ length: vehicles }, (_, k) => ({ isStopped: k < queue, nearM, farM })),
  );
  return cars.map(({ etaS, waitedS }, k) => {
    const { isStopped, nearM, farM } = places[k] ?? {
      isStopped: false,
      nearM: 0,
      farM: Number.MAX_VALUE,
    };
    const [nearS, farS] = [nearM / speedMps, farM / speedMps];
    if (isStopped) return { etaS: nearM < QUEUE_M ? 0 : nearS, waitedS: waitedS + stepS };
    return { etaS: Math.min(nearM > 0 ? Math.max(etaS, nearS) : etaS, farS), waitedS };
  });
};

/**
 * Estimates the distance from the stop line of each vehicle in a detection zone. Queued vehicles
 * are at the front, and the others are evenly spaced.
 */
const positionsIn = ({ vehicles, queue, nearM, farM }: LaneReading): number[] =>
  Array.from({ length: vehicles }, (_, k) =>
    k < queue ? nearM : nearM + ((farM - nearM) * (k + 0.5)) / vehicles,
  );
