/**
 * Forecasts platoons between neighbouring intersections, so that a node can anticipate vehicles
 * before its own sensors detect them (as in SURTRAC: Xie et al. 2012, *Schedule-driven coordination
 * for real-time traffic network control*). `departure-forecast.ts` is the sender's side. Pure helper
 * functions for `arrivals.ts`.
 *
 * Forecasts can be wrong, because vehicles park, turn off or enter from side streets. The announced
 * vehicles are therefore scaled by the fraction that recently arrived. No vehicles are forecast until
 * that fraction is known, and only vehicles that will soon arrive are included.
 *
 * *Why a false forecast breaks no rule.* Announced vehicles are kept apart from detected ones
 * (`coming`), and only the planner's cost reads them. They place no call, and extend no green in a
 * dilemma zone. On a lane without an advance loop, they also set the rate at which a detected queue
 * is assumed to grow, up to its limit (`stop-line-queues.ts`). Maximum greens, long waits and the
 * waiting limit depend only on the node's own sensors and clock, and rank above the planner. A false
 * forecast can therefore delay a detected vehicle no longer than real traffic could. Without
 * forecasts, the planner uses the detected vehicles and the measured flows.
 *
 * Within a kept cycle, an announced vehicle can only keep a green from ending before its force-off.
 *
 * Rejected alternatives: looking further ahead without main-street priority, which added delay and
 * saved hardly any stops; and ignoring forecasts once a vehicle has waited a minute, which lost much
 * of the gain.
 */

import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Link } from '../../../../protocol/district/district.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import {
  ADVANCE_TRAVEL_S_MIN,
  FLOW_STEPS_MAX,
  FREE_SPEED_SHARE,
  MAIN_STREET_LOOKAHEAD_S,
  PLATOON_LOOKAHEAD_S,
  PLATOON_LOSS_S,
  PLATOON_SPREAD_S,
  PLATOON_STEPS_MIN,
} from '../../intersection-model/tuning.ts';
import { lowDiscrepancyValue } from '../lanes/lane-track.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import { findRangeM } from '../readings/sensor-range.ts';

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
  /** Time of the neighbour's last forecast. */
  readonly receivedMs: number;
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
/** An empty forecast is repeated at this interval, to show the neighbours that nobody is coming. */
export const EMPTY_FORECAST_INTERVAL_MS = 60_000;
/** After this time without a forecast, a neighbour's silence no longer means an empty link. */
const SILENT_AFTER_MS = EMPTY_FORECAST_INTERVAL_MS + 5_000;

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
  return [
    ...platoons.filter((one) => one.from !== from),
    { ...previous, departMs, receivedMs: at },
  ];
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

interface Observation {
  readonly expected: Pick<TrafficEstimate, 'flows'>;
  readonly read: SensorFrame;
  readonly at: number;
}

/** Joins each platoon whose flow is known with its link, and with the flows measured at its end. */
const listInflows = (
  platoons: readonly Platoon[],
  { intersection, links }: Neighbourhood,
  { expected, read, at }: Observation,
) =>
  platoons.flatMap((platoon) => {
    const link = links.find((one) => one.from === platoon.from && one.to === intersection.id);
    if (!link || platoon.steps < PLATOON_STEPS_MIN || platoon.perS <= 0) return [];
    const { toGroups = [], lengthM, speedMps } = link;
    const linkFlows = expected.flows.filter(({ group }) => toGroups.includes(group));
    const freeMps = speedMps * FREE_SPEED_SHARE;
    const rangeS = findRangeM(read, toGroups) / freeMps;
    const lossS = PLATOON_LOSS_S[rangeS < ADVANCE_TRAVEL_S_MIN ? 'atStopLine' : 'withAdvance'];
    const travelS = lengthM / freeMps + lossS;
    return {
      platoon,
      linkFlows,
      arrivalsPerS: linkFlows.reduce((sum, one) => sum + one.perS, 0),
      rangeS,
      etasS: platoon.departMs.map((ms) => (ms - at) / 1000 + travelS),
    };
  });

/**
 * Returns the present arrivals of each signal group, as a multiple of its mean flow, if its upstream
 * neighbour sends forecasts. The share that the neighbour does not announce arrives evenly.
 */
export const forecastArrivalFactors = (
  platoons: readonly Platoon[],
  neighbourhood: Neighbourhood,
  observation: Observation,
): ReadonlyMap<string, number> => {
  const current = platoons.filter(
    ({ receivedMs }) => observation.at - receivedMs < SILENT_AFTER_MS,
  );
  const inflows = listInflows(current, neighbourhood, observation);
  return new Map(
    inflows.flatMap(({ platoon: { perS }, linkFlows, arrivalsPerS, etasS }) => {
      const share = Math.min(1, perS / arrivalsPerS);
      const arriving = etasS.filter((etaS) => Math.abs(etaS) < PLATOON_SPREAD_S).length;
      const factor = 1 - share + (share * arriving) / (2 * PLATOON_SPREAD_S * perS);
      return linkFlows.map(({ group }) => [group, factor] as const);
    }),
  );
};

/**
 * Returns the approaching vehicles that are not yet in sensor range, grouped by lane as in
 * `arrivals.expected`.
 */
export const expectedFromNeighbours = (
  platoons: readonly Platoon[],
  neighbourhood: Neighbourhood,
  observation: Observation,
): TrafficEstimate['lanes'] => {
  const { intersection } = neighbourhood;
  const lanes = new Map<string, TrafficEstimate['lanes'][number]>();
  const lookaheadS = intersection.mainStreetPriority
    ? MAIN_STREET_LOOKAHEAD_S
    : PLATOON_LOOKAHEAD_S;
  for (const inflow of listInflows(platoons, neighbourhood, observation)) {
    const { linkFlows, arrivalsPerS, rangeS, etasS } = inflow;
    const { departMs, perS, departed } = inflow.platoon;
    const arrivalShare = Math.min(1, arrivalsPerS / perS);
    const pastDepartures = departMs.filter((ms) => ms <= observation.at).length;
    etasS.forEach((etaS, k) => {
      // The quasi-random value is derived from the vehicle's sequence number, so that a vehicle
      // gets the same value in every sensor update.
      const sample = lowDiscrepancyValue(departed - pastDepartures + k);
      if (etaS <= rangeS || etaS > lookaheadS || sample >= arrivalShare) return;
      const group = groupAtShare(linkFlows, (sample / arrivalShare) * arrivalsPerS);
      const lane = chooseLane(intersection, group, lanes);
      const existing = lanes.getOrInsert(lane, { lane, vehicles: [] });
      existing.vehicles.push({ groups: [group], etaS, waitedS: 0 });
    });
  }
  for (const { vehicles } of lanes.values()) vehicles.sort((a, b) => a.etaS - b.etaS);
  return [...lanes.values()].sort((a, b) => (a.lane < b.lane ? -1 : 1));
};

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
