/**
 * Estimates the vehicles that loop detectors do not see, for the adaptive planner. Pure helper
 * functions for `arrivals.ts`. Two kinds of lane need an estimate.
 *
 * **No working advance loop.** The stop-line loop sees only the first vehicle of a queue. During
 * red, the queue behind it grows at the lane's measured flow. During green, it lasts until the loop
 * measures a gap, as under actuated control.
 *
 * **No working stop-line loop.** A loop that has failed, or that counts nothing while others do, is
 * suspect. Its queue is simulated: it grows at an assumed flow, and discharges at the saturation
 * flow during green. The assumed flow comes from the advance loops if they work. Otherwise the lane
 * is assumed to be as saturated under the filed program as the busiest lane that is measured. A
 * dead loop cannot be told from an unused lane, but several dead approaches are unlikely, so the
 * assumed flow is divided by the number of silent approaches. No flow is assumed on an approach that
 * its upstream neighbour confirms as unused (`unused-links.ts`).
 */
import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { LoopReading, SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import { lanesByIdOf } from '../intersection-model/lane-index.ts';
import {
  assignGroup,
  COUNT_DECAY_S,
  createTrack,
  groupByLane,
  type LaneTrack,
  NO_DEPARTURE_S,
} from './lane-track.ts';
import type { Diagnosis } from './sensor-diagnostics.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

export interface LoopDemand {
  /** The observed time, and the vehicles that each loop counted in it. Both decay exponentially. */
  readonly observedS: number;
  readonly counts: readonly { readonly loop: string; readonly count: number }[];
  readonly queues: readonly EstimatedQueue[];
}

interface EstimatedQueue {
  readonly lane: string;
  readonly groups: readonly string[];
  /** Number of queued vehicles, which need not be whole. */
  readonly vehicles: number;
  /** Waiting time of the first vehicle. */
  readonly waitedS: number;
  /** Number of departures that the stop-line loop has counted in this green without a gap. */
  readonly discharged: number;
  /** Simulated departures. Only counted for a lane without a working stop-line loop. */
  readonly departed?: number;
}

export const initialLoopDemand: LoopDemand = { observedS: 0, counts: [], queues: [] };

/**
 * A gap of this length at the stop line ends a queue. It must be longer while more vehicles are
 * expected, because a slow vehicle also leaves a gap (gap reduction, as in volume-density control).
 */
const GAP_S = { short: 3, long: 4.5 };
/**
 * While a queue discharges without a gap, as many vehicles are assumed to follow as have left,
 * within these limits. Otherwise a saturated lane would never get more green than its measured flow
 * needs, and that flow could never grow.
 */
const FOLLOWERS = { least: 2, most: 15 };
const QUEUE_MAX = 20;
/** Flows are averaged over at least this time, so that the first few vehicles do not distort them. */
const OBSERVED_S_MIN = 60;
/** A loop is silent below this count: it has counted nothing for half an hour, or never. */
const SILENT_COUNT = 0.05;
/**
 * A lane is expected to have had a vehicle once this many should have arrived. With random arrivals,
 * that is wrong in 5 % of the cases.
 */
const EXPECTED_MIN = 3;
/** An advance loop counts too few vehicles below these shares of the departures. */
const UNDERCOUNT = { lane: 0.25, approach: 0.8 };
/** Reserve capacity for a lane whose queue cannot be observed, because arrivals vary. */
const FLOW_MARGIN = 1.2;
/** Lower limit of a lane's share of green, for lanes that the filed program hardly serves. */
const GREEN_SHARE_MIN = 0.05;

export interface LoopUpdate {
  readonly intersection: Intersection;
  /** The frame as received, including the readings of failed sensors. */
  readonly frame: SensorFrame;
  readonly diagnosis: Pick<Diagnosis, 'sensors' | 'forced'>;
  readonly lamps: Lamps;
  /** The signal groups for which the upstream neighbours have announced nobody. */
  readonly unfed: readonly string[];
}

/** One lane with its loops and their counts. */
interface LoopLane {
  readonly lane: string;
  readonly groups: readonly string[];
  readonly approach: string;
  /** Undefined if the loop has failed or is silent. */
  readonly stopLine: LoopReading | undefined;
  readonly departures: number;
  /** The lane's share of the count of its advance loop. */
  readonly arrivals: number;
  /** Departures from all lanes that the advance loop feeds, per lane. */
  readonly fedDepartures: number;
}

/** Returns the estimate after one sensor update. Only adaptive control uses it. */
export const updateLoopDemand = (previous: LoopDemand, update: LoopUpdate): LoopDemand => {
  const { intersection, frame } = update;
  const loops = frame.readings.filter((reading) => reading.kind === 'loop');
  if (loops.length === 0 || (intersection.control ?? 'adaptive') !== 'adaptive')
    return initialLoopDemand;
  const decay = Math.exp(-frame.stepS / COUNT_DECAY_S);
  const before = new Map(previous.counts.map(({ loop, count }) => [loop, count]));
  const faulty = new Set(update.diagnosis.sensors.flatMap((one) => (one.fault ? one.sensor : [])));
  const counts = loops.map(({ loop, passed, occupancy }) => {
    // A vehicle that is still on the loop shows that the loop works.
    const count = Math.max((before.get(loop) ?? 0) * decay + passed, occupancy > 0 ? 1 : 0);
    return { loop, count: faulty.has(loop) ? 0 : count };
  });
  const observedS = previous.observedS * decay + frame.stepS;
  const lanes = listLanes(update, loops, new Map(counts.map(({ loop, count }) => [loop, count])));
  const periodS = Math.max(observedS, OBSERVED_S_MIN);
  const queues = lanes.flatMap((lane): EstimatedQueue[] => {
    const queue = previous.queues.find((one) => one.lane === lane.lane) ?? emptyQueue(lane);
    if (!lane.stopLine) {
      const flow = assumeFlow(lane, lanes, { ...update, periodS });
      return flow > 0 ? [simulateQueue(queue, flow, update)] : [];
    }
    if (!lacksAdvanceLoop(lane, lanes)) return [];
    return [followQueue(queue, lane.stopLine, { flow: lane.departures / periodS, ...update })];
  });
  return { observedS, counts, queues };
};

const emptyQueue = ({ lane, groups }: Pick<LoopLane, 'lane' | 'groups'>): EstimatedQueue => ({
  lane,
  groups,
  vehicles: 0,
  waitedS: 0,
  discharged: 0,
});

/** Lists the lanes that have a stop-line loop, except those that an operator has overridden. */
const listLanes = (
  { intersection, frame, diagnosis }: LoopUpdate,
  loops: readonly LoopReading[],
  counts: ReadonlyMap<string, number>,
): LoopLane[] => {
  const countOf = ({ loop }: LoopReading) => counts.get(loop) ?? 0;
  const byLane = groupByLane(loops);
  const loopsOf = (lane: string) => byLane.get(lane) ?? [];
  const perLane = (place: LoopReading['place'], lane: string) =>
    sum(loopsOf(lane), (one) => (one.place === place ? countOf(one) / one.lanes.length : 0));
  const stopLines = loops.filter(({ place }) => place === 'stopLine');
  const failed = (frame.failed ?? []).filter((one) => !one.lanes.includes(one.sensor));
  const excluded = new Set([
    ...diagnosis.forced.flatMap(({ lanes }) => lanes),
    ...frame.readings.flatMap((one) => (one.kind === 'lane' ? one.lanes : [])),
  ]);
  const groupsByLane = new Map(
    [...failed, ...stopLines].flatMap(({ lanes, groups }) =>
      lanes.flatMap((lane) => (excluded.has(lane) ? [] : [[lane, groups] as const])),
    ),
  );
  return [...groupsByLane].map(([lane, groups]) => {
    const fed = loopsOf(lane).find((one) => one.place === 'advance')?.lanes;
    return {
      lane,
      groups,
      approach: lanesByIdOf(intersection).get(lane)?.approach ?? lane,
      stopLine: loopsOf(lane).find(
        (one) => one.place === 'stopLine' && countOf(one) > SILENT_COUNT,
      ),
      departures: perLane('stopLine', lane),
      arrivals: perLane('advance', lane),
      fedDepartures: sum(fed ?? [lane], (one) => perLane('stopLine', one)) / (fed?.length ?? 1),
    };
  });
};

const sum = <T>(items: readonly T[], numberOf: (item: T) => number): number =>
  items.reduce((total, item) => total + numberOf(item), 0);

const sameApproach = (lane: LoopLane, lanes: readonly LoopLane[]): LoopLane[] =>
  lanes.filter(({ approach }) => approach === lane.approach);

/** A low count is no fault if the other advance loops of the approach count the vehicles. */
const lacksAdvanceLoop = (lane: LoopLane, lanes: readonly LoopLane[]): boolean => {
  const approach = sameApproach(lane, lanes);
  return (
    lane.arrivals < UNDERCOUNT.lane * lane.fedDepartures &&
    sum(approach, (one) => one.arrivals - UNDERCOUNT.approach * one.departures) < 0
  );
};

/** Returns the flow, per second, that a lane without a working stop-line loop is assumed to have. */
const assumeFlow = (
  lane: LoopLane,
  lanes: readonly LoopLane[],
  { intersection, unfed, periodS }: LoopUpdate & { readonly periodS: number },
): number => {
  const toFlow = (count: number) => (count >= EXPECTED_MIN ? (count * FLOW_MARGIN) / periodS : 0);
  const silent = lanes.filter(({ stopLine }) => !stopLine);
  if (lane.arrivals > SILENT_COUNT) {
    const surplus = sum(sameApproach(lane, lanes), (one) => one.arrivals - one.departures);
    return toFlow(surplus / sameApproach(lane, silent).length);
  }
  const shareOf = (one: LoopLane) => filedGreenShareOf(intersection, one);
  const suspects = silent.filter((one) => expectsTraffic(intersection, one));
  if (!suspects.includes(lane) || lane.groups.every((group) => unfed.includes(group))) return 0;
  const busiest = Math.max(...lanes.map((one) => one.departures / shareOf(one)));
  const flow = Math.min(toFlow(busiest * shareOf(lane)), shareOf(lane) / HEADWAY_S);
  return flow / new Set(suspects.map(({ approach }) => approach)).size;
};

/** False for a lane that is often unused: one for buses or bicycles, or served only on demand. */
const expectsTraffic = (intersection: Intersection, { groups }: LoopLane): boolean =>
  intersection.groups.some(
    ({ id, kind, onCall, skipWhenEmpty }) =>
      groups.includes(id) && kind === 'vehicle' && !onCall && !skipWhenEmpty,
  );

const greenSharesCache = new WeakMap<Intersection, ReadonlyMap<string, number>>();

/** Returns the share of the cycle in which the filed program serves all movements of a lane. */
const filedGreenShareOf = (intersection: Intersection, { groups }: LoopLane): number => {
  const shares = greenSharesCache.get(intersection) ?? computeGreenShares(intersection);
  greenSharesCache.set(intersection, shares);
  return Math.max(GREEN_SHARE_MIN, Math.min(1, ...groups.map((group) => shares.get(group) ?? 0)));
};

/** Without a program, all stages count as equally long. */
const computeGreenShares = ({ programs, stages }: Intersection): Map<string, number> => {
  const steps =
    programs?.[0]?.steps ?? stages.map(({ id }) => ({ stage: id, greenS: 1, splitS: 1 }));
  const cycleS = Math.max(
    1,
    sum(steps, ({ greenS, splitS = greenS }) => splitS),
  );
  const shares = new Map<string, number>();
  for (const { stage: id, greenS } of steps) {
    for (const group of stages.filter((stage) => stage.id === id).flatMap(greenGroupsOf))
      shares.set(group, (shares.get(group) ?? 0) + greenS / cycleS);
  }
  return shares;
};

/** Advances the queue of a lane without a working stop-line loop. */
const simulateQueue = (
  queue: EstimatedQueue,
  flow: number,
  { frame: { stepS }, lamps }: LoopUpdate,
): EstimatedQueue => {
  const { departed = 0 } = queue;
  const waiting = Math.min(QUEUE_MAX, queue.vehicles + flow * stepS);
  const isServed = isGreen(lamps[assignGroup(toTrack(queue), 0)]);
  const departures = isServed ? Math.min(waiting, stepS / HEADWAY_S) : 0;
  const vehicles = waiting - departures;
  // The waiting time falls in proportion to the queue, because later vehicles have waited less.
  const waitedS = vehicles < 0.5 ? 0 : ((queue.waitedS + stepS) * vehicles) / waiting;
  return { ...queue, vehicles, waitedS, discharged: 0, departed: departed + departures };
};

const toTrack = ({ lane, groups, departed = 0 }: EstimatedQueue): LaneTrack => ({
  ...createTrack(lane, groups),
  departed: Math.round(departed),
});

/** Advances the queue of a lane that has only a stop-line loop. */
const followQueue = (
  queue: EstimatedQueue,
  { gapS, passed, occupancy }: LoopReading,
  { flow, frame: { stepS }, lamps }: LoopUpdate & { readonly flow: number },
): EstimatedQueue => {
  const hasGreen = queue.groups.some((group) => isGreen(lamps[group]));
  const endingGapS = queue.vehicles > FOLLOWERS.least ? GAP_S.long : GAP_S.short;
  if (occupancy === 0 && gapS + stepS > endingGapS) return emptyQueue(queue);
  // A green that ends before a gap leaves the followers behind.
  const least = hasGreen ? 1 : Math.max(1, countFollowers(queue));
  const waiting = Math.min(QUEUE_MAX, Math.max(least, queue.vehicles) + flow * stepS);
  const vehicles = Math.max(0, waiting - passed);
  const isStopped = gapS === 0 && passed === 0;
  return {
    ...emptyQueue(queue),
    vehicles,
    waitedS: ((queue.waitedS + (isStopped ? stepS : 0)) * vehicles) / waiting,
    discharged: hasGreen ? queue.discharged + passed : 0,
  };
};

const countFollowers = ({ discharged }: EstimatedQueue): number =>
  discharged === 0 ? 0 : Math.min(FOLLOWERS.most, Math.max(FOLLOWERS.least, discharged));

type Lanes = TrafficEstimate['lanes'];

/** Appends the estimated vehicles of each lane to those that were detected. */
export const addUnseenVehicles = (
  lanes: Lanes,
  { queues }: LoopDemand,
  tracks: readonly LaneTrack[],
): Lanes => {
  const estimated = queues.flatMap((queue) => {
    const { lane, waitedS, discharged } = queue;
    const detected = lanes.find((one) => one.lane === lane)?.vehicles ?? [];
    const count = Math.round(Math.max(queue.vehicles, countFollowers(queue)));
    if (count <= detected.length) return [];
    const isSimulated = queue.departed !== undefined;
    const track = (!isSimulated && tracks.find((one) => one.lane === lane)) || toTrack(queue);
    const vehicles = Array.from({ length: count }, (_, k) => ({
      groups: [assignGroup(track, k)],
      // The next vehicle of a moving queue has not reached the stop line yet.
      etaS: discharged > 0 ? HEADWAY_S : 0,
      waitedS: (waitedS * (count - k)) / count,
    }));
    return [
      {
        lane,
        vehicles: isSimulated ? vehicles : [...detected, ...vehicles.slice(detected.length)],
      },
    ];
  });
  if (estimated.length === 0) return lanes;
  return [...lanes.filter(({ lane }) => !estimated.some((one) => one.lane === lane)), ...estimated];
};

/**
 * Removes the signal groups that still discharge a lane from those that count as blocked. A loop
 * cannot tell why its vehicle stands: on one lane of several, it usually waits to turn or to change
 * lanes. Ending the green for it would spend a saturated cycle on stage changes.
 */
export const withoutDischarging = (
  stuck: readonly string[],
  { counts }: LoopDemand,
  { tracks, lamps }: { tracks: readonly LaneTrack[]; lamps: Lamps },
): readonly string[] => {
  if (counts.length === 0) return stuck;
  const moving = tracks.filter(({ noDepartureS }) => noDepartureS < NO_DEPARTURE_S);
  return stuck.filter(
    (group) => !(isGreen(lamps[group]) && moving.some(({ groups }) => groups.includes(group))),
  );
};
