/**
 * Finds the corridors of a district from its links. A corridor is a straight street through two or
 * more intersections. For each direction, it lists the signal groups that control through traffic.
 */
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { Streets } from '../district-view.ts';
import { crossingsOf, direction, type Vector } from '../geometry.ts';

/** Cosine of the maximum bend at which a street still counts as straight. */
const STRAIGHT = Math.cos((50 * Math.PI) / 180);

/** A stop line on the path of through traffic. */
export interface Stop {
  readonly intersection: Intersection;
  /** Distance from the first intersection of the corridor. */
  readonly distanceM: number;
  /** Travel time from the first stop line in this direction, at the link speeds. */
  readonly travelMs: number;
  /** The signal groups that control through traffic. */
  readonly groups: readonly string[];
}

/** One direction of travel along a corridor. */
export interface Way {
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
   * The directions of travel, up and down the time-space diagram. A one-way street has only one.
   */
  readonly ways: readonly Way[];
}

/**
 * Returns the corridors of a district, sorted by number of intersections and then by length, both
 * descending.
 */
export const corridorsOf = ({ intersections, links }: Streets): Corridor[] => {
  const known = new Map(intersections.map((one) => [one.id, one]));
  const map: Web = { known, links: linksBetween(known, links) };
  const found = new Map<string, string[]>();
  for (const { from, to } of map.links.values()) {
    const path = ordered(extended(map, extended(map, [from, to]).toReversed()), known);
    found.set(path.join(' '), path);
  }
  const crossings = new Map(crossingsOf(intersections, links).map((one) => [one.id, one]));
  const straightOf = (id: string, towards: Vector) =>
    (crossings.get(id)?.heads ?? [])
      .filter((head) => head.kind !== 'pedestrian' && !head.isLost)
      .filter((head) => dot(head.towards, towards) > STRAIGHT && /^$|s/.test(head.turns))
      .map(({ group }) => group);
  return [...found.entries()]
    .map(([id, path]) => corridorAlong(id, path, map, straightOf))
    .filter(({ ways }) => ways.length > 0)
    .sort(
      (a, b) =>
        b.stops.length - a.stops.length ||
        (b.stops.at(-1)?.distanceM ?? 0) - (a.stops.at(-1)?.distanceM ?? 0) ||
        (a.id < b.id ? -1 : 1),
    );
};

interface Web {
  readonly known: ReadonlyMap<string, Intersection>;
  readonly links: ReadonlyMap<string, Link>;
}

const key = (from: string, to: string) => `${from} ${to}`;

const linksBetween = (known: ReadonlyMap<string, Intersection>, links: readonly Link[]) =>
  new Map(
    links
      .filter(({ from, to }) => from !== to && known.has(from) && known.has(to))
      .map((link) => [key(link.from, link.to), link]),
  );

const placeOf = ({ known }: Web, id: string): Vector => {
  const [x, y] = known.get(id)?.position ?? [0, 0];
  return { x, y };
};

const dot = (a: Vector, b: Vector): number => a.x * b.x + a.y * b.y;

/** Extends a path for as long as the street continues straight ahead. */
const extended = (map: Web, path: readonly string[]): string[] => {
  const [before = '', last = ''] = path.slice(-2);
  const heading = direction(placeOf(map, before), placeOf(map, last));
  let best: { id: string; cosine: number } | undefined;
  for (const { from, to } of map.links.values()) {
    const id = from === last ? to : to === last ? from : undefined;
    if (id === undefined || path.includes(id)) continue;
    const cosine = dot(heading, direction(placeOf(map, last), placeOf(map, id)));
    if (cosine > (best?.cosine ?? STRAIGHT)) best = { id, cosine };
  }
  return best ? extended(map, [...path, best.id]) : [...path];
};

/**
 * Orients a path from west to east or from south to north, so that each corridor is found only
 * once.
 */
const ordered = (path: string[], known: ReadonlyMap<string, Intersection>): string[] => {
  const { x, y } = headingOf(path, known);
  const isForward = Math.abs(x) >= Math.abs(y) ? x > 0 : y > 0;
  const isLevel = x === 0 && y === 0;
  const keeps = isLevel ? (path[0] ?? '') < (path.at(-1) ?? '') : isForward;
  return keeps ? path : path.toReversed();
};

const headingOf = (path: readonly string[], known: ReadonlyMap<string, Intersection>): Vector => {
  const [a = [0, 0], b = [0, 0]] = [path[0], path.at(-1)].map(
    (id) => known.get(id ?? '')?.position,
  );
  return { x: b[0] - a[0], y: b[1] - a[1] };
};

type StraightOf = (id: string, towards: Vector) => readonly string[];

const corridorAlong = (
  id: string,
  path: readonly string[],
  map: Web,
  straightOf: StraightOf,
): Corridor => {
  let distanceM = 0;
  const stops = path.map((one, k) => {
    const before = path[k - 1];
    if (before !== undefined) {
      const link = map.links.get(key(before, one)) ?? map.links.get(key(one, before));
      distanceM += link?.lengthM ?? 0;
    }
    return { intersection: map.known.get(one) as Intersection, distanceM };
  });
  const ways = [stops, stops.toReversed()].flatMap((some) => wayAlong(some, map, straightOf) ?? []);
  return { id, stops, ways };
};

const wayAlong = (stops: Corridor['stops'], map: Web, straightOf: StraightOf): Way | undefined => {
  const ids = stops.map(({ intersection }) => intersection.id);
  const links = ids.slice(1).map((to, k) => map.links.get(key(ids[k] as string, to)));
  if (links.some((link) => link === undefined)) return undefined;
  const travels = (links as Link[]).map(({ lengthM, speedMps }) => (lengthM / speedMps) * 1000);
  const placed = stops.map((stop, k) => ({
    ...stop,
    travelMs: travels.slice(0, k).reduce((sum, ms) => sum + ms, 0),
    groups: throughGroups(stop.intersection, {
      into: links[k - 1],
      out: links[k],
      straight: straightOf(stop.intersection.id, comingFrom(map, ids, k)),
    }),
  }));
  const lengthM = (links as Link[]).reduce((sum, link) => sum + link.lengthM, 0);
  const travelMs = travels.reduce((sum, ms) => sum + ms, 0);
  const speedMps = (lengthM / travelMs) * 1000;
  return { name: nameOf(headingOf(ids, map.known)), stops: placed, speedMps };
};

/**
 * Returns the direction from which traffic approaches the `k`-th intersection. For the first
 * intersection, the street is assumed to extend straight back.
 */
const comingFrom = (map: Web, ids: readonly string[], k: number): Vector => {
  const here = placeOf(map, ids[k] as string);
  const before = ids[k - 1];
  if (before !== undefined) return direction(here, placeOf(map, before));
  return direction(placeOf(map, ids[k + 1] as string), here);
};

interface Passing {
  readonly into: Link | undefined;
  readonly out: Link | undefined;
  /** The signal groups for through traffic, as inferred from the map geometry. */
  readonly straight: readonly string[];
}

/**
 * Returns the signal groups that the incoming and outgoing links specify for through traffic. At
 * the ends of the corridor, falls back to the groups inferred from the map geometry.
 */
const throughGroups = (intersection: Intersection, { into, out, straight }: Passing): string[] => {
  const drains = into?.toGroups;
  const feeds = out?.fromGroups;
  const named = intersection.groups
    .filter(({ kind, id }) => kind !== 'pedestrian' && (drains?.includes(id) ?? true))
    .filter(({ id }) => feeds?.includes(id) ?? true)
    .map(({ id }) => id);
  if (drains && feeds && named.length > 0) return named;
  const onward = named.filter((id) => straight.includes(id));
  return onward.length > 0 ? onward : [...straight];
};

const nameOf = ({ x, y }: Vector): string => {
  if (Math.abs(x) >= Math.abs(y)) return x >= 0 ? 'eastbound' : 'westbound';
  return y > 0 ? 'northbound' : 'southbound';
};
