/**
 * Estimates the green that people need to cross at a light whose scenario has no crossings, as most
 * scenarios for vehicles have none. They start with the parallel traffic, and its path through the
 * junction is at least as long as the street is wide.
 */
import { WALK_S } from '../../formats/sumo/import/phase-classes.ts';
import { WALK_MPS } from '../../formats/sumo/import/signal-times.ts';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';

/** The walk plus the time to cross, by link index. */
export type UnstatedCrossings = ReadonlyMap<number, number>;

/** Returns a function that has no estimate for a light with crossings, or without internal lanes. */
export const createCrossingEstimator = ({ edges, connections }: SumoNetwork) => {
  const lanes = [...edges.values()].flatMap((edge) => edge.lanes);
  const lengthsM = new Map(lanes.map(({ id, lengthM }) => [id, lengthM]));
  const byLight = Map.groupBy(connections, ({ signal }) => signal?.light);
  return ({ light, stated }: SumoProgram): UnstatedCrossings => {
    const own = byLight.get(light) ?? [];
    if (stated?.crossings?.length || own.some(({ to }) => edges.get(to)?.use === 'crossing'))
      return new Map();
    const throughEdges = own.flatMap(({ from, direction }) => (direction === 's' ? from : []));
    // On the stem of a T junction, people cross with the turns.
    const parallel = own.filter(
      ({ from, direction }) => direction === 's' || !throughEdges.includes(from),
    );
    const estimates = new Map<number, number>();
    for (const { signal, via = '' } of parallel) {
      const lengthM = lengthsM.get(via);
      if (!signal || lengthM === undefined) continue;
      const neededS = Math.ceil(WALK_S + lengthM / WALK_MPS);
      estimates.set(signal.link, Math.max(neededS, estimates.get(signal.link) ?? 0));
    }
    return estimates;
  };
};
