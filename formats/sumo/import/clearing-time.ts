/**
 * Estimates how long the last vehicle of one signal group needs to get past the junction of another.
 * The speeds and lengths follow the clearing times of the German guidelines (RiLSA), with the speed
 * of turning traffic for all motor vehicles. A queue can be slower than any such speed, so between
 * two junctions this time is never the only protection (see `inner-streets.ts`).
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { JUNCTION_M, type RoadSearch, type RoadStep } from './road-search.ts';
import type { SignalGroup } from './signal-groups.ts';

const CLEARING = {
  vehicle: { speedMps: 7, lengthM: 6 },
  transit: { speedMps: 5, lengthM: 15 },
  bicycle: { speedMps: 4, lengthM: 0 },
};

export const CAR_LENGTH_M = CLEARING.vehicle.lengthM;

/** Returns the time to drive along a road at the speed limit, but at most at `speedMps`. */
export const measureTravelS = (
  steps: readonly RoadStep[],
  speedMps = Number.POSITIVE_INFINITY,
): number =>
  sumOf(
    steps.map(
      ({ edge, lengthM }) =>
        lengthM / Math.min(speedMps, Math.max(...edge.lanes.map((lane) => lane.speedMps))),
    ),
  );

/** Returns infinity if the network does not give the distance. */
export const computeClearingS = (
  search: RoadSearch,
  ending: SignalGroup,
  starting: SignalGroup,
): number => {
  const { speedMps, lengthM } = CLEARING[ending.kind === 'pedestrian' ? 'vehicle' : ending.kind];
  const targets = [...new Set(starting.signals.flatMap((signal) => signal.junctions))];
  const timesS = ending.signals.flatMap(({ movements }) =>
    movements.flatMap((movement) =>
      targets.map((target) => {
        const origin = search.edges.get(movement.from)?.end;
        const straightM = search.measureDistanceM(origin, target);
        const directS = (straightM + search.measureJunctionM(movement)) / speedMps;
        if (origin === target || !Number.isFinite(directS)) return directS;
        const road = search.listRoads(movement, target).find(({ edge }) => edge.end === target);
        const roadS = measureTravelS(road?.steps ?? [], speedMps);
        return Math.max(directS, roadS + JUNCTION_M / speedMps);
      }),
    ),
  );
  return Math.max(...timesS) + lengthM / speedMps;
};
