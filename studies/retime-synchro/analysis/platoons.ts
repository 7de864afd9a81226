/**
 * Follows platoons from signal to signal, with the dispersion and the queues of the plan evaluation
 * in `machines/signals/coordination`. Turning counts are known here, so a platoon is followed along
 * the whole street. Profiles are in each signal's local time: shifting signals together changes
 * nothing.
 */

import {
  dispersePlatoon,
  shiftPlatoon,
} from '../../../machines/signals/coordination/delay-estimate.ts';
import {
  createProfile,
  repeatProfile,
} from '../../../machines/signals/coordination/flow-profile.ts';
import {
  type Discharge,
  dischargeQueue,
} from '../../../machines/signals/coordination/lane-service.ts';
import { findCommonCycleS } from '../../../machines/signals/coordination/own-cycle.ts';
import { createRecentCache } from '../../../protocol/memoise.ts';
import type { ServedTiming } from './capacity-profiles.ts';
import { type LaneGroup, sumFlows } from './lane-groups.ts';
import { type Approach, type Feeder, runsFree, type Signal } from './network.ts';

export type Discharges = ReadonlyMap<LaneGroup, Discharge>;

/** The timing of some signals, and the traffic under it. */
export interface Traffic {
  readonly timings: Map<Signal, ServedTiming>;
  readonly discharges: Map<Approach, Discharges>;
}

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
  if (
    feeder.signal !== signal &&
    (runsFree(signal.controller) || runsFree(feeder.signal.controller))
  )
    return undefined;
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

const measureLongest = (profiles: SourceProfiles): number =>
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

const addProfile = (sum: Float64Array, profile: Float64Array, weight: number): void => {
  for (let k = 0; k < sum.length; k += 1) sum[k] = (sum[k] ?? 0) + weight * (profile[k] ?? 0);
};
