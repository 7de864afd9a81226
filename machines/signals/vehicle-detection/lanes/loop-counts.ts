/**
 * Tracks the vehicles on each lane from induction loop counts. An advance loop counts vehicles in,
 * and a stop-line loop counts them out. Pure helper functions for `lane-counts.ts`.
 *
 * An advance loop that feeds several lanes divides its vehicles among them (`shared-loops.ts`).
 * Vehicles also change lanes between the two loops, so one that departs from an unexpected lane is
 * removed from the end of the longest queue of its approach, and parallel queues even out. The count
 * ends at the advance loop, and `queue-balance.ts` estimates the vehicles beyond it.
 *
 * Rejected alternatives: moving each vehicle that never arrives to a lane that stands, which adds the
 * double counts of lane changes to the turn lanes; and assuming more vehicles behind a queue that has
 * outlasted a green, which makes the estimate of turn lanes unbiased but does not lower the delay.
 */
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import {
  COUNT_DECAY_S,
  COUNTED_QUEUE_MIN,
  COVERED_OCCUPANCY,
  HIDDEN_QUEUE,
  LANE_IMBALANCE_MAX,
  LOOP_EMPTY_S,
  LOOP_FULL_S,
  VEHICLE_SPACE_M,
} from '../../intersection-model/tuning.ts';
import {
  advanceVehicles,
  CARS_MAX,
  distribute,
  finishStep,
  groupByLane,
  type LaneStep,
  type LaneTrack,
  type TrackedVehicle,
  trackClearance,
} from './lane-track.ts';
import { divideAdvanceLoop } from './shared-loops.ts';

/**
 * Returns the tracking state of all lanes after one sensor update, in the same order as `steps`.
 */
export const trackByLoops = (
  steps: readonly LaneStep[],
  loops: readonly LoopReading[],
): LaneTrack[] => {
  const advances = loops.filter(({ place }) => place === 'advance');
  const loopsByLane = groupByLane(loops);
  const counting = advances.filter(({ passed }) => passed > 0);
  const tracks = groupByApproach(steps, advances).flatMap((lanes) =>
    trackApproach(lanes, loopsByLane, counting),
  );
  const found = new Map(tracks.map((track) => [track.lane, track]));
  const departing = tracks.filter(({ noDepartureS }) => noDepartureS === 0);
  return steps.flatMap((step) => {
    const { lane, groups, approachOf, oncomingOf, yields } = step;
    const track = found.get(lane);
    const hasOncoming = departing.some(
      (other) =>
        oncomingOf(lane).includes(other.lane) ||
        (approachOf(other.lane) !== approachOf(lane) &&
          groups.some((turn) => other.groups.some((group) => yields(turn, group)))),
    );
    const stopLine = loopsByLane.get(lane)?.find(({ place }) => place === 'stopLine');
    const isOccupied = (stopLine?.occupancy ?? 0) >= COVERED_OCCUPANCY;
    return track ? [trackClearance(track, step, { hasOncoming, isOccupied })] : [];
  });
};

/**
 * Groups the lanes between which vehicles can change: lanes of the same approach, and lanes that
 * share an advance loop.
 */
const groupByApproach = (
  steps: readonly LaneStep[],
  advances: readonly LoopReading[],
): readonly (readonly LaneStep[])[] => {
  const loopOf = new Map(advances.flatMap(({ loop, lanes }) => lanes.map((lane) => [lane, loop])));
  const keyed = steps.map((step) => ({
    step,
    approach: step.approachOf(step.lane),
    loop: loopOf.get(step.lane),
  }));
  let approaches: (typeof keyed)[] = [];
  for (const lane of keyed) {
    const isNear = (lanes: typeof keyed) =>
      lanes.some(
        ({ approach, loop }) =>
          (approach !== undefined && approach === lane.approach) ||
          (loop !== undefined && loop === lane.loop),
      );
    const joined = [...approaches.filter(isNear).flat(), lane];
    approaches = [...approaches.filter((lanes) => !isNear(lanes)), joined];
  }
  return approaches.map((lanes) => lanes.map(({ step }) => step));
};

/**
 * The arrivals assigned to each lane of an approach, and the counters that carry over to the next
 * sensor update.
 */
interface Arrivals {
  readonly arrived: ReadonlyMap<string, number>;
  readonly credits: ReadonlyMap<string, number>;
}

/** Assigns the vehicles that passed the advance loops of an approach to its lanes. */
const assignArrivals = (lanes: readonly LaneStep[], advances: readonly LoopReading[]): Arrivals => {
  const arrived = new Map<string, number>();
  let credits = new Map(lanes.map(({ lane, previous }) => [lane, previous.credit]));
  for (const loop of advances) {
    const assigned = distribute(divideAdvanceLoop(loop, lanes), loop.passed, credits);
    credits = assigned.credits;
    for (const lane of assigned.to) arrived.set(lane, (arrived.get(lane) ?? 0) + 1);
  }
  return { arrived, credits };
};

const trackApproach = (
  lanes: readonly LaneStep[],
  loopsByLane: ReadonlyMap<string, readonly LoopReading[]>,
  advances: readonly LoopReading[],
): LaneTrack[] => {
  const { arrived, credits } = assignArrivals(lanes, advances);
  const balances = lanes.map((step) =>
    trackLoopLane(step, loopsByLane.get(step.lane) ?? [], {
      arrived: arrived.get(step.lane) ?? 0,
      approach: lanes,
    }),
  );
  const cars = reconcileLanes(balances);
  const isAnyStopped = balances.some(({ track }) => track.isStopped);
  return balances.map(({ track, missing, capacity }) => ({
    ...track,
    cars: (cars.get(track.lane) ?? []).slice(0, capacity),
    credit: credits.get(track.lane) ?? 0,
    isMissing: missing > 0 && !isAnyStopped,
  }));
};

/** Returns the vehicles of each lane after correcting wrong lane assignments. */
const reconcileLanes = (
  balances: readonly LaneBalance[],
): ReadonlyMap<string, TrackedVehicle[]> => {
  const cars = new Map(balances.map(({ track }) => [track.lane, [...track.cars]]));
  const missing = balances.reduce((sum, balance) => sum + balance.missing, 0);
  const excess = balances.reduce((sum, balance) => sum + balance.excess, 0);
  for (let k = missing; k < excess; k += 1) {
    const [longest] = balances
      .map(({ track }) => ({ list: cars.get(track.lane) ?? [], least: track.isStopped ? 1 : 0 }))
      .filter(({ list, least }) => list.length > least)
      .sort((a, b) => b.list.length - a.list.length);
    // The vehicle that has left was not waiting, so the first of the queue keeps its wait.
    const lastDue = longest?.list.findLastIndex(({ etaS }) => etaS === 0) ?? 0;
    longest?.list.splice(Math.max(0, lastDue), 1);
  }
  const listOf = ({ track }: LaneBalance) => cars.get(track.lane) ?? [];
  for (const from of balances) {
    const [shortest] = balances
      .filter(({ track, isEmpty }) => !isEmpty && `${track.groups}` === `${from.track.groups}`)
      .map(listOf)
      .sort((a, b) => a.length - b.length);
    if (shortest && listOf(from).length > shortest.length + LANE_IMBALANCE_MAX)
      shortest.push(...listOf(from).splice(-1));
  }
  for (const list of cars.values()) list.sort((a, b) => a.etaS - b.etaS || b.waitedS - a.waitedS);
  return cars;
};

/**
 * Returns how many vehicles an unoccupied stop-line loop may discard in one sensor update. The loop
 * is also unoccupied if it misses the first vehicle of a queue, or if that vehicle stops short of it.
 * A counted queue is therefore kept at red, and loses one vehicle per second of green.
 *
 * Rejected alternative: assuming a queue on any busy lane whose loop stays free at red. It raised
 * the delay more, and did not prevent jams.
 */
const limitMissing = (
  { groups, lamps, stepS }: LaneStep,
  cars: readonly TrackedVehicle[],
): number => {
  if (cars.filter(({ etaS }) => etaS === 0).length < COUNTED_QUEUE_MIN) return cars.length;
  return groups.some((group) => isGreen(lamps[group])) ? Math.max(1, Math.round(stepS)) : 0;
};

/**
 * True if the queue of a turn lane stands behind a turn that waits inside. Its vehicles do not stop
 * at the stop line, so a short loop can lie in the gap between two of them.
 */
const hasHiddenQueue = (
  { yieldingS = 0 }: LaneTrack,
  { gapS }: LoopReading,
  cars: readonly TrackedVehicle[],
): boolean =>
  yieldingS > 0 &&
  gapS > HIDDEN_QUEUE.gapS &&
  cars.filter(({ etaS }) => etaS === 0).length >= HIDDEN_QUEUE.vehicles;

interface LaneBalance {
  readonly track: LaneTrack;
  /** True if the stop-line loop shows that the lane has no queue. */
  readonly isEmpty: boolean;
  /**
   * Number of vehicles that were assigned to this lane but never arrived, and so must be on another
   * lane.
   */
  readonly missing: number;
  /** Number of vehicles that departed from this lane but were assigned to another lane. */
  readonly excess: number;
  /** Number of vehicles that fit between the advance loop and the stop line. */
  readonly capacity: number;
}

/**
 * Updates the vehicle tracking of one lane from its loop detector readings. `arrived` is the number
 * of vehicles that passed the advance loops and were assigned to this lane.
 */
const trackLoopLane = (
  step: LaneStep,
  loops: readonly LoopReading[],
  { arrived, approach }: { readonly arrived: number; readonly approach: readonly LaneStep[] },
): LaneBalance => {
  const { previous, stepS, speedOf, lane } = step;
  const stopLine = loops.find(({ place }) => place === 'stopLine');
  const advance = loops.find(({ place }) => place === 'advance');
  const departures = stopLine?.passed ?? 0;
  const cars = advanceVehicles(previous.cars, stepS)
    .map(({ etaS, waitedS }) => {
      if (etaS > 0) return { etaS, waitedS };
      return { etaS: 0, waitedS: etaS > -stepS ? waitedS : waitedS + stepS };
    })
    .slice(departures);
  for (let k = 0; k < arrived; k += 1) {
    cars.push({ etaS: (advance?.distanceM ?? 0) / speedOf(lane), waitedS: 0 });
  }
  const isStopped =
    stopLine !== undefined &&
    (stopLine.occupancy >= COVERED_OCCUPANCY || hasHiddenQueue(previous, stopLine, cars));
  if (isStopped && cars[0]?.etaS !== 0) cars.unshift({ etaS: 0, waitedS: stepS });
  const isEmpty = !isStopped && stopLine?.occupancy === 0 && stopLine.gapS > LOOP_EMPTY_S;
  const missingMax = limitMissing(step, cars);
  let missing = 0;
  while (isEmpty && missing < missingMax && cars[0] && cars[0].waitedS > LOOP_EMPTY_S) {
    cars.shift();
    missing += 1;
  }
  const fullS = advance && advance.occupancy >= COVERED_OCCUPANCY ? previous.fullS + stepS : 0;
  // A discharge empties the lane for some time before the vehicle on the advance loop moves.
  const isFull = departures === 0 && Math.min(fullS, previous.noDepartureS) >= LOOP_FULL_S;
  // On a shared advance loop, the queue cannot be that of a lane whose stop line is free.
  if (advance && isFull && !(isEmpty && advance.lanes.length > 1)) {
    const share = divideAdvanceLoop(advance, approach).find((one) => one.lane === lane);
    const least = Math.floor(((share?.weight ?? 0) * advance.distanceM) / VEHICLE_SPACE_M);
    while (cars.length < least) cars.push({ etaS: 0, waitedS: 0 });
  }
  const excess = Math.max(0, departures - previous.cars.length);
  const capacity = advance ? Math.ceil(advance.distanceM / VEHICLE_SPACE_M) : CARS_MAX;
  const { queuedS = 0, yieldingS = 0 } = previous;
  const keepsQueue = isStopped || (queuedS > 0 && (!isEmpty || yieldingS > 0));
  const advanceCount =
    (previous.advanceCount ?? 0) * (1 - stepS / COUNT_DECAY_S) + (advance?.passed ?? 0);
  // Without an advance loop, only the stop line measures the lane's flow. The lanes of one detector
  // share its count, unless their queues discharge together.
  const sharing = step.discharging?.includes(lane) ? 1 : (stopLine?.lanes.length ?? 1);
  const counted = advance ? arrived : departures / sharing;
  const track = {
    ...finishStep(step, { cars, fullS, isStopped, departures, arrived: counted }),
    advanceCount,
  };
  return {
    track: keepsQueue && step.isTurnLane(lane) ? { ...track, queuedS: queuedS + stepS } : track,
    isEmpty,
    missing,
    excess,
    capacity,
  };
};
