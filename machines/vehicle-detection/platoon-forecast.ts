/**
 * Forecasts platoons between neighbouring intersections, so that a node can anticipate vehicles
 * before its own sensors detect them (as in SURTRAC: Xie et al. 2012, *Schedule-driven coordination
 * for real-time traffic network control*). Pure helper functions for `arrivals.ts`.
 *
 * Forecasts can be wrong, because vehicles park, turn off or enter from side streets, and a wrong
 * forecast increases delay. The announced vehicles are therefore scaled by the fraction that
 * recently arrived. No vehicles are forecast until that fraction is known, and only vehicles that
 * will soon be in sensor range are included. The planner uses them only while there is no detected
 * vehicle that they could delay.
 *
 * Rejected alternative: treating forecast vehicles like detected ones. In SUMO (amber 3 s, seed 1,
 * all vehicles detected), the mean delay rose from 19.2 to 22.5 s in cologne3, from 18.4 to 19.3 s
 * in cologne8 and from 25.4 to 26.0 s in ingolstadt7. Forecast errors are not the cause: sensors
 * with a range of 350 m give 19.4, 19.7 and 25.5 s. Beyond about fifteen seconds, artefacts of the
 * planner's greedy rollout outweigh the traffic information.
 */

import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { type Read, SENSED_M_MAX } from '../../protocol/cabinet/sensor-readings.ts';
import { FORECAST_S_MAX, type Message } from '../../protocol/cluster/event.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import { evenSpread } from './lane-track.ts';
import { FREE_SPEED_SHARE, type TrafficEstimate } from './traffic-estimate.ts';

/** The vehicles that one neighbour has announced on the link to this intersection. */
export interface Platoon {
  readonly from: string;
  /** Past and predicted departure times at the neighbour, in ascending order, in milliseconds. */
  readonly departMs: readonly number[];
  /**
   * Mean departures per second over the last few minutes, and the number of steps that the mean
   * covers.
   */
  readonly perS: number;
  readonly steps: number;
  /** Total number of vehicles that have departed from the neighbour. */
  readonly departed: number;
}

/** An intersection with its inbound and outbound links. */
export interface Street {
  readonly intersection: Intersection;
  readonly links: readonly Link[];
}

export type Forecast = Extract<Message, { type: 'arrivals.forecast' }>;

/**
 * Forecast vehicles are passed to the planner if they will enter sensor range within this many
 * seconds.
 */
const AHEAD_S = 10;
/** Maximum averaging window in steps. An average is not used until it covers `STEPS_MIN` steps. */
const STEPS_MAX = 600;
const STEPS_MIN = 120;
/**
 * Age at which a departure is discarded, because the vehicle has either arrived or never will. In
 * milliseconds.
 */
const FORGET_MS = 180_000;
const DEPARTURES_MAX = 100;

/**
 * Predicts the departures towards each neighbour during the current greens, for the broadcast to
 * neighbours.
 */
export const forecastDepartures = (
  { intersection: { id }, links }: Street,
  { expected, lamps }: { expected: Pick<TrafficEstimate, 'lanes'>; lamps: Lamps },
): Forecast['streets'] => {
  const leaving = expected.lanes.flatMap(({ vehicles }) => {
    let leftS = Number.NEGATIVE_INFINITY;
    const sure: { groups: readonly string[]; inS: number }[] = [];
    for (const { groups, etaS } of vehicles) {
      const inS = Math.max(etaS, leftS + HEADWAY_S);
      if (inS > FORECAST_S_MAX || !groups.some((group) => isGreen(lamps[group]))) break;
      leftS = inS;
      sure.push({ groups, inS });
    }
    return sure;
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
 * Applies a neighbour's forecast to the platoons. It replaces that neighbour's previous forecast
 * but keeps the departures that have already occurred.
 */
export const applyForecast = (
  platoons: readonly Platoon[],
  { intersection: { id }, links }: Street,
  { forecast, at }: { forecast: Forecast; at: number },
): Platoon[] => {
  const { intersection: from, streets } = forecast;
  if (!links.some((link) => link.from === from && link.to === id)) return [...platoons];
  const told = streets.filter(({ to }) => to === id).flatMap(({ departS }) => departS);
  const known = platoons.find((one) => one.from === from);
  if (!known && told.length === 0) return [...platoons];
  const was = known ?? { from, departMs: [], perS: 0, steps: 0, departed: 0 };
  const past = was.departMs.filter((ms) => ms <= at);
  const departMs = [...past, ...told.map((inS) => at + inS * 1000)].slice(-DEPARTURES_MAX);
  return [...platoons.filter((one) => one.from !== from), { ...was, departMs }];
};

/** Advances the platoons by one step. */
export const advancePlatoons = (
  platoons: readonly Platoon[],
  { at, stepS }: { at: number; stepS: number },
): Platoon[] =>
  platoons.map((platoon): Platoon => {
    const left = platoon.departMs.filter((ms) => ms <= at && ms > at - stepS * 1000).length;
    const steps = Math.min(STEPS_MAX, platoon.steps + 1);
    const perS = platoon.perS + (left / stepS - platoon.perS) / steps;
    const departMs = platoon.departMs.filter((ms) => ms > at - FORGET_MS);
    return { ...platoon, departMs, perS, steps, departed: platoon.departed + left };
  });

/**
 * Returns the approaching vehicles that are not yet in sensor range, grouped by lane as in
 * `arrivals.expected`.
 */
export const expectedFromNeighbours = (
  platoons: readonly Platoon[],
  { intersection, links }: Street,
  { expected, read, at }: { expected: Pick<TrafficEstimate, 'flows'>; read: Read; at: number },
): TrafficEstimate['lanes'] => {
  const lanes = new Map<string, TrafficEstimate['lanes'][number]>();
  for (const { from, departMs, perS, steps, departed } of platoons) {
    const link = links.find((one) => one.from === from && one.to === intersection.id);
    if (!link || steps < STEPS_MIN || perS <= 0) continue;
    const ends = expected.flows.filter(({ group }) => link.toGroups?.includes(group));
    const comePerS = ends.reduce((sum, one) => sum + one.perS, 0);
    const part = Math.min(1, comePerS / perS);
    const freeMps = link.speedMps * FREE_SPEED_SHARE;
    const seenS = sensorRangeM(read) / freeMps;
    const left = departMs.filter((ms) => ms <= at).length;
    departMs.forEach((ms, k) => {
      const etaS = (ms - at) / 1000 + link.lengthM / freeMps;
      // The sample depends on the vehicle's sequence number, so it stays the same while the vehicle
      // approaches.
      const lot = evenSpread(departed - left + k);
      if (etaS <= seenS || etaS > seenS + AHEAD_S || lot >= part) return;
      const group = groupAtShare(ends, (lot / part) * comePerS);
      const lane = laneOf(intersection, group, lanes);
      const known = lanes.get(lane) ?? { lane, vehicles: [] };
      lanes.set(lane, known);
      known.vehicles.push({ groups: [group], etaS, waitedS: 0 });
    });
  }
  for (const { vehicles } of lanes.values()) vehicles.sort((a, b) => a.etaS - b.etaS);
  return [...lanes.values()].sort((a, b) => (a.lane < b.lane ? -1 : 1));
};

/** Returns the upstream detection range of the sensors, in metres. */
const sensorRangeM = ({ readings }: Read): number =>
  readings.reduce((most, one) => {
    if (one.kind === 'vehicle') return most;
    return Math.max(most, one.kind === 'loop' ? one.distanceM : one.farM);
  }, 0) || SENSED_M_MAX;

/** Returns the signal group whose interval in the cumulative flow contains `position`. */
const groupAtShare = (ends: TrafficEstimate['flows'], within: number): string => {
  let left = within;
  for (const { group, perS } of ends) {
    left -= perS;
    if (left < 0) return group;
  }
  return ends.at(-1)?.group ?? '';
};

/** Returns the lane of the signal group that has the fewest forecast vehicles. */
const laneOf = (
  { groups }: Intersection,
  group: string,
  lanes: ReadonlyMap<string, TrafficEstimate['lanes'][number]>,
): string => {
  const own = groups.find(({ id }) => id === group)?.movements?.map(({ from }) => from) ?? [];
  const load = (lane: string) => lanes.get(lane)?.vehicles.length ?? 0;
  return [...new Set(own)].sort((a, b) => load(a) - load(b))[0] ?? `to ${group}`;
};
