/**
 * Follows platoons from signal to signal. As in TRANSYT (Robertson 1969), the departures at each stop
 * line travel along a link, disperse, and meet the greens of the next signal. Profiles are in each
 * signal's local time: shifting signals together changes nothing.
 */

import { mod } from '../../../../protocol/arithmetic.ts';
import { assert } from '../../../../protocol/assert.ts';
import { createRecentCache } from '../../../../protocol/memoise.ts';
import { createProfile, nextSecond, repeatProfile } from '../../coordination/flow-profile.ts';
import { findCommonCycleS } from '../../coordination/own-cycle.ts';
import { type ServedTiming, serveTiming } from './capacity-profiles.ts';
import { type Approach, type Feeder, runsFree, type Signal, sumFlows } from './network.ts';
import { type Discharge, dischargeQueue } from './queue-discharge.ts';
import type { LaneGroup, Timing } from './search-input.ts';

export type Timings = ReadonlyMap<Signal, ServedTiming>;

export type Discharges = ReadonlyMap<LaneGroup, Discharge>;

/** The timing of some signals, and the traffic under it. */
export interface Traffic {
  readonly timings: Map<Signal, ServedTiming>;
  readonly discharges: Map<Approach, Discharges>;
}

/** Robertson's factors for the dispersion of a platoon, and for the travel time of its front. */
const DISPERSION = 0.35;
const FRONT_TRAVEL_FACTOR = 0.8;
/** The time that a platoon loses by starting from rest. */
const ACCELERATION_LOSS_S = 3;
/** Some traffic joins between the signals even where the counts balance. */
const PLATOON_SHARE_MAX = 0.9;
/** Each round carries the platoons at least one signal further. */
const SETTLING_ROUNDS = 3;

/**
 * A step of a search changes few inputs, and is usually undone. An unchanged result keeps its
 * identity, so the approaches downstream find theirs in the cache too.
 */
const RECENT_RESULTS = 4;
const cachePlatoon = createRecentCache<Approach, Float64Array>(RECENT_RESULTS);
const cacheArrivals = createRecentCache<Approach, Float64Array>(RECENT_RESULTS);
const cacheDischarge = createRecentCache<LaneGroup, Discharge>(RECENT_RESULTS);

/** The signals of `surroundings` that are not in `timings` are included, but not computed again. */
export const computeTraffic = (
  timings: ReadonlyMap<Signal, ServedTiming>,
  surroundings?: Traffic,
): Traffic => {
  const traffic: Traffic = {
    timings: new Map([...(surroundings?.timings ?? []), ...timings]),
    discharges: new Map(surroundings?.discharges),
  };
  const approaches = [...timings.keys()].flatMap((signal) => signal.approaches);
  for (const approach of approaches) traffic.discharges.delete(approach);
  for (let round = 0; round < SETTLING_ROUNDS; round += 1) {
    for (const approach of approaches.reverse())
      traffic.discharges.set(approach, dischargeApproach(approach, traffic));
  }
  return traffic;
};

/** A signal that is not in `timings` has its configured timing. */
export const followTimings = (
  signals: readonly Signal[],
  timings: ReadonlyMap<string, Timing>,
): Traffic =>
  computeTraffic(
    new Map(signals.map((one) => [one, serveTiming(one, timings.get(one.id) ?? one.timing)])),
  );

export const timingOf = (signal: Signal, { timings }: Traffic): ServedTiming => {
  const timing = timings.get(signal);
  assert(timing !== undefined, 'every signal has a timing');
  return timing;
};

/** Runs the queues of an approach, given the current departures of the previous signal. */
export const dischargeApproach = (approach: Approach, traffic: Traffic): Discharges => {
  const arrivals = computeArrivals(approach, traffic);
  const discharges = new Map<LaneGroup, Discharge>();
  const services = traffic.timings.get(approach.signal)?.services;
  for (const group of approach.groups) {
    const service = services?.get(group);
    if (!service) continue;
    const ratio = group.flowVph / group.saturationVph;
    discharges.set(
      group,
      arrivals
        ? cacheDischarge(group, [service.capacity, arrivals], () =>
            dischargeQueue(repeatProfile(service.capacity, arrivals.length), ratio, arrivals),
          )
        : service.isolated,
    );
  }
  return discharges;
};

/**
 * Returns the arrivals in each second relative to their mean, or undefined if they are even. At a
 * signal with a half cycle they span two cycles, because the platoon comes in only one of them.
 */
export const computeArrivals = (
  approach: Approach,
  { timings, discharges }: Traffic,
): Float64Array | undefined => {
  const { signal, feeder, groups } = approach;
  const from = feeder && timings.get(feeder.signal);
  const to = timings.get(signal);
  if (!feeder || !from || !to || findCommonCycleS(from.cycleS, to.cycleS) === undefined)
    return undefined;
  if (feeder.signal !== signal && (runsFree(signal) || runsFree(feeder.signal))) return undefined;
  if (feeder.signal.hasImpossibleCounts) return undefined;
  const profiles = feeder.sources.map(
    ({ approach: source, group }) =>
      (discharges.get(source)?.get(group) ?? from.services.get(group)?.isolated)?.departures,
  );
  const ownS = to.running.cycleS;
  const cycleS = Math.round(ownS) * Math.max(1, Math.round(measureLongest(profiles) / ownS));
  const platoon = cachePlatoon(approach, [cycleS, ...profiles], () =>
    dispersePlatoon(mergeDepartures(feeder, groups, profiles), feeder.travelS, cycleS),
  );
  return cacheArrivals(approach, [platoon, from.offsetS - to.offsetS], () =>
    shiftPlatoon(platoon, feeder.travelS, { from, to: { cycleS, offsetS: to.offsetS } }),
  );
};

/** The departures of each source of a feeder. */
type SourceProfiles = readonly (Float64Array | undefined)[];

export const measureLongest = (profiles: SourceProfiles): number =>
  profiles.reduce((longest, one) => Math.max(longest, one?.length ?? 0), 0);

/** Returns the flow that leaves for `groups` in each second, relative to its mean. */
const mergeDepartures = (
  { sources }: Feeder,
  groups: readonly LaneGroup[],
  profiles: SourceProfiles,
): Float64Array => {
  const inflowVph = sumFlows(sources);
  const share = Math.min(PLATOON_SHARE_MAX, inflowVph / sumFlows(groups));
  const length = measureLongest(profiles);
  const leaving = createProfile(length).fill(1 - share);
  for (const [index, { flowVph }] of sources.entries()) {
    const departures = profiles[index];
    if (departures)
      addProfile(leaving, repeatProfile(departures, length), (share * flowVph) / inflowVph);
  }
  return leaving;
};

export const addProfile = (sum: Float64Array, profile: Float64Array, weight: number): void => {
  for (let k = 0; k < sum.length; k += 1) sum[k] = (sum[k] ?? 0) + weight * (profile[k] ?? 0);
};

/**
 * Returns the flow at the end of a link, counted from the arrival of the platoon's front. It spans
 * the longer of the upstream cycle and the downstream `cycleS`, and does not depend on the offsets.
 */
const dispersePlatoon = (leaving: Float64Array, travelS: number, cycleS: number): Float64Array => {
  const smoothing = 1 / (1 + DISPERSION * (FRONT_TRAVEL_FACTOR * travelS));
  const length = Math.round(cycleS);
  const period = Math.max(leaving.length, length);
  const dispersed = createProfile(period);
  let flow = 0;
  let second = 0;
  // The first period only finds the flow with which the second begins.
  for (let k = -period; k < period; k += 1) {
    flow += smoothing * ((leaving[second] ?? 0) - flow);
    second = nextSecond(second, leaving.length);
    if (k >= 0) dispersed[k] = (flow * length) / period;
  }
  return dispersed;
};

/** Converts the result of `dispersePlatoon` into arrivals in each second of the downstream cycle. */
const shiftPlatoon = (
  dispersed: Float64Array,
  travelS: number,
  { from, to }: Readonly<Record<'from' | 'to', Pick<Timing, 'cycleS' | 'offsetS'>>>,
): Float64Array => {
  const frontS = FRONT_TRAVEL_FACTOR * travelS;
  const arriving = createProfile(Math.round(to.cycleS));
  const period = dispersed.length;
  const shift = Math.round(mod(from.offsetS - to.offsetS + frontS + ACCELERATION_LOSS_S, period));
  let index = (period + shift) % arriving.length;
  for (let k = 0; k < period; k += 1) {
    arriving[index] = (arriving[index] ?? 0) + (dispersed[k] ?? 0);
    index = nextSecond(index, arriving.length);
  }
  return arriving;
};
