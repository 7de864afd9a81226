/**
 * Forecasts platoons between neighbouring intersections, so that a node can anticipate vehicles
 * before its own sensors detect them (as in SURTRAC: Xie et al. 2012, *Schedule-driven coordination
 * for real-time traffic network control*). Pure helper functions for `arrivals.ts`.
 *
 * Forecasts can be wrong, because vehicles park, turn off or enter from side streets. The announced
 * vehicles are therefore scaled by the fraction that recently arrived. No vehicles are forecast until
 * that fraction is known, and only vehicles that will soon arrive are included.
 *
 * *Why a lost or false forecast is harmless.* Announced vehicles are kept apart from detected ones
 * (`coming`), and only the planner's cost reads them. They place no call, never count as waiting, and
 * extend no green in a dilemma zone. Maximum greens, long waits and the waiting limit depend only on
 * the node's own sensors and clock, and rank above the planner. A false forecast can therefore delay
 * a detected vehicle no longer than real traffic could. Without forecasts, the planner uses the
 * detected vehicles alone.
 *
 * Rejected alternatives: looking further ahead without main-street priority, which added delay and
 * saved hardly any stops; and ignoring forecasts once a vehicle has waited a minute, which lost much
 * of the gain.
 */

import { isGreen, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import { SENSOR_RANGE_M, type SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Message } from '../../../protocol/cluster/event.ts';
import { FORECAST_S_MAX } from '../../../protocol/cluster/messages.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import {
  FLOW_STEPS_MAX,
  FREE_SPEED_SHARE,
  MAIN_STREET_LOOKAHEAD_S,
  PLATOON_LOOKAHEAD_S,
  PLATOON_LOSS_S,
  PLATOON_STEPS_MIN,
} from '../intersection-model/tuning.ts';
import { lowDiscrepancyValue } from './lane-track.ts';
import type { TrafficEstimate } from './traffic-estimate.ts';

/**
 * The vehicles that one neighbouring intersection has reported on the link to this intersection.
 */
export interface Platoon {
  readonly from: string;
  /**
   * Past and predicted times at which vehicles leave the neighbouring intersection, in milliseconds
   * and in ascending order.
   */
  readonly departMs: readonly number[];
  /**
   * Mean departures per second over the last few minutes, and the number of sensor updates that the
   * mean covers.
   */
  readonly perS: number;
  readonly steps: number;
  /** Total number of vehicles that have departed from the neighbour. */
  readonly departed: number;
}

/** An intersection with its inbound and outbound links. */
export interface Neighbourhood {
  readonly intersection: Intersection;
  readonly links: readonly Link[];
}

export type Forecast = Extract<Message, { type: 'arrivals.forecast' }>;

/**
 * Age in milliseconds at which an upstream departure is discarded, because the vehicle has either
 * arrived or will never arrive.
 */
const RETENTION_MS = 180_000;
const DEPARTURES_MAX = 100;

/**
 * Predicts which vehicles will depart towards each neighbouring intersection during the current
 * greens. The result is broadcast to those intersections.
 */
export const forecastDepartures = (
  { intersection: { id }, links }: Neighbourhood,
  { expected, lamps }: { expected: Pick<TrafficEstimate, 'lanes'>; lamps: Lamps },
): Forecast['streets'] => {
  const leaving = expected.lanes.flatMap(({ vehicles }) => {
    let lastDepartureS = Number.NEGATIVE_INFINITY;
    const departures: { groups: readonly string[]; inS: number }[] = [];
    for (const { groups, etaS } of vehicles) {
      const inS = Math.max(etaS, lastDepartureS + HEADWAY_S);
      if (inS > FORECAST_S_MAX || !groups.some((group) => isGreen(lamps[group]))) break;
      lastDepartureS = inS;
      departures.push({ groups, inS });
    }
    return departures;
  });
  return links
    .filter(({ from, to }) => from === id && to !== id)
    .map(({ to, fromGroups }) => ({
      to,
      departS: leaving
        .filter(({ groups }) => groups.some((group) => fromGroups?.includes(group)))
        .map(({ inS }) => Math.round(inS * 10) / 10)
        .sort((a, b) => a - b),
    }))
    .filter(({ departS }) => departS.length > 0);
};

/**
 * Updates the approaching platoons with a neighbouring intersection's new forecast. The forecast
 * replaces that neighbour's previous predictions, but departures that have already occurred are
 * kept.
 */
export const applyForecast = (
  platoons: readonly Platoon[],
  { intersection: { id }, links }: Neighbourhood,
  { forecast, at }: { forecast: Forecast; at: number },
): Platoon[] => {
  const { intersection: from, streets } = forecast;
  if (!links.some((link) => link.from === from && link.to === id)) return [...platoons];
  const announced = streets.filter(({ to }) => to === id).flatMap(({ departS }) => departS);
  const existing = platoons.find((one) => one.from === from);
  if (!existing && announced.length === 0) return [...platoons];
  const previous = existing ?? { from, departMs: [], perS: 0, steps: 0, departed: 0 };
  const past = previous.departMs.filter((ms) => ms <= at);
  const departMs = [...past, ...announced.map((inS) => at + inS * 1000)].slice(-DEPARTURES_MAX);
  return [...platoons.filter((one) => one.from !== from), { ...previous, departMs }];
};

/** Advances the approaching platoons by one sensor update interval. */
export const advancePlatoons = (
  platoons: readonly Platoon[],
  { at, stepS }: { at: number; stepS: number },
): Platoon[] =>
  platoons.map((platoon): Platoon => {
    const departures = platoon.departMs.filter((ms) => ms <= at && ms > at - stepS * 1000).length;
    const steps = Math.min(FLOW_STEPS_MAX, platoon.steps + 1);
    const perS = platoon.perS + (departures / stepS - platoon.perS) / steps;
    const departMs = platoon.departMs.filter((ms) => ms > at - RETENTION_MS);
    return { ...platoon, departMs, perS, steps, departed: platoon.departed + departures };
  });

/**
 * Returns the approaching vehicles that are not yet in sensor range, grouped by lane as in
 * `arrivals.expected`.
 */
export const expectedFromNeighbours = (
  platoons: readonly Platoon[],
  { intersection, links }: Neighbourhood,
  {
    expected,
    read,
    at,
  }: { expected: Pick<TrafficEstimate, 'flows'>; read: SensorFrame; at: number },
): TrafficEstimate['lanes'] => {
  const lanes = new Map<string, TrafficEstimate['lanes'][number]>();
  const lookaheadS = intersection.mainStreetPriority
    ? MAIN_STREET_LOOKAHEAD_S
    : PLATOON_LOOKAHEAD_S;
  for (const { from, departMs, perS, steps, departed } of platoons) {
    const link = links.find((one) => one.from === from && one.to === intersection.id);
    if (!link || steps < PLATOON_STEPS_MIN || perS <= 0) continue;
    const linkFlows = expected.flows.filter(({ group }) => link.toGroups?.includes(group));
    const arrivalsPerS = linkFlows.reduce((sum, one) => sum + one.perS, 0);
    const arrivalShare = Math.min(1, arrivalsPerS / perS);
    const freeMps = link.speedMps * FREE_SPEED_SHARE;
    const rangeS = sensorRangeM(read) / freeMps;
    const pastDepartures = departMs.filter((ms) => ms <= at).length;
    departMs.forEach((ms, k) => {
      const etaS = (ms - at) / 1000 + link.lengthM / freeMps + PLATOON_LOSS_S;
      // The quasi-random value is derived from the vehicle's sequence number, so that a vehicle
      // gets the same value in every sensor update.
      const sample = lowDiscrepancyValue(departed - pastDepartures + k);
      if (etaS <= rangeS || etaS > lookaheadS || sample >= arrivalShare) return;
      const group = groupAtShare(linkFlows, (sample / arrivalShare) * arrivalsPerS);
      const lane = chooseLane(intersection, group, lanes);
      const existing = lanes.get(lane) ?? { lane, vehicles: [] };
      lanes.set(lane, existing);
      existing.vehicles.push({ groups: [group], etaS, waitedS: 0 });
    });
  }
  for (const { vehicles } of lanes.values()) vehicles.sort((a, b) => a.etaS - b.etaS);
  return [...lanes.values()].sort((a, b) => (a.lane < b.lane ? -1 : 1));
};

/** Returns the upstream detection range of the sensors, in metres. */
const sensorRangeM = ({ readings }: SensorFrame): number =>
  readings.reduce((rangeM, reading) => {
    if (reading.kind === 'vehicle') return rangeM;
    return Math.max(rangeM, reading.kind === 'loop' ? reading.distanceM : reading.farM);
  }, 0) || SENSOR_RANGE_M;

/**
 * Selects a signal group by weighted sampling, with the flows as weights. `position` is the sample,
 * between 0 and the total flow.
 */
const groupAtShare = (linkFlows: TrafficEstimate['flows'], position: number): string => {
  let remainder = position;
  for (const { group, perS } of linkFlows) {
    remainder -= perS;
    if (remainder < 0) return group;
  }
  return linkFlows.at(-1)?.group ?? '';
};

/** Among the signal group's lanes, returns the one with the fewest forecast vehicles. */
const chooseLane = (
  { groups }: Intersection,
  group: string,
  lanes: ReadonlyMap<string, TrafficEstimate['lanes'][number]>,
): string => {
  const groupLanes =
    groups.find(({ id }) => id === group)?.movements?.map(({ from }) => from) ?? [];
  const load = (lane: string) => lanes.get(lane)?.vehicles.length ?? 0;
  return [...new Set(groupLanes)].sort((a, b) => load(a) - load(b))[0] ?? `to ${group}`;
};
