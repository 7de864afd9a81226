/**
 * Estimates the vehicle delay under a plan, so that plans can be compared. The estimate only ranks
 * plans; safety does not depend on it.
 *
 * As in TRANSYT (Robertson 1969), the departures at each stop line travel along a link, disperse,
 * and meet the greens of the next intersection (`lane-service.ts`). Unlike there, a platoon is
 * followed over one link only, so that a change at one intersection affects only its neighbours.
 * Intersections whose cycles do not fit each other get evenly spread arrivals.
 *
 * The estimate favours the existing timing: queues that a green does not clear are judged partly
 * under the traffic that makes a change look worst. Sensors count no more than a green serves, so
 * an approach that uses all its green is assumed to have a tenth more demand than capacity. Queues
 * that reach the previous intersection are not modelled.
 */

import { mod, sumOf } from '../../../protocol/arithmetic.ts';
import type { Group, Intersection, Link } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import type { Flows, LaneGroup } from '../intersection-model/lane-groups.ts';
import { listTimings, type SignalTiming } from '../signal-control/plans/existing-timing.ts';
import { createProfile, nextSecond } from './flow-profile.ts';
import {
  computeGreenShare,
  computeOverflowDelayS,
  type Discharge,
  dischargeQueue,
  findExistingShare,
  type ServedLanes,
  serveLanes,
} from './lane-service.ts';
import { findCommonCycleS } from './own-cycle.ts';

/** Measured flows, keyed by intersection and then by signal group. */
export type MeasuredFlows = ReadonlyMap<string, Flows>;
/** The timing of each intersection. */
export type Timings = ReadonlyMap<string, SignalTiming>;

/** Robertson's factors for the dispersion of a platoon, and for the travel time of its front. */
const DISPERSION = 0.35;
const FRONT_TRAVEL_FACTOR = 0.8;
/** The time that a platoon loses by starting from rest. */
const ACCELERATION_LOSS_S = 3;
/** At most this share of a flow counts as a platoon, because turning shares are only guessed. */
const PLATOON_SHARE_MAX = 0.8;
/** The assumed flow of a signal group's movements relative to each other, by SUMO's direction. */
const MOVEMENT_WEIGHTS: Readonly<Record<string, number>> = { s: 3, t: 0.1 };

/** An intersection with measured flows, and the links to it from other such intersections. */
export interface Site {
  readonly intersection: Intersection;
  readonly flows: Flows;
  readonly feeders: Feeder[];
  /** The intersections to which it sends platoons. */
  readonly downstream: Set<string>;
}

interface Feeder {
  readonly link: Link;
  /** The flow into the link from each upstream signal group, in vehicles per hour. */
  readonly inflows: ReadonlyMap<string, number>;
}

interface Service {
  readonly laneGroup: ServedLanes;
  readonly overflowS: number;
  /** The discharge with evenly spread arrivals. */
  readonly isolated: Discharge;
}

export interface DelayModel {
  readonly sites: ReadonlyMap<string, Site>;
  /** Returns the delay at one intersection, in vehicle-seconds per hour. */
  delayAt(id: string, timings: Timings): number;
}

/**
 * Creates the model of a district's measured traffic. `stopS` is the time that a vehicle loses by
 * braking and accelerating, in addition to its wait. The model caches by the identity of `splits`, so
 * timings may share that array only if they run the same greens.
 */
export const createDelayModel = (
  state: State,
  measured: MeasuredFlows,
  { existing, stopS }: { readonly existing: Timings; readonly stopS: number },
): DelayModel => {
  const sites = findSites(state, measured);
  const services = new Map<SignalTiming['splits'], Service[]>();
  const serve = (site: Site, timing: SignalTiming): Service[] => {
    const cached = services.get(timing.splits);
    if (cached) return cached;
    const { intersection, flows } = site;
    const reference = existing.get(intersection.id) ?? timing;
    const existingLanes =
      reference.splits === timing.splits ? [] : serve(site, reference).map((one) => one.laneGroup);
    const found = serveLanes(intersection, timing, flows).map((laneGroup) => {
      const { capacity } = laneGroup;
      const overflowS = computeOverflowDelayS(laneGroup, {
        share: computeGreenShare(capacity),
        existingShare: findExistingShare(laneGroup, existingLanes),
      });
      return { laneGroup, overflowS, isolated: dischargeQueue(capacity, laneGroup.ratio) };
    });
    services.set(timing.splits, found);
    return found;
  };
  const delayAt = (id: string, timings: Timings): number => {
    const [site, timing] = [sites.get(id), timings.get(id)];
    if (!site || !timing) return 0;
    const platoons = site.feeders.flatMap((feeder) => {
      const [source, from] = [sites.get(feeder.link.from), timings.get(feeder.link.from)];
      if (!source || !from || findCommonCycleS(from.cycleS, timing.cycleS) === undefined) return [];
      const profile = propagate(feeder, serve(source, from), { from, to: timing });
      return [{ ...feeder, profile }];
    });
    return sumOf(
      serve(site, timing).map(({ laneGroup, overflowS, isolated }) => {
        const arrivals = mixArrivals(site, laneGroup, platoons);
        const { waitS, stopped } = arrivals
          ? dischargeQueue(laneGroup.capacity, laneGroup.ratio, arrivals)
          : isolated;
        return laneGroup.perHour * (waitS + stopped * stopS + overflowS);
      }),
    );
  };
  return { sites, delayAt };
};

/** Returns the timings of a plan, each with its own array of splits. */
export const indexTimings = (plan: Plan): Timings =>
  new Map(
    listTimings(plan).map((timing) => [timing.id, { ...timing, splits: [...timing.splits] }]),
  );

/**
 * Estimates the mean wait per vehicle per intersection, in seconds. Returns null if no flows are
 * measured.
 */
export const estimateDelayS = (
  state: State,
  plan: Plan,
  measured: MeasuredFlows,
): number | null => {
  const timings = indexTimings(plan);
  const { sites, delayAt } = createDelayModel(state, measured, { existing: timings, stopS: 0 });
  const planned = [...sites].filter(([id]) => timings.has(id));
  const vehicles = sumOf(planned.map(([, site]) => countVehicles(site)));
  return vehicles > 0 ? sumOf(planned.map(([id]) => delayAt(id, timings))) / vehicles : null;
};

/** Returns the flow through an intersection, in vehicles per hour. */
export const countVehicles = ({ flows }: Site): number =>
  sumOf([...flows.values()].map(({ perHour }) => perHour));

const findSites = (state: State, measured: MeasuredFlows): Map<string, Site> => {
  const sites = new Map<string, Site>();
  for (const intersection of [...intersectionsOf(state)].sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const flows = measured.get(intersection.id);
    if (flows)
      sites.set(intersection.id, { intersection, flows, feeders: [], downstream: new Set() });
  }
  for (const link of state.members.flatMap(({ links }) => links)) {
    const [source, target] = [sites.get(link.from), sites.get(link.to)];
    // The nodes at both ends register a link.
    if (!source || !target || source.downstream.has(link.to)) continue;
    source.downstream.add(link.to);
    target.feeders.push({ link, inflows: estimateInflows(source, link) });
  }
  return sites;
};

/** Estimates how much of each signal group's flow enters a link. */
const estimateInflows = ({ intersection, flows }: Site, { fromGroups = [] }: Link) => {
  const groups = intersection.groups.filter(({ id }) => fromGroups.includes(id));
  const weigh = ({ movements = [] }: Group, street?: string) =>
    sumOf(
      movements
        .filter(({ to }) => street === undefined || streetOf(to) === street)
        .map(({ direction = '' }) => MOVEMENT_WEIGHTS[direction] ?? 1),
    );
  // A link does not name its street, but all of its signal groups lead there.
  const [street] = (groups[0]?.movements ?? [])
    .map(({ to }) => streetOf(to))
    .filter((one) => groups.every((group) => weigh(group, one) > 0))
    .sort((a, b) => sumOf(groups.map((group) => weigh(group, b) - weigh(group, a))));
  return new Map(
    groups.map((group) => {
      const share = street === undefined ? 1 : weigh(group, street) / weigh(group);
      return [group.id, share * (flows.get(group.id)?.perHour ?? 0)];
    }),
  );
};

/** Returns the flow at the end of a link in each second of the downstream cycle, in veh/h. */
const propagate = (
  { link, inflows }: Feeder,
  services: readonly Service[],
  { from, to }: { readonly from: SignalTiming; readonly to: SignalTiming },
): Float64Array => {
  const leaving = new Float64Array(Math.round(from.cycleS));
  for (const { laneGroup, isolated } of services) {
    const perHour = sumOf(laneGroup.groups.map((group) => inflows.get(group) ?? 0));
    for (let k = 0; perHour > 0 && k < leaving.length; k += 1) {
      leaving[k] = (leaving[k] ?? 0) + perHour * (isolated.departures[k] ?? 0);
    }
  }
  const travelS = link.lengthM / link.speedMps;
  return shiftPlatoon(dispersePlatoon(leaving, travelS, to.cycleS), travelS, { from, to });
};

/**
 * Returns the flow at the end of a link, counted from the arrival of the platoon's front. It spans
 * the longer of the upstream cycle and the downstream `cycleS`, and does not depend on the offsets.
 */
export const dispersePlatoon = (
  leaving: Float64Array,
  travelS: number,
  cycleS: number,
): Float64Array => {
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
export const shiftPlatoon = (
  dispersed: Float64Array,
  travelS: number,
  { from, to }: Readonly<Record<'from' | 'to', Pick<SignalTiming, 'cycleS' | 'offsetS'>>>,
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

/** Returns a lane group's arrivals relative to their mean, or undefined if it gets no platoon. */
const mixArrivals = (
  { flows }: Site,
  { groups }: LaneGroup,
  platoons: readonly (Feeder & { readonly profile: Float64Array })[],
): Float64Array | undefined => {
  const own = platoons.filter(({ link }) => link.toGroups?.some((id) => groups.includes(id)));
  const inflow = sumOf(own.map(({ inflows }) => sumOf(inflows.values())));
  const [first] = own;
  if (!first || inflow === 0) return undefined;
  const approach = new Set(own.flatMap(({ link }) => link.toGroups ?? []));
  const arriving = sumOf([...approach].map((group) => flows.get(group)?.perHour ?? 0));
  const share = PLATOON_SHARE_MAX * Math.min(1, inflow / arriving);
  const arrivals = new Float64Array(first.profile.length).fill(1 - share);
  for (const { profile } of own) {
    for (let k = 0; k < arrivals.length; k += 1) {
      arrivals[k] = (arrivals[k] ?? 0) + (share * (profile[k] ?? 0)) / inflow;
    }
  }
  return arrivals;
};
