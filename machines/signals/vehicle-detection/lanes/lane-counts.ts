/**
 * Tracks the vehicles on each lane for sensors that count vehicles without identifying them. These
 * are induction loops (`loop-counts.ts`) and cameras, which report the total and queued vehicles in
 * each detection zone. Counts are converted into individual vehicles, so the planner receives the
 * same input from every sensor type. Pure helper functions for `traffic-estimate.ts`.
 */

import type {
  LaneReading,
  LoopReading,
  SensorFrame,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import {
  LONG_ZONE_M,
  NO_DEPARTURE_S,
  QUEUE_M,
  UNSEEN_STEPS,
} from '../../intersection-model/tuning.ts';
import {
  type AreaCounts,
  advanceVehicles,
  createTrack,
  distribute,
  finishStep,
  groupByLane,
  type LaneContext,
  type LaneStep,
  type LaneTrack,
  shareOf,
  type TrackedVehicle,
} from './lane-track.ts';
import { trackByLoops } from './loop-counts.ts';

/** Returns the tracking state of all lanes after one sensor update. */
export const trackLanes = (
  before: readonly LaneTrack[],
  { readings, stepS }: SensorFrame,
  surroundings: LaneContext,
): LaneTrack[] => {
  const loops = readings.filter((reading) => reading.kind === 'loop');
  const areas = readings.filter((reading) => reading.kind === 'lane');
  const byLane = groupByLane([...loops, ...areas]);
  const previousTracks = new Map(before.map((track) => [track.lane, track]));
  const steps = [...byLane.keys()].sort().map((lane): LaneStep => {
    const groups = [...(findNearestReading(byLane.get(lane) ?? [])?.groups ?? [])];
    const previous = previousTracks.get(lane) ?? createTrack(lane, groups);
    return { lane, groups, previous, stepS, ...surroundings };
  });
  if (areas.length === 0) return trackByLoops(steps, loops);
  // An intersection may have cameras on some lanes and loops on others.
  const hasArea = ({ lane }: LaneStep) => areas.some((area) => area.lanes.includes(lane));
  const loopSteps = steps.filter((step) => !hasArea(step));
  return [...trackByAreas(steps.filter(hasArea), areas), ...trackByLoops(loopSteps, loops)].sort(
    (a, b) => (a.lane < b.lane ? -1 : 1),
  );
};

/**
 * Returns the reading from the sensor nearest to the stop line. That sensor is the most reliable
 * source for the lane's signal groups.
 */
const findNearestReading = (laneReadings: readonly (LoopReading | LaneReading)[]) => {
  const distance = (reading: LoopReading | LaneReading) =>
    reading.kind === 'loop' ? reading.distanceM : reading.nearM;
  return laneReadings.reduce<LoopReading | LaneReading | undefined>(
    (best, reading) => (best === undefined || distance(reading) < distance(best) ? reading : best),
    undefined,
  );
};

const trackByAreas = (steps: readonly LaneStep[], areas: readonly LaneReading[]): LaneTrack[] => {
  const sharedVehicles = new Map<string, TrackedVehicle[]>();
  for (const area of areas.filter(({ lanes }) => lanes.length > 1)) {
    const sharing = steps.filter(({ lane }) => area.lanes.includes(lane));
    const { to } = distribute(sharing.map(shareOf), area.vehicles);
    const metres = positionsIn(area);
    to.forEach((lane, k) => {
      const speedMps = steps.find((step) => step.lane === lane)?.speedOf(lane) ?? 1;
      const car = { etaS: (metres[k] ?? 0) / speedMps, waitedS: 0 };
      sharedVehicles.getOrInsert(lane, []).push(car);
    });
  }
  return steps.map((step) => {
    const laneReadings = areas.filter(({ lanes }) => lanes.includes(step.lane));
    return trackAreaLane(step, laneReadings, sharedVehicles.get(step.lane) ?? []);
  });
};

/**
 * Tracks one lane from its detection zones. `sharedVehicles` is this lane's share of the vehicles
 * in zones that feed several lanes.
 */
const trackAreaLane = (
  step: LaneStep,
  areas: readonly LaneReading[],
  sharedVehicles: readonly TrackedVehicle[],
): LaneTrack => {
  const { previous, stepS, speedOf, lane } = step;
  const laneReadings = areas
    .filter(({ lanes }) => lanes.length === 1)
    .sort((a, b) => a.nearM - b.nearM);
  const counts = countsOf(laneReadings);
  const isLong = laneReadings.length < 2 || (laneReadings[0]?.farM ?? 0) >= LONG_ZONE_M;
  const count = isLong
    ? counts.all
    : Math.max(counts.all, ...previous.counts.map(({ all }) => all));
  const advanced = advanceVehicles(previous.cars, stepS);
  const decrease = isLong ? (previous.counts[0]?.near ?? 0) - counts.near : advanced.length - count;
  const departures = previous.redS >= stepS ? 0 : Math.min(advanced.length, Math.max(0, decrease));
  // If the count drops by more than the number of departures, a vehicle has changed lanes or is
  // between two detection zones. Remove vehicles from the back of the list, and keep the one at the
  // front.
  const cars = advanced.slice(departures, departures + count);
  const added = count - cars.length;
  const farM = laneReadings.at(-1)?.farM ?? 0;
  for (let k = 0; k < added; k += 1) cars.push({ etaS: farM / speedOf(lane), waitedS: 0 });
  const isAtRest = departures === 0 && previous.noDepartureS + stepS >= NO_DEPARTURE_S;
  const first = laneReadings.find(({ vehicles }) => vehicles > 0);
  return finishStep(step, {
    cars: alignWithAreas(cars, laneReadings, { speedMps: speedOf(lane), stepS }),
    sharedVehicles,
    counts: [counts, ...previous.counts].slice(0, UNSEEN_STEPS),
    isStopped: isAtRest && first !== undefined && first.queue > 0,
    departures,
    arrived:
      laneReadings.length < 2 ? added : Math.max(0, counts.far - (previous.counts[0]?.far ?? 0)),
  });
};

const countsOf = (laneReadings: readonly LaneReading[]): AreaCounts => ({
  near: laneReadings[0]?.vehicles ?? 0,
  far: laneReadings.at(-1)?.vehicles ?? 0,
  all: laneReadings.reduce((sum, { vehicles }) => sum + vehicles, 0),
});

/**
 * Adjusts each vehicle's estimated arrival time at the stop line, so that the time is consistent
 * with the detection zone in which the vehicle was counted.
 */
const alignWithAreas = (
  cars: readonly TrackedVehicle[],
  laneReadings: readonly LaneReading[],
  { speedMps, stepS }: { speedMps: number; stepS: number },
): TrackedVehicle[] => {
  const slots = laneReadings.flatMap(({ vehicles, queue, nearM, farM }) =>
    Array.from({ length: vehicles }, (_, k) => ({ isStopped: k < queue, nearM, farM })),
  );
  return cars.map(({ etaS, waitedS }, k) => {
    const { isStopped, nearM, farM } = slots[k] ?? {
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
