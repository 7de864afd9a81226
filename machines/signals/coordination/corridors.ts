/**
 * Finds the corridors of a district: streets on which traffic continues straight from one
 * intersection to the next. `plan-builder.ts` coordinates them, and time-space diagrams show them.
 */
import type { Intersection, Link } from '../../../protocol/district/district.ts';

export interface Corridor {
  readonly stops: readonly string[];
  readonly out: readonly Link[];
  /**
   * The inbound links, in the same order as the outbound links in `out`. Empty on a one-way street.
   */
  readonly back: readonly Link[];
}

/** Cosine of the sharpest bend that a corridor may contain (60 degrees). */
const BEND_COSINE_MIN = 0.5;
/**
 * Maximum number of intersections in a corridor. A longer street is split into consecutive
 * corridors, because its green band would be too narrow.
 */
const STOPS_MAX = 12;

export interface CorridorOptions {
  /**
   * Follows a street beyond `STOPS_MAX`, and through signals where no single group connects its two
   * links, such as a controller of two junctions. The planner cannot time one band across those.
   */
  readonly wholeStreets?: boolean;
}

/**
 * Returns all corridors without duplicates, sorted by descending number of lanes. Each corridor has
 * at least two intersections.
 */
export const findCorridors = (
  intersections: readonly Intersection[],
  links: readonly Link[],
  { wholeStreets = false }: CorridorOptions = {},
): Corridor[] => {
  const positions = new Map(intersections.map(({ id, position }) => [id, position]));
  const validLinks = deduplicateLinks(
    links.filter(({ from, to }) => positions.has(from) && positions.has(to)),
  );
  const next = matchSuccessors(validLinks, positions, wholeStreets ? () => true : feeds);
  const stopsMax = wholeStreets ? Number.POSITIVE_INFINITY : STOPS_MAX;
  const successors = new Set(next.values());
  const usedLinks = new Set<Link>();
  const linksByEnds = new Map(validLinks.map((link) => [`${link.from} ${link.to}`, link]));
  const reverseOf = ({ from, to }: Link) => linksByEnds.get(`${to} ${from}`);
  const corridors: Corridor[] = [];
  // Start with the links that have no predecessor. Any links that are still unused afterwards form
  // closed loops.
  for (const start of [...validLinks.filter((link) => !successors.has(link)), ...validLinks]) {
    for (const out of splitChain(followChain(start, next, usedLinks), reverseOf, stopsMax)) {
      const back = out.flatMap((link) => reverseOf(link) ?? []);
      const isTwoWay = back.length === out.length;
      for (const link of isTwoWay ? back : []) usedLinks.add(link);
      const stops = [out[0]?.from ?? '', ...out.map(({ to }) => to)];
      corridors.push({ stops, out, back: isTwoWay ? back : [] });
    }
  }
  const countLanes = ({ out, back }: Corridor) =>
    [...out, ...back].reduce((sum, link) => sum + (link.lanes ?? 1), 0);
  return corridors.sort((a, b) => countLanes(b) - countLanes(a));
};

/**
 * Removes self-loops and keeps only the shortest of parallel links. The result is sorted, so it
 * does not depend on the order of the nodes.
 */
const deduplicateLinks = (links: readonly Link[]): Link[] => {
  const key = ({ from, to }: Link) => `${from} ${to}`;
  const sorted = [...links].sort((a, b) =>
    key(a) === key(b) ? a.lengthM - b.lengthM : key(a) < key(b) ? -1 : 1,
  );
  return sorted.filter(
    (link, k) => link.from !== link.to && (k === 0 || key(sorted[k - 1] as Link) !== key(link)),
  );
};

type Positions = ReadonlyMap<string, readonly [number, number]>;

/**
 * Maps each link to the link that continues it straight ahead. The straightest pairs are matched
 * first, and each link has at most one predecessor.
 */
const matchSuccessors = (
  links: readonly Link[],
  positions: Positions,
  canContinue: typeof feeds,
): Map<Link, Link> => {
  const outgoing = new Map<string, Link[]>();
  for (const link of links) outgoing.getOrInsert(link.from, []).push(link);
  const pairs = links.flatMap((before) =>
    (outgoing.get(before.to) ?? [])
      .filter((after) => after.to !== before.from && canContinue(before, after))
      .map((after) => ({ before, after, straight: computeBendCosine(before, after, positions) }))
      .filter(({ straight }) => straight >= BEND_COSINE_MIN),
  );
  pairs.sort((a, b) => b.straight - a.straight);
  const next = new Map<Link, Link>();
  const successors = new Set<Link>();
  for (const { before, after } of pairs) {
    if (next.has(before) || successors.has(after)) continue;
    next.set(before, after);
    successors.add(after);
  }
  return next;
};

const feeds = ({ toGroups }: Link, { fromGroups }: Link): boolean =>
  !toGroups || !fromGroups || toGroups.some((group) => fromGroups.includes(group));

/**
 * Returns the cosine of the angle between two links. Links with unknown positions count as
 * straight.
 */
const computeBendCosine = (before: Link, after: Link, positions: Positions): number => {
  const [a, b, c] = [before.from, before.to, after.to].map((id) => positions.get(id) ?? [0, 0]);
  const [x, y] = [(b?.[0] ?? 0) - (a?.[0] ?? 0), (b?.[1] ?? 0) - (a?.[1] ?? 0)];
  const [v, w] = [(c?.[0] ?? 0) - (b?.[0] ?? 0), (c?.[1] ?? 0) - (b?.[1] ?? 0)];
  const size = Math.hypot(x, y) * Math.hypot(v, w);
  return size === 0 ? 1 : (x * v + y * w) / size;
};

/**
 * Follows consecutive links from `start` until it reaches a link that is already used or an
 * intersection that it has already visited.
 */
const followChain = (start: Link, next: ReadonlyMap<Link, Link>, usedLinks: Set<Link>): Link[] => {
  const chain: Link[] = [];
  const seen = new Set([start.from]);
  for (let link: Link | undefined = start; link && !usedLinks.has(link); link = next.get(link)) {
    if (seen.has(link.to)) break;
    seen.add(link.to);
    usedLinks.add(link);
    chain.push(link);
  }
  return chain;
};

/**
 * Splits a chain of links where it changes between one-way and two-way, and where it exceeds
 * `stopsMax` intersections.
 */
const splitChain = (
  chain: readonly Link[],
  reverseOf: (link: Link) => Link | undefined,
  stopsMax: number,
): Link[][] => {
  const pieces: Link[][] = [];
  for (const [k, link] of chain.entries()) {
    const before = chain[k - 1];
    const piece = pieces.at(-1);
    const isSameKind = before && !reverseOf(before) === !reverseOf(link);
    if (piece && isSameKind && piece.length < stopsMax - 1) piece.push(link);
    else pieces.push([link]);
  }
  return pieces;
};
