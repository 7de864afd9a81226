/**
 * Finds traffic lights with no room for a queue between them. A vehicle that waits for one stands in
 * the junction of the other, so they lock each other unless their programs keep them in step.
 */
import type { SumoConnection } from '../network/sumo-network.ts';
import type { Light } from './lights.ts';
import type { RoadSearch } from './road-search.ts';

/** The length of SUMO's default car and its gap. */
const CAR_M = 7.5;
/**
 * Lights that feed each other need more room, because each queue can block the other's exit. On a
 * busy divided road, control by loops doubled the delay with room for three cars, and kept it with six.
 * A planner that knows every vehicle's position and turn needs only the room for one car.
 */
const TWO_WAY_M_MIN = 5 * CAR_M;

/** Maps the id of each such light to that of a neighbour. */
export const findCloseLights = (
  lights: readonly Light[],
  roads: RoadSearch,
  { tracksVehicles = false }: { readonly tracksVehicles?: boolean },
): Map<string, string> => {
  const ids = new Set(lights.map(({ id }) => id));
  const storagesM = new Map(lights.map((light) => [light.id, measureStoragesM(light, ids, roads)]));
  const neighbours = new Map<string, string>();
  for (const [id, ahead] of storagesM) {
    for (const [next, storageM] of ahead) {
      const needsMore = !tracksVehicles && storagesM.get(next)?.has(id);
      if (storageM < CAR_M || needsMore) neighbours.set(id, next).set(next, id);
    }
  }
  return neighbours;
};

/**
 * Returns the length of road to each next light within `TWO_WAY_M_MIN`. Drivers keep junctions clear,
 * so only edges count.
 */
const measureStoragesM = (
  { id, signals }: Light,
  ids: ReadonlySet<string>,
  roads: RoadSearch,
): Map<string, number> => {
  const laneOf = (edge: string, index: number) => roads.edges.get(edge)?.lanes[index];
  const isForCars = ({ from, fromLane, to, toLane }: SumoConnection) =>
    [laneOf(from, fromLane), laneOf(to, toLane)].every((lane) => lane?.kind === 'vehicle');
  const [byEdge, byLight] = [new Map<string, number>(), new Map<string, number>()];
  const follow = (entry: SumoConnection, beforeM: number): void => {
    const storageM = beforeM + (laneOf(entry.to, entry.toLane)?.lengthM ?? 0);
    if (storageM >= (byEdge.get(entry.to) ?? TWO_WAY_M_MIN)) return;
    byEdge.set(entry.to, storageM);
    for (const exit of roads.exitsOf(entry.to).filter(isForCars)) {
      const next = exit.signal?.light;
      if (next === undefined || !ids.has(next)) follow(exit, storageM);
      else if (next !== id) byLight.set(next, Math.min(storageM, byLight.get(next) ?? storageM));
    }
  };
  for (const movement of signals.flatMap(({ movements }) => movements).filter(isForCars))
    follow(movement, 0);
  return byLight;
};
