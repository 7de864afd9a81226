/**
 * Finds the links between signalised intersections: the shortest path from each traffic light,
 * through unsignalised junctions, to every directly downstream traffic light. Coordination and
 * arrival forecasts need only the distance to the next stop line.
 *
 * A link is omitted if a path through another traffic light is at least as short, because traffic
 * takes that path.
 */
import type { Link } from '../../../protocol/district/district.ts';
import { insideLengths } from '../junction-insides.ts';
import type { SumoConnection, SumoEdge, SumoNetwork } from '../sumo-network.ts';
import type { SignalGroup } from './signal-groups.ts';

/**
 * Maximum link length. Beyond it platoons have dispersed, so the link gives no useful information.
 */
export const STREET_M_MAX = 2000;

/** An imported traffic light and its signal groups. */
export interface Served {
  /** Id of the intersection in the district. `light` is the id of its traffic light in SUMO. */
  readonly id: string;
  readonly light: string;
  readonly groups: readonly SignalGroup[];
}

/** Returns the links between these traffic lights, in the order of the traffic lights. */
export const streetsBetween = (served: readonly Served[], network: SumoNetwork): Link[] => {
  const roads = roadsOf(network, new Set(served.map(({ light }) => light)));
  const places = new Map(served.map(({ light }, k) => [light, k]));
  const links = served.flatMap((start) =>
    [...waysFrom(start, roads)]
      .map(([light, way]) => ({ index: places.get(light) ?? -1, way }))
      .sort((a, b) => a.index - b.index)
      .flatMap(({ index, way }) => {
        const end = served[index];
        return end ? [linkOf({ start, end, way }, roads)] : [];
      }),
  );
  const leaving = new Map(served.map(({ id }): [string, Link[]] => [id, []]));
  for (const link of links) leaving.get(link.from)?.push(link);
  return links.filter((link) => !hasWayRound(link, leaving));
};

interface Way {
  readonly edges: readonly string[];
  readonly lengthM: number;
}

interface Roads {
  readonly lights: ReadonlySet<string>;
  readonly edges: SumoNetwork['edges'];
  readonly leaving: ReadonlyMap<string, readonly SumoConnection[]>;
  /** Returns the length of a connection's internal lanes. */
  insideM(connection: SumoConnection): number;
}

const roadsOf = (network: SumoNetwork, lights: Roads['lights']): Roads => {
  const { edges, connections } = network;
  const leaving = new Map<string, SumoConnection[]>();
  for (const connection of connections) {
    const { from, to, direction } = connection;
    if (direction !== 't' && isStreet(edges.get(from)) && isStreet(edges.get(to))) {
      const list = leaving.get(from);
      if (list) list.push(connection);
      else leaving.set(from, [connection]);
    }
  }
  return { lights, edges, leaving, insideM: insideLengths(network) };
};

const isStreet = (edge: SumoEdge | undefined): boolean =>
  edge?.use === 'normal' && edge.lanes.some(({ kind }) => kind === 'vehicle');

const lengthOf = (edge: SumoEdge | undefined): number => edge?.lanes[0]?.lengthM ?? 0;

/**
 * Finds the shortest path from a traffic light's stop lines to those of each downstream traffic
 * light (Dijkstra's algorithm).
 */
const waysFrom = ({ light, groups }: Served, roads: Roads): Map<string, Way> => {
  const found = new Map<string, Way>();
  const done = new Set<string>();
  const open: Way[] = [];
  const reach = (edges: readonly string[], lengthM: number) => {
    const edge = edges.at(-1) ?? '';
    if (isStreet(roads.edges.get(edge)) && lengthM <= STREET_M_MAX) open.push({ edges, lengthM });
  };
  for (const { to } of outward(groups)) {
    reach([to], insideTo(to, groups, roads) + lengthOf(roads.edges.get(to)));
  }
  while (open.length > 0) {
    const way = open.splice(nearest(open), 1)[0];
    const last = way?.edges.at(-1) ?? '';
    if (!way || done.has(last)) continue;
    done.add(last);
    const onward = roads.leaving.get(last) ?? [];
    const ahead = onward
      .map(({ signal }) => signal?.light)
      .find((next) => next !== undefined && roads.lights.has(next));
    if (ahead !== undefined) {
      if (ahead !== light && !found.has(ahead)) found.set(ahead, way);
      continue;
    }
    for (const connection of onward) {
      const lengthM = roads.insideM(connection) + lengthOf(roads.edges.get(connection.to));
      reach([...way.edges, connection.to], way.lengthM + lengthM);
    }
  }
  return found;
};

const nearest = (ways: readonly Way[]): number =>
  ways.reduce((best, { lengthM }, k) => (lengthM < (ways[best]?.lengthM ?? 0) ? k : best), 0);

const movementsOf = (groups: readonly SignalGroup[]): SumoConnection[] =>
  groups.flatMap(({ signals }) => signals.flatMap(({ movements }) => movements));

/** Returns the connections of these signal groups, except U-turns, which platoons do not take. */
const outward = (groups: readonly SignalGroup[]): SumoConnection[] =>
  movementsOf(groups).filter(({ direction }) => direction !== 't');

/** Returns the distance across the junction to an edge, preferring straight connections. */
const insideTo = (edge: string, groups: readonly SignalGroup[], roads: Roads): number => {
  const into = outward(groups).filter(({ to }) => to === edge);
  const straight = into.filter(({ direction }) => direction === 's');
  return Math.min(...(straight.length > 0 ? straight : into).map(roads.insideM));
};

const linkOf = (
  { start, end, way }: { start: Served; end: Served; way: Way },
  { edges }: Roads,
): Link => {
  const streets = way.edges.flatMap((id) => edges.get(id) ?? []);
  const seconds = streets.reduce((sum, edge) => sum + lengthOf(edge) / speedOf(edge), 0);
  const metres = streets.reduce((sum, edge) => sum + lengthOf(edge), 0);
  const first = way.edges[0];
  const last = way.edges.at(-1);
  const which = (groups: readonly SignalGroup[], takes: (group: SignalGroup) => boolean) =>
    groups.filter(takes).map(({ id }) => id);
  return {
    from: start.id,
    to: end.id,
    lengthM: rounded(way.lengthM),
    speedMps: rounded(metres / seconds),
    lanes: Math.min(...streets.map((edge) => vehicleLanes(edge).length)),
    fromGroups: which(start.groups, (group) => outward([group]).some(({ to }) => to === first)),
    toGroups: which(end.groups, (group) => movementsOf([group]).some(({ from }) => from === last)),
  };
};

const vehicleLanes = ({ lanes }: SumoEdge) => lanes.filter(({ kind }) => kind === 'vehicle');

const speedOf = (edge: SumoEdge): number =>
  Math.max(...vehicleLanes(edge).map(({ speedMps }) => speedMps));

const rounded = (value: number): number => Math.round(value * 100) / 100;

const hasWayRound = (
  { from, to, lengthM }: Link,
  leaving: ReadonlyMap<string, readonly Link[]>,
): boolean =>
  (leaving.get(from) ?? []).some((first) =>
    (leaving.get(first.to) ?? []).some(
      (second) => second.to === to && first.lengthM + second.lengthM <= lengthM,
    ),
  );
