/**
 * Lays out the planner's corridors for diagrams and studies: the distance of each stop line and, for
 * each direction, the travel times and the signal groups that control through traffic.
 */
import {
  type CorridorOptions,
  findCorridors,
} from '../../machines/signals/coordination/corridors.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';
import { streetOf } from '../../protocol/district/queries.ts';
import { direction, dot, type Vector } from '../traffic/approaches.ts';
import { layOutIntersections } from '../traffic/intersection-layout.ts';

/** Cosine of the largest angle between a street and a signal head that faces its through traffic. */
const STRAIGHT_COSINE_MIN = Math.cos((50 * Math.PI) / 180);

/** A stop line on the path of through traffic. */
export interface Stop {
  readonly intersection: Intersection;
  /** Distance from the first intersection of the corridor. */
  readonly distanceM: number;
  /**
   * Travel time from the first stop line of this direction to this stop line, at the speeds
   * specified for the links.
   */
  readonly travelMs: number;
  /** The signal groups that control through traffic. */
  readonly groups: readonly string[];
}

/** One direction of travel along a corridor. */
export interface CorridorDirection {
  /** Compass direction of travel, such as `eastbound`. */
  readonly name: string;
  readonly stops: readonly Stop[];
  /** Mean speed over the whole corridor in this direction, in metres per second. */
  readonly speedMps: number;
}

export interface Corridor {
  readonly id: string;
  readonly stops: readonly { readonly intersection: Intersection; readonly distanceM: number }[];
  /**
   * The corridor's directions of travel, which are drawn upwards and downwards in the time-space
   * diagram. A one-way street has only one direction.
   */
  readonly ways: readonly CorridorDirection[];
}

/**
 * Returns the corridors of a district, sorted by number of intersections and then by length, both
 * descending.
 */
export const layOutCorridors = (
  {
    intersections,
    links,
  }: {
    readonly intersections: readonly Intersection[];
    readonly links: readonly Link[];
  },
  options?: CorridorOptions,
): Corridor[] => {
  const byId = new Map(intersections.map((one) => [one.id, one]));
  const corridors = findCorridors(intersections, links, options);
  const used = corridors.flatMap(({ out, back }) => [...out, ...back]);
  const graph = { byId, links: new Map(used.map((link) => [linkKey(link.from, link.to), link])) };
  const byLinks = createGroupFinder(intersections, links);
  // If a group serves two approaches and only one has a link, only its names reveal the other.
  const byNames = createGroupFinder(intersections, []);
  const findStraightGroups: StraightGroupFinder = (id, towards) => {
    const groups = byLinks(id, towards);
    if (groups.length > 0) return groups;
    const candidates = byId.get(id)?.groups.filter(mayServeTwoApproaches) ?? [];
    return byNames(id, towards).filter((group) => candidates.some((one) => one.id === group));
  };
  return corridors
    .map(({ stops }) => buildCorridor(orientPath(stops, byId), graph, findStraightGroups))
    .sort(
      (a, b) =>
        b.stops.length - a.stops.length ||
        (b.stops.at(-1)?.distanceM ?? 0) - (a.stops.at(-1)?.distanceM ?? 0) ||
        (a.id < b.id ? -1 : 1),
    );
};

interface StreetGraph {
  readonly byId: ReadonlyMap<string, Intersection>;
  readonly links: ReadonlyMap<string, Link>;
}

const linkKey = (from: string, to: string) => `${from} ${to}`;

const positionOf = ({ byId }: StreetGraph, id: string): Vector => {
  const [x, y] = byId.get(id)?.position ?? [0, 0];
  return { x, y };
};

/** Orients a path from west to east or from south to north. */
const orientPath = (path: readonly string[], byId: ReadonlyMap<string, Intersection>) => {
  const { x, y } = computeHeading(path, byId);
  const isForward = Math.abs(x) >= Math.abs(y) ? x > 0 : y > 0;
  const hasNoHeading = x === 0 && y === 0;
  const isOriented = hasNoHeading ? (path[0] ?? '') < (path.at(-1) ?? '') : isForward;
  return isOriented ? path : path.toReversed();
};

const computeHeading = (
  path: readonly string[],
  byId: ReadonlyMap<string, Intersection>,
): Vector => {
  const [a = [0, 0], b = [0, 0]] = [path[0], path.at(-1)].map((id) => byId.get(id ?? '')?.position);
  return { x: b[0] - a[0], y: b[1] - a[1] };
};

type StraightGroupFinder = (id: string, towards: Vector) => readonly string[];

const createGroupFinder = (
  intersections: readonly Intersection[],
  links: readonly Link[],
): StraightGroupFinder => {
  const layouts = new Map(layOutIntersections(intersections, links).map((one) => [one.id, one]));
  return (id, towards) =>
    (layouts.get(id)?.heads ?? [])
      .filter((head) => head.kind !== 'pedestrian' && !head.hasUnknownApproach)
      .filter((head) => dot(head.towards, towards) > STRAIGHT_COSINE_MIN && /^$|s/.test(head.turns))
      .map(({ group }) => group);
};

const buildCorridor = (
  path: readonly string[],
  graph: StreetGraph,
  findStraightGroups: StraightGroupFinder,
): Corridor => {
  let distanceM = 0;
  const stops = path.map((one, k) => {
    const previous = path[k - 1];
    if (previous !== undefined) {
      const link =
        graph.links.get(linkKey(previous, one)) ?? graph.links.get(linkKey(one, previous));
      distanceM += link?.lengthM ?? 0;
    }
    return { intersection: graph.byId.get(one) as Intersection, distanceM };
  });
  const ways = [stops, stops.toReversed()].flatMap(
    (orderedStops) => buildDirection(orderedStops, graph, findStraightGroups) ?? [],
  );
  return { id: path.join(' '), stops, ways };
};

const buildDirection = (
  stops: Corridor['stops'],
  graph: StreetGraph,
  findStraightGroups: StraightGroupFinder,
): CorridorDirection | undefined => {
  const ids = stops.map(({ intersection }) => intersection.id);
  const links = ids.slice(1).map((to, k) => graph.links.get(linkKey(ids[k] as string, to)));
  if (links.some((link) => link === undefined)) return undefined;
  const travelTimesMs = (links as Link[]).map(
    ({ lengthM, speedMps }) => (lengthM / speedMps) * 1000,
  );
  const timedStops = stops.map((stop, k) => ({
    ...stop,
    travelMs: sumOf(travelTimesMs.slice(0, k)),
    groups: findThroughGroups(stop.intersection, {
      into: links[k - 1],
      out: links[k],
      back: graph.links.get(linkKey(ids[k + 1] ?? '', stop.intersection.id)),
      straight: findStraightGroups(stop.intersection.id, computeUpstreamDirection(graph, ids, k)),
    }),
  }));
  const lengthM = (links as Link[]).reduce((sum, link) => sum + link.lengthM, 0);
  const travelMs = sumOf(travelTimesMs);
  const speedMps = (lengthM / travelMs) * 1000;
  return { name: formatHeading(computeHeading(ids, graph.byId)), stops: timedStops, speedMps };
};

/**
 * Returns the direction from which traffic approaches the `k`-th intersection. The street is
 * assumed to continue in a straight line upstream of the first intersection.
 */
const computeUpstreamDirection = (
  graph: StreetGraph,
  ids: readonly string[],
  k: number,
): Vector => {
  const here = positionOf(graph, ids[k] as string);
  const previous = ids[k - 1];
  if (previous !== undefined) return direction(here, positionOf(graph, previous));
  return direction(positionOf(graph, ids[k + 1] as string), here);
};

interface ThroughMovement {
  readonly into: Link | undefined;
  readonly out: Link | undefined;
  /** The link in the opposite direction to `out`. */
  readonly back: Link | undefined;
  /** The signal groups for through traffic, as inferred from the map geometry. */
  readonly straight: readonly string[];
}

/**
 * Returns the signal groups that control through traffic, as specified by the incoming and outgoing
 * links. At the ends of the corridor, the signal groups are inferred from the map geometry instead,
 * or else taken from the only link.
 */
const findThroughGroups = (
  intersection: Intersection,
  { into, out, back, straight }: ThroughMovement,
): string[] => {
  const incomingGroups = into?.toGroups;
  const outgoingGroups = out?.fromGroups;
  const specified = intersection.groups
    .filter(({ kind, id }) => kind !== 'pedestrian' && (incomingGroups?.includes(id) ?? true))
    .filter(({ id }) => outgoingGroups?.includes(id) ?? true)
    .map(({ id }) => id);
  if (incomingGroups && outgoingGroups && specified.length > 0) return specified;
  const onward = specified.filter((id) => straight.includes(id));
  const named = intersection.groups
    .filter(({ id }) => (incomingGroups || outgoingGroups) && specified.includes(id))
    .filter(mayServeTwoApproaches)
    .map(({ id }) => id);
  // A group that also serves the oncoming traffic belongs to this street, not to a side street.
  const twoWay = named.filter((id) => back?.toGroups?.includes(id));
  return [onward, [...straight], twoWay].find(({ length }) => length > 0) ?? named;
};

/** The geometry places a group of one approach. If that is not straight ahead, it is a side street. */
const mayServeTwoApproaches = ({ movements }: Group): boolean =>
  !movements || new Set(movements.map(({ from }) => streetOf(from))).size > 1;

const formatHeading = ({ x, y }: Vector): string => {
  if (Math.abs(x) >= Math.abs(y)) return x >= 0 ? 'eastbound' : 'westbound';
  return y > 0 ? 'northbound' : 'southbound';
};
