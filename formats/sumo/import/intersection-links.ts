/**
 * Finds the links between signalised intersections: the shortest path from each traffic light,
 * through unsignalised junctions, to every directly downstream traffic light. Coordination and
 * arrival forecasts need only the distance to the next stop line.
 *
 * A link is omitted if a path through another traffic light is at least as short, because traffic
 * takes that path.
 */

import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import type { Link } from '../../../protocol/district/district.ts';
import { createInternalLengthLookup } from '../network/internal-lanes.ts';
import type { SumoConnection, SumoEdge, SumoNetwork } from '../network/sumo-network.ts';
import type { SignalGroup } from './signal-groups.ts';

/**
 * Maximum length of a link between intersections. Platoons disperse over longer distances, so
 * longer links are of no use for coordination or arrival forecasts.
 */
export const STREET_M_MAX = 2000;

/** An imported traffic light and its signal groups. */
export interface ImportedLight {
  /** Id of the intersection in the district. `light` is the id of its traffic light in SUMO. */
  readonly id: string;
  readonly light: string;
  readonly groups: readonly SignalGroup[];
}

/** Returns the links between these traffic lights, in the order of the traffic lights. */
export const findIntersectionLinks = (
  lights: readonly ImportedLight[],
  network: SumoNetwork,
): Link[] => {
  const roads = buildRoadGraph(network, new Set(lights.map(({ light }) => light)));
  const indexByLight = new Map(lights.map(({ light }, k) => [light, k]));
  const links = lights.flatMap((start) =>
    [...findShortestPaths(start, roads)]
      .map(([light, way]) => ({ index: indexByLight.get(light) ?? -1, way }))
      .sort((a, b) => a.index - b.index)
      .flatMap(({ index, way }) => {
        const end = lights[index];
        return end ? [buildLink({ start, end, way }, roads)] : [];
      }),
  );
  const leaving = new Map(lights.map(({ id }): [string, Link[]] => [id, []]));
  for (const link of links) leaving.get(link.from)?.push(link);
  return links.filter((link) => !hasShorterAlternative(link, leaving));
};

interface Path {
  readonly edges: readonly string[];
  readonly lengthM: number;
}

interface RoadGraph {
  readonly lights: ReadonlySet<string>;
  readonly edges: SumoNetwork['edges'];
  readonly leaving: ReadonlyMap<string, readonly SumoConnection[]>;
  /** Returns the length of a connection's internal lanes. */
  insideM(connection: SumoConnection): number;
}

const buildRoadGraph = (network: SumoNetwork, lights: RoadGraph['lights']): RoadGraph => {
  const { edges, connections } = network;
  const leaving = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, to, direction } = connection;
    if (direction !== 't' && isStreet(edges.get(from)) && isStreet(edges.get(to))) {
      leaving.getOrInsert(from, []).push(connection);
    }
  }
  return { lights, edges, leaving, insideM: createInternalLengthLookup(network) };
};

const isStreet = (edge: SumoEdge | undefined): boolean =>
  edge?.use === 'normal' && edge.lanes.some(({ kind }) => kind === 'vehicle');

const lengthOf = (edge: SumoEdge | undefined): number => edge?.lanes[0]?.lengthM ?? 0;

/**
 * Finds the shortest path from a traffic light's stop lines to those of each downstream traffic
 * light (Dijkstra's algorithm).
 */
const findShortestPaths = (
  { light, groups }: ImportedLight,
  roads: RoadGraph,
): Map<string, Path> => {
  const pathsByLight = new Map<string, Path>();
  const visited = new Set<string>();
  const frontier: Path[] = [];
  const enqueue = (edges: readonly string[], lengthM: number) => {
    const edge = edges.at(-1) ?? '';
    if (isStreet(roads.edges.get(edge)) && lengthM <= STREET_M_MAX)
      frontier.push({ edges, lengthM });
  };
  const forward = listForwardMovements(groups);
  for (const { to } of forward) {
    enqueue([to], junctionDistanceM(to, forward, roads) + lengthOf(roads.edges.get(to)));
  }
  while (frontier.length > 0) {
    const way = frontier.splice(indexOfShortest(frontier), 1)[0];
    const last = way?.edges.at(-1) ?? '';
    if (!way || visited.has(last)) continue;
    visited.add(last);
    const outgoing = roads.leaving.get(last) ?? [];
    const nextLight = outgoing
      .map(({ signal }) => signal?.light)
      .find((next) => next !== undefined && roads.lights.has(next));
    if (nextLight !== undefined) {
      if (nextLight !== light && !pathsByLight.has(nextLight)) pathsByLight.set(nextLight, way);
      continue;
    }
    for (const connection of outgoing) {
      const lengthM = roads.insideM(connection) + lengthOf(roads.edges.get(connection.to));
      enqueue([...way.edges, connection.to], way.lengthM + lengthM);
    }
  }
  return pathsByLight;
};

const indexOfShortest = (paths: readonly Path[]): number =>
  paths.reduce((best, { lengthM }, k) => (lengthM < (paths[best]?.lengthM ?? 0) ? k : best), 0);

const movementsOf = (groups: readonly SignalGroup[]): SumoConnection[] =>
  groups.flatMap(({ signals }) => signals.flatMap(({ movements }) => movements));

/** Returns the connections of these signal groups, except U-turns, which platoons do not take. */
const listForwardMovements = (groups: readonly SignalGroup[]): SumoConnection[] =>
  movementsOf(groups).filter(({ direction }) => direction !== 't');

/** Returns the distance across the junction to an edge, preferring straight connections. */
const junctionDistanceM = (
  edge: string,
  forward: readonly SumoConnection[],
  roads: RoadGraph,
): number => {
  const into = forward.filter(({ to }) => to === edge);
  const straight = into.filter(({ direction }) => direction === 's');
  return Math.min(...(straight.length > 0 ? straight : into).map(roads.insideM));
};

const buildLink = (
  { start, end, way }: { start: ImportedLight; end: ImportedLight; way: Path },
  { edges }: RoadGraph,
): Link => {
  const streets = way.edges.flatMap((id) => edges.get(id) ?? []);
  const seconds = streets.reduce((sum, edge) => sum + lengthOf(edge) / speedOf(edge), 0);
  const metres = streets.reduce((sum, edge) => sum + lengthOf(edge), 0);
  const first = way.edges[0];
  const last = way.edges.at(-1);
  const selectIds = (groups: readonly SignalGroup[], predicate: (group: SignalGroup) => boolean) =>
    groups.filter(predicate).map(({ id }) => id);
  return {
    from: start.id,
    to: end.id,
    lengthM: roundToHundredths(way.lengthM),
    speedMps: roundToHundredths(metres / seconds),
    lanes: Math.min(...streets.map((edge) => vehicleLanes(edge).length)),
    fromGroups: selectIds(start.groups, (group) =>
      listForwardMovements([group]).some(({ to }) => to === first),
    ),
    toGroups: selectIds(end.groups, (group) =>
      movementsOf([group]).some(({ from }) => from === last),
    ),
  };
};

const vehicleLanes = ({ lanes }: SumoEdge) => lanes.filter(({ kind }) => kind === 'vehicle');

const speedOf = (edge: SumoEdge): number =>
  Math.max(...vehicleLanes(edge).map(({ speedMps }) => speedMps));

const hasShorterAlternative = (
  { from, to, lengthM }: Link,
  leaving: ReadonlyMap<string, readonly Link[]>,
): boolean =>
  (leaving.get(from) ?? []).some((first) =>
    (leaving.get(first.to) ?? []).some(
      (second) => second.to === to && first.lengthM + second.lengthM <= lengthM,
    ),
  );
