/**
 * Follows the vehicles that drive along a street from end to end. They share each queue with those
 * that have turned in, first in, first out, but arrive at other times, so the means of a lane group
 * say little about them. Their profile is the probability of being at a stop line in each second.
 */

import { mod, remainderOf } from '../../../../protocol/arithmetic.ts';
import { createRecentCache, memoise } from '../../../../protocol/memoise.ts';
import { createProfile, nextSecond, repeatProfile } from '../../coordination/flow-profile.ts';
import type { Service } from './capacity-profiles.ts';
import type { Lanes, Signal, ThroughStop } from './network.ts';
import { assessApproach } from './performance.ts';
import { computeArrivals, type Discharges, type Traffic } from './platoons.ts';
import { computeGreenShare } from './queue-discharge.ts';

/** The means of one vehicle, summed over the signals with counts. */
export interface ThroughTrip {
  /** The control delay. */
  readonly delayS: number;
  readonly stops: number;
}

/** The vehicles that have passed a stop line, with the delay and the stops that they had there. */
interface Platoon extends ThroughTrip {
  readonly lanes: Lanes;
  /** The probability of leaving in each second of the signal's local time. */
  readonly departures: Float64Array;
}

/** What a vehicle meets that arrives at a stop line in each second of the signal's local time. */
interface Waits {
  readonly waitsS: Float64Array;
  readonly stoppedShares: Float64Array;
}

interface Passage extends Waits {
  /** The arrivals of the whole lane group relative to their mean, or undefined if they are even. */
  readonly arrivals: Float64Array | undefined;
  /** The delay and the stops of cycle failures, which do not depend on the time of arrival. */
  readonly overflow: ThroughTrip;
}

/**
 * The wait from which every vehicle stops. With a shorter one, a proportional share does, and the
 * others only slow down. That is easier in a green, when the queue ahead is already moving off.
 */
const FULL_STOP_WAIT_S = { red: 10, green: 30 };
/** Robertson's factor. It is below that of a whole link, because nobody in the platoon turns off. */
const DISPERSION = 0.05;
const ACCELERATION_LOSS_S = 3;
/** Actuated greens vary from cycle to cycle, so a platoon comes up to this much earlier or later. */
const ACTUATED_SPREAD_S = 8;
/** Makes a vehicle that finds no queue wait for a green. */
const OWN_PLACE = 1e-6;

/** The search asks for a trip at every step, and most stop lines are then unchanged. */
const passages = new WeakMap<Discharges, Passage | undefined>();

/** A trip is also unchanged up to the first stop line that a step affects. */
const cachePlatoon = createRecentCache<Lanes, Platoon>(2);
const cacheWaits = createRecentCache<Lanes, Waits>(4);

export const followThroughTrip = (stops: readonly ThroughStop[], traffic: Traffic): ThroughTrip => {
  const trip = { delayS: 0, stops: 0 };
  const offsetOf = (one: Signal) => traffic.timings.get(one)?.offsetS ?? 0;
  let previous: Platoon | undefined;
  for (const lanes of listStopLines(stops)) {
    const { signal, feeder } = lanes.approach;
    const passage = findPassage(lanes, traffic);
    if (!passage) continue;
    const shiftS = feeder ? offsetOf(feeder.signal) - offsetOf(signal) : 0;
    const { waitsS, overflow } = passage;
    previous = cachePlatoon(
      lanes,
      [previous, shiftS, waitsS, overflow.delayS, overflow.stops],
      () => {
        const { length } = waitsS;
        const carried =
          previous && passage.arrivals && carryPlatoon(previous, lanes, { length, shiftS });
        return passStopLine(lanes, passage, carried ?? listArrivalShares(passage));
      },
    );
    if (!signal.hasCounts) continue;
    trip.delayS += previous.delayS;
    trip.stops += previous.stops;
  }
  return trip;
};

const passStopLine = (
  lanes: Lanes,
  { waitsS, stoppedShares, overflow }: Passage,
  arrivals: Float64Array,
): Platoon => {
  const { length } = waitsS;
  const departures = createProfile(length);
  let { delayS, stops } = overflow;
  for (let k = 0; k < length; k += 1) {
    const share = arrivals[k] ?? 0;
    const waitS = waitsS[k] ?? 0;
    const leaving = remainderOf(k + Math.round(waitS), length);
    departures[leaving] = (departures[leaving] ?? 0) + share;
    delayS += share * waitS;
    stops += share * (stoppedShares[k] ?? 0);
  }
  return { lanes, departures, delayS, stops };
};

/** Returns the arrivals of a vehicle that comes like any other of its lane group. */
const listArrivalShares = ({ arrivals, waitsS: { length } }: Passage): Float64Array => {
  const shares = createProfile(length);
  for (let k = 0; k < length; k += 1) shares[k] = (arrivals?.[k] ?? 1) / length;
  return shares;
};

const isFedBy = ({ approach }: Lanes, source: Lanes): boolean =>
  approach.feeder?.sources.some(({ group }) => group === source.group) ?? false;

/** A controller with several nodes has further stop lines between those of the street. */
const listStopLines = memoise((stops: readonly ThroughStop[]): readonly Lanes[] =>
  stops.flatMap(({ lanes }, k) => {
    const previous = stops[k - 1]?.lanes;
    return (lanes && previous && traceBack([lanes], previous)) ?? lanes ?? [];
  }),
);

/** Extends `lines` upstream, through the nodes of the two signals, until `start` feeds the first. */
const traceBack = (lines: readonly [Lanes, ...Lanes[]], start: Lanes): Lanes[] | undefined => {
  if (isFedBy(lines[0], start)) return [...lines];
  const signals = [start, ...lines].map(({ approach }) => approach.signal);
  return (lines[0].approach.feeder?.sources ?? [])
    .filter(({ approach, group }) => group.turn === 'through' && signals.includes(approach.signal))
    .filter(({ group }) => lines.every((line) => line.group !== group))
    .map((source) => traceBack([source, ...lines], start))
    .find((found) => found !== undefined);
};

/** Returns the arrivals of a platoon at `lanes`, or undefined if it does not lead there. */
const carryPlatoon = (
  platoon: Platoon,
  lanes: Lanes,
  { length, shiftS }: { length: number; shiftS: number },
): Float64Array | undefined => {
  const { signal, feeder } = lanes.approach;
  if (!feeder || !isFedBy(lanes, platoon.lanes)) return undefined;
  const arrivals = disperse(platoon.departures, feeder.travelS, { length, shiftS });
  const varies = feeder.signal !== signal && signal.control !== 'fixed';
  return varies ? spread(arrivals, ACTUATED_SPREAD_S) : arrivals;
};

/** Returns the cyclic moving average over `byS` seconds to either side. */
const spread = (profile: Float64Array, byS: number): Float64Array => {
  const { length } = profile;
  const averages = createProfile(length);
  const width = 2 * byS + 1;
  let oldest = mod(-byS, length);
  let newest = oldest;
  let sum = 0;
  for (let k = 0; k < width; k += 1) {
    sum += profile[newest] ?? 0;
    newest = nextSecond(newest, length);
  }
  for (let k = 0; k < length; k += 1) {
    averages[k] = sum / width;
    sum += (profile[newest] ?? 0) - (profile[oldest] ?? 0);
    oldest = nextSecond(oldest, length);
    newest = nextSecond(newest, length);
  }
  return averages;
};

/** Robertson's dispersion, with a mean travel time of `travelS` plus the loss of a start. */
const disperse = (
  departures: Float64Array,
  travelS: number,
  { length, shiftS }: { length: number; shiftS: number },
): Float64Array => {
  const frontS = travelS / (1 + DISPERSION);
  const smoothing = 1 / (1 + DISPERSION * frontS);
  const period = Math.max(length, departures.length);
  const leaving = repeatProfile(departures, period);
  const weight = departures.length / period;
  const arrivals = createProfile(length);
  let flow = 0;
  // The first period only finds the flow with which the second begins.
  for (let k = 0; k < period; k += 1) flow += smoothing * ((leaving[k] ?? 0) - flow);
  let index = mod(Math.round(shiftS + frontS + ACCELERATION_LOSS_S), length);
  for (let k = 0; k < period; k += 1) {
    flow += smoothing * ((leaving[k] ?? 0) - flow);
    arrivals[index] = (arrivals[index] ?? 0) + weight * flow;
    index = nextSecond(index, length);
  }
  return arrivals;
};

const findPassage = (lanes: Lanes, traffic: Traffic): Passage | undefined => {
  const discharges = traffic.discharges.get(lanes.approach);
  if (!discharges) return undefined;
  if (!passages.has(discharges)) passages.set(discharges, computePassage(lanes, traffic));
  return passages.get(discharges);
};

const computePassage = (lanes: Lanes, traffic: Traffic): Passage | undefined => {
  const { approach, group } = lanes;
  const timing = traffic.timings.get(approach.signal);
  const service = timing?.services.get(group);
  const assessed = assessApproach(approach, traffic).find((one) => one.group === group);
  if (!timing || !service || !assessed) return undefined;
  const arrivals = computeArrivals(approach, traffic);
  const { waitsS, stoppedShares } = cacheWaits(lanes, [service.capacity, arrivals], () =>
    computeWaits(lanes, service, arrivals),
  );
  // A vehicle that a green leaves behind stops again, and loses about a cycle.
  const delayS = assessed.incrementalDelayS;
  const overflow = { delayS, stops: delayS / timing.running.cycleS };
  return { arrivals, waitsS, stoppedShares, overflow };
};

const computeWaits = (
  { group }: Lanes,
  service: Service,
  arrivals: Float64Array | undefined,
): Waits => {
  const length = arrivals?.length ?? service.capacity.length;
  const waitsS = computeWaitsS(
    repeatProfile(service.capacity, length),
    group.flowVph / group.saturationVph,
    arrivals,
  );
  const green = repeatProfile(service.green, length);
  const stoppedShares = createProfile(length);
  for (let k = 0; k < length; k += 1) {
    const fullS = (green[k] ?? 0) > 0 ? FULL_STOP_WAIT_S.green : FULL_STOP_WAIT_S.red;
    stoppedShares[k] = Math.min(1, (waitsS[k] ?? 0) / fullS);
  }
  return { waitsS, stoppedShares };
};

/**
 * Returns the time in which the capacity serves the queue that a vehicle finds in the middle of each
 * second. The queue is that of `dischargeQueue`, in units of the traffic of one mean second.
 */
const computeWaitsS = (
  capacity: Float64Array,
  ratio: number,
  arrivals: Float64Array | undefined,
): Float64Array => {
  const { length } = capacity;
  const rate = 1 / Math.min(ratio, computeGreenShare(capacity));
  const serve = (k: number) => rate * (capacity[k] ?? 0);
  const grow = (queue: number, k: number) =>
    Math.max(0, queue + (arrivals ? (arrivals[k] ?? 1) : 1) - serve(k));
  let queue = 0;
  for (let k = 0; k < length; k += 1) queue = grow(queue, k);
  const waitsS = createProfile(length);
  // The capacity from the start of the cycle to the seconds of the arrival and of the departure.
  let untilArrival = 0;
  let untilDeparture = 0;
  let second = 0;
  let secondInCycle = 0;
  for (let k = 0; k < length; k += 1) {
    const next = grow(queue, k);
    const needed = untilArrival + (serve(k) + queue + next) / 2 + OWN_PLACE;
    while (untilDeparture + serve(secondInCycle) < needed && second < k + 2 * length) {
      untilDeparture += serve(secondInCycle);
      second += 1;
      secondInCycle = nextSecond(secondInCycle, length);
    }
    const part = Math.min(1, Math.max(0, (needed - untilDeparture) / (serve(secondInCycle) || 1)));
    waitsS[k] = Math.max(0, second + part - k - 0.5);
    untilArrival += serve(k);
    queue = next;
  }
  return waitsS;
};
