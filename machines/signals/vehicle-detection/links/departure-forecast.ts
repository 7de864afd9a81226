/**
 * Lists the vehicles that leave towards each neighbouring intersection, which expects them as
 * platoons (`platoon-forecast.ts`). Pure helper functions for `arrivals.ts`.
 *
 * Where the sensors detect arrivals, a departure is predicted. Elsewhere it is announced once the
 * stop line has counted or inferred it, so that the stop line serves as the neighbour's advance loop.
 */
import { isGreen, isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import {
  DEPARTING_MAX,
  FORECAST_S_MAX,
} from '../../../../protocol/district/events/signal-messages.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import { assignGroup, type LaneTrack } from '../lanes/lane-track.ts';
import type { TrafficEstimate } from '../lanes/traffic-estimate.ts';
import type { Forecast, Neighbourhood } from './platoon-forecast.ts';

/** A forecast has no past times. A receiver might not count a departure that is due on receipt. */
const JUST_LEFT_S = 0.1;

/** Returns the signal group of each vehicle that has left the lanes since the last sensor update. */
export const listDepartures = (
  before: readonly LaneTrack[],
  now: readonly LaneTrack[],
  lamps: Lamps,
): string[] =>
  now.flatMap((track) => {
    const previous = before.find(({ lane }) => lane === track.lane);
    if (!previous) return [];
    const lit = track.groups.filter((group) => isLit(lamps[group] ?? 'red'));
    const length = Math.min(DEPARTING_MAX, track.departed - previous.departed);
    return Array.from({ length }, (_, k) => {
      const guess = assignGroup(previous, k);
      return lit.includes(guess) ? guess : (lit[0] ?? guess);
    });
  });

interface Departures {
  /** The vehicles whose departure can be predicted. */
  readonly expected: Pick<TrafficEstimate, 'lanes'>;
  /** The signal group of each other vehicle that has left since the last forecast. */
  readonly departed?: readonly string[];
  readonly lamps: Lamps;
}

/** Returns the departures towards each neighbour, up to the end of the current greens. */
export const forecastDepartures = (
  { intersection: { id }, links }: Neighbourhood,
  { expected, departed = [], lamps }: Departures,
): Forecast['streets'] => {
  const predicted = expected.lanes.flatMap(({ vehicles }) => {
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
  const leaving = [
    ...departed.map((group) => ({ groups: [group], inS: JUST_LEFT_S })),
    ...predicted,
  ];
  return links
    .filter(({ from, to }) => from === id && to !== id)
    .map(({ to, fromGroups }) => ({
      to,
      departS: leaving
        .filter(({ groups }) => groups.some((group) => fromGroups?.includes(group)))
        .map(({ inS }) => Math.round(inS * 10) / 10)
        .sort((a, b) => a - b)
        .slice(0, DEPARTING_MAX),
    }))
    .filter(({ departS }) => departS.length > 0);
};
