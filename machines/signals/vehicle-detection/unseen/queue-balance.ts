/**
 * Estimates a queue that reaches beyond the advance loop, where no loop counts its arrivals. Pure
 * helper functions for `unseen-demand.ts`.
 *
 * Such a queue is a balance: it grows at the lane's measured flow, shrinks with each departure, and
 * is never shorter than the count. A gap on all parallel lanes ends it. A lane that gets too little
 * green thus gains vehicles and weight in every cycle, until the planner gives it enough.
 *
 * A queue ends at the signal upstream, which counts the vehicles behind its own stop line.
 *
 * A faulty loop cannot make the queue grow without limit. The balance adds at most
 * `UNSEEN_QUEUE_MAX` vehicles to the counted ones, and its waits never make a signal group overdue.
 *
 * Rejected alternatives: ending each lane's balance at its own gap, which added a quarter to the
 * delay on Tempe's Baseline Road; the same balance for the shorter queues of turn bays, which had a
 * larger error than their counts; and a Bayesian filter for those, whose error was no smaller.
 */
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import {
  BALANCE_MARGIN,
  LONG_QUEUE,
  LOOP_FULL_S,
  QUEUE_GAP_S,
  STOP_LINE_GAP,
  UNSEEN_QUEUE_MAX,
  VEHICLE_SPACE_M,
} from '../../intersection-model/tuning.ts';
import { assignGroup, type LaneTrack } from '../lanes/lane-track.ts';
import { type LoopLane, lacksAdvanceLoop } from '../lanes/loop-activity.ts';
import { MAX_WAIT_AT_RED_S, type TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Neighbourhood } from '../links/platoon-forecast.ts';
import { findStorageM } from '../links/queue-storage.ts';

export interface QueueBalance {
  readonly lane: string;
  /** Number of queued vehicles, including the counted ones. It need not be whole. */
  readonly vehicles: number;
  readonly arrivalsPerS: number;
  /** Time since the queue began. No vehicle has waited for longer. */
  readonly ageS: number;
  /** Number of vehicles that the advance loop has counted since the balance began. */
  readonly arrived: number;
}

/** A lane whose two loops work. */
interface TrackedLane extends LoopLane {
  readonly track: LaneTrack;
  readonly stopLine: LoopReading;
  readonly advance: LoopReading;
}

interface Step {
  readonly neighbourhood: Neighbourhood;
  readonly tracks: readonly LaneTrack[];
  readonly stepS: number;
}

/** Returns the balances after one sensor update. A lane whose loops count its queue has none. */
export const advanceQueueBalances = (
  previous: readonly QueueBalance[],
  lanes: readonly LoopLane[],
  step: Step,
): QueueBalance[] => {
  const tracked = lanes.flatMap((one): TrackedLane[] => {
    const { lane, stopLine, advance } = one;
    const track = step.tracks.find((other) => other.lane === lane);
    return track && stopLine && advance ? [{ ...one, track, stopLine, advance }] : [];
  });
  return tracked.flatMap((one) => {
    const before = previous.find(({ lane }) => lane === one.lane);
    const isBeyond = before ? !listParallelLanes(one, tracked).every(hasGap) : reachesLoop(one);
    if (!isBeyond || lacksAdvanceLoop(one)) return [];
    return before ? advanceBalance(before, one, step) : startBalance(one);
  });
};

const startBalance = ({ lane, track: { cars }, departuresPerS }: TrackedLane): QueueBalance => ({
  lane,
  vehicles: cars.length,
  arrivalsPerS: BALANCE_MARGIN * departuresPerS,
  ageS: cars[0]?.waitedS ?? 0,
  arrived: 0,
});

const advanceBalance = (
  before: QueueBalance,
  { lane, groups, track, stopLine, departuresPerS }: TrackedLane,
  { neighbourhood, stepS }: Step,
): QueueBalance => {
  const ageS = before.ageS + stepS;
  const arrived = before.arrived + track.arrived;
  // The lane's mean flow lags behind a surge, so the queue's own flow counts if it is higher.
  // Vehicles pass a queued loop only during green, so that flow is a mean over at least one red.
  const surgePerS = arrived / Math.max(MAX_WAIT_AT_RED_S, ageS);
  const arrivalsPerS = Math.max(BALANCE_MARGIN * departuresPerS, surgePerS);
  const balance = before.vehicles + arrivalsPerS * stepS - stopLine.passed;
  const counted = track.cars.length;
  const room = (findStorageM(neighbourhood, { lane, groups }) ?? Infinity) / VEHICLE_SPACE_M;
  const vehicles = Math.max(counted, Math.min(balance, room, counted + UNSEEN_QUEUE_MAX));
  return { lane, vehicles, arrivalsPerS, ageS, arrived };
};

/** A short loop can lie between two queued vehicles, so a nearly full count also suffices. */
const reachesLoop = ({ track: { cars, fullS, isStopped }, advance }: TrackedLane): boolean =>
  isStopped &&
  (fullS >= LOOP_FULL_S ||
    cars.length * VEHICLE_SPACE_M >= LONG_QUEUE.fromShare * advance.distanceM);

/**
 * Returns the lanes of the same approach and signal groups, including the lane itself. They share
 * one queue beyond the loops. If they branch from a single lane, each has gaps while it continues.
 */
const listParallelLanes = (lane: TrackedLane, lanes: readonly TrackedLane[]): TrackedLane[] =>
  lanes.filter(
    ({ approach, groups }) => approach === lane.approach && `${groups}` === `${lane.groups}`,
  );

const hasGap = ({ track: { cars, isStopped }, stopLine, advance }: TrackedLane): boolean => {
  const isEndCounted = advance.gapS > QUEUE_GAP_S && cars.length <= LONG_QUEUE.untilVehicles;
  return isEndCounted || (!isStopped && stopLine.gapS > STOP_LINE_GAP.longS);
};

type Lanes = TrafficEstimate['lanes'];

/** Lengthens each counted queue to its balance, whose vehicles have joined it at even intervals. */
export const addQueueBalances = (
  lanes: Lanes,
  balances: readonly QueueBalance[],
  tracks: readonly LaneTrack[],
): Lanes =>
  lanes.map((one) => {
    const balance = balances.find(({ lane }) => lane === one.lane);
    const track = tracks.find(({ lane }) => lane === one.lane);
    if (!balance || !track) return one;
    const count = Math.round(balance.vehicles);
    const etaS = one.vehicles.at(-1)?.etaS ?? 0;
    const queued = Array.from({ length: count }, (_, k) => {
      const vehicle = one.vehicles[k] ?? { groups: [assignGroup(track, k)], etaS, waitedS: 0 };
      const joinedS = Math.min(balance.ageS, (count - k - 0.5) / balance.arrivalsPerS);
      return { ...vehicle, waitedS: Math.max(vehicle.waitedS, joinedS) };
    });
    return { ...one, vehicles: [...queued, ...one.vehicles.slice(count)] };
  });
