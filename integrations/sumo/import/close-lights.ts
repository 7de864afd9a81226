/**
 * Finds traffic lights with no room for a queue between them. A vehicle that waits for one stands in
 * the junction of the other, so they lock each other unless their programs keep them in step.
 */
import type { SumoConnection } from '../network/sumo-network.ts';
import type { Light } from './lights.ts';
import type { RoadSearch } from './road-search.ts';

/** The length of SUMO's default car and its gap. Drivers keep junctions clear, so only edges count. */
const STORAGE_M_MIN = 7.5;

/** Maps the id of each such light to that of a neighbour. */
export const findCloseLights = (
  lights: readonly Light[],
  roads: RoadSearch,
): Map<string, string> => {
  const ids = new Set(lights.map(({ id }) => id));
  const laneOf = (edge: string, index: number) => roads.edges.get(edge)?.lanes[index];
  const isForCars = ({ from, fromLane, to, toLane }: SumoConnection) =>
    [laneOf(from, fromLane), laneOf(to, toLane)].every((lane) => lane?.kind === 'vehicle');
  const neighbours = new Map<string, string>();
  for (const { id, signals } of lights) {
    const storagesM = new Map<string, number>();
    const follow = (entry: SumoConnection, beforeM: number): void => {
      const storageM = beforeM + (laneOf(entry.to, entry.toLane)?.lengthM ?? 0);
      if (storageM >= (storagesM.get(entry.to) ?? STORAGE_M_MIN)) return;
      storagesM.set(entry.to, storageM);
      for (const exit of roads.exitsOf(entry.to).filter(isForCars)) {
        const next = exit.signal?.light;
        if (next === undefined || !ids.has(next)) follow(exit, storageM);
        else if (next !== id) neighbours.set(id, next).set(next, id);
      }
    };
    for (const movement of signals.flatMap(({ movements }) => movements).filter(isForCars))
      follow(movement, 0);
  }
  return neighbours;
};
