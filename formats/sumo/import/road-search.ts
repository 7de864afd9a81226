/** Follows the roads that traffic can take after it has entered a junction. */
import type { Point, SumoConnection, SumoEdge, SumoNetwork } from '../network/sumo-network.ts';

/** One edge of a road, and the connection by which traffic enters it. */
export interface RoadStep {
  readonly entry: SumoConnection;
  readonly edge: SumoEdge;
  /** The length of the edge and of the path across the junction before it. */
  readonly lengthM: number;
}

export interface Road {
  readonly steps: readonly RoadStep[];
  /** The last edge. */
  readonly edge: SumoEdge;
  readonly lengthM: number;
  /** True if traffic can turn off before the last edge. */
  readonly hasFork: boolean;
}

export interface RoadSearch {
  readonly edges: SumoNetwork['edges'];
  /** The connections from normal edges to normal edges at the end of an edge, or in a junction. */
  exitsOf(edge: string): readonly SumoConnection[];
  movementsAt(junction: string): readonly SumoConnection[];
  /** The straight line between two junctions. Infinite if the network lacks one of them. */
  measureDistanceM(from: string | undefined, to: string): number;
  measureJunctionM(movement: SumoConnection): number;
  /**
   * Returns one road to each edge that a movement leads to, fewest edges first. A road ends at
   * `target`, or where it has become a detour on the way there.
   */
  listRoads(start: SumoConnection, target: string): Road[];
}

/** The path across a junction in a network without internal lanes. */
export const JUNCTION_M = 20;
/** Beyond a fork, a road that is this much longer than the straight line goes around a block. */
const DETOUR_MAX = 3;

export const createRoadSearch = ({ edges, junctions, connections }: SumoNetwork): RoadSearch => {
  const positions = new Map<string | undefined, Point>(
    junctions.map(({ id, position }) => [id, position]),
  );
  const lanes = new Map(
    [...edges.values()].flatMap((edge) => edge.lanes).map((one) => [one.id, one]),
  );
  const isNormal = (id: string) => edges.get(id)?.use === 'normal';
  const movements = connections.filter(
    ({ from, to, isDetectorLink }) => isNormal(from) && isNormal(to) && !isDetectorLink,
  );
  const internal = Map.groupBy(
    connections.filter(({ from }) => !isNormal(from)),
    ({ from }) => from,
  );
  const byEdge = Map.groupBy(movements, ({ from }) => from);
  const byJunction = Map.groupBy(movements, ({ from }) => edges.get(from)?.end);
  const exitsOf = (edge: string) => byEdge.get(edge) ?? [];
  const measureJunctionM = ({ via = '' }: SumoConnection): number => {
    const second = internal.get(via.replace(/_\d+$/, ''))?.[0]?.via ?? '';
    return (lanes.get(via)?.lengthM ?? JUNCTION_M) + (lanes.get(second)?.lengthM ?? 0);
  };
  const measureDistanceM: RoadSearch['measureDistanceM'] = (one, other) => {
    const [from, to] = [positions.get(one), positions.get(other)];
    return from && to ? Math.hypot(to[0] - from[0], to[1] - from[1]) : Number.POSITIVE_INFINITY;
  };
  const listRoads: RoadSearch['listRoads'] = (start, target) => {
    const limitM = DETOUR_MAX * (measureDistanceM(edges.get(start.from)?.end, target) + JUNCTION_M);
    const open = new Map<string, Road>();
    const extend = (before: Omit<Road, 'edge'>, entry: SumoConnection) => {
      const edge = edges.get(entry.to);
      if (!edge || open.has(edge.id)) return;
      const step = {
        entry,
        edge,
        lengthM: measureJunctionM(entry) + (edge.lanes[0]?.lengthM ?? 0),
      };
      const steps = [...before.steps, step];
      open.set(edge.id, { ...before, steps, edge, lengthM: before.lengthM + step.lengthM });
    };
    const isDetour = ({ hasFork, lengthM }: Road) => hasFork && lengthM > limitM;
    extend({ steps: [], lengthM: 0, hasFork: false }, start);
    for (const road of open.values()) {
      if (isDetour(road) || road.edge.end === target) continue;
      const next = exitsOf(road.edge.id).filter(({ direction }) => direction !== 't');
      const hasFork = road.hasFork || next.some(({ to }) => to !== next[0]?.to);
      for (const entry of next) extend({ ...road, hasFork }, entry);
    }
    return [...open.values()].filter((road) => !isDetour(road));
  };
  return {
    edges,
    exitsOf,
    movementsAt: (junction) => byJunction.get(junction) ?? [],
    measureDistanceM,
    measureJunctionM,
    listRoads,
  };
};
