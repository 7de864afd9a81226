/**
 * Computes the offsets of a plan. Green bands are assigned to one corridor at a time.
 * Where corridors cross, all intersections that are already coordinated with each
 * other are shifted together. Pure helper functions for `plan-builder.ts`.
 *
 * All corridors share one cycle length. With a cycle length per corridor, an intersection on two
 * corridors could not match both.
 */
import { mod } from '../../../protocol/arithmetic.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { greenGroupsOf, streetOf } from '../../../protocol/district/queries.ts';
import { type BandStop, type GreenWindow, maximiseBandwidth } from './bandwidth.ts';
import type { Corridor } from './corridors.ts';
import { computeGreenWindows, type StageWindow } from './green-windows.ts';

/** An intersection with its planned splits, and the start and green time of each stage. */
export interface SplitIntersection {
  readonly intersection: Intersection;
  readonly splits: IntersectionPlan['splits'];
  readonly windows: readonly StageWindow[];
}

/**
 * Returns the offset of each intersection. In each set of coordinated intersections, the one with
 * the lowest id has offset 0.
 */
export const computePlanOffsets = (
  planned: readonly SplitIntersection[],
  corridors: readonly Corridor[],
  cycleS: number,
): Map<string, number> => {
  const intersections = new Map(planned.map((one) => [one.intersection.id, one]));
  const offsets = new Map(planned.map(({ intersection }) => [intersection.id, 0]));
  /**
   * Maps each intersection to the set of intersections whose offsets are already fixed relative to
   * it. Members of a set share the same array.
   */
  const coordinatedSets = new Map(planned.map(({ intersection: { id } }) => [id, [id]]));
  for (const corridor of corridors) {
    for (const segment of splitAtCoordinated(corridor, coordinatedSets)) {
      const stops = buildBandStops(segment, { intersections, offsets, cycleS });
      const { offsetsS } = maximiseBandwidth(stops, cycleS);
      const mergedSet = segment.stops.flatMap((stop, k) => {
        const others = coordinatedSets.get(stop) ?? [];
        for (const id of others) offsets.set(id, (offsets.get(id) ?? 0) + (offsetsS[k] ?? 0));
        return others;
      });
      for (const id of mergedSet) coordinatedSets.set(id, mergedSet);
    }
  }
  const normalisedOffsets = new Map<string, number>();
  for (const others of new Set(coordinatedSets.values())) {
    const first = others.reduce((a, b) => (b < a ? b : a));
    for (const id of others) {
      const fromS = (offsets.get(id) ?? 0) - (offsets.get(first) ?? 0);
      normalisedOffsets.set(id, (Math.round(mod(fromS, cycleS) * 10) / 10) % cycleS);
    }
  }
  return normalisedOffsets;
};

type IntersectionsById = ReadonlyMap<string, SplitIntersection>;

/**
 * Splits a corridor into segments, so that no segment contains two intersections whose relative
 * offset is already fixed.
 */
const splitAtCoordinated = (
  { stops, out, back }: Corridor,
  coordinatedSets: ReadonlyMap<string, readonly string[]>,
): Corridor[] => {
  const starts: number[] = [0];
  stops.forEach((stop, k) => {
    const segmentStops = stops.slice(starts.at(-1) ?? 0, k);
    if (segmentStops.some((other) => coordinatedSets.get(other) === coordinatedSets.get(stop)))
      starts.push(k);
  });
  return starts
    .map((from, k) => ({ from, until: starts[k + 1] ?? stops.length }))
    .filter(({ from, until }) => until - from > 1)
    .map(({ from, until }) => ({
      stops: stops.slice(from, until),
      out: out.slice(from, until - 1),
      back: back.slice(from, until - 1),
    }));
};

/**
 * Builds the input for a corridor's bandwidth optimisation. Each intersection's green windows are
 * shifted by the offset that it has been assigned so far.
 */
const buildBandStops = (
  { stops: ids, out, back }: Corridor,
  network: {
    intersections: IntersectionsById;
    offsets: ReadonlyMap<string, number>;
    cycleS: number;
  },
): BandStop[] => {
  const isTwoWay = back.length > 0;
  let [outS, backS] = [0, 0];
  return ids.map((id, k): BandStop => {
    const green = (before: Link | undefined, after: Link | undefined) =>
      findThroughGreen(id, { before, after }, network);
    const [before, inbound] = [out[k - 1], back[k - 1]];
    if (before) outS += before.lengthM / before.speedMps;
    if (inbound) backS += inbound.lengthM / inbound.speedMps;
    const outbound = { out: green(before, out[k]), outS };
    return isTwoWay ? { ...outbound, back: green(back[k], inbound), backS } : outbound;
  });
};

/**
 * Returns the green window for traffic that arrives on link `before` and leaves on link `after`. If
 * several signal groups serve that traffic, uses the longest green. At the start of a corridor,
 * straight traffic is preferred.
 */
const findThroughGreen = (
  id: string,
  { before, after }: { before: Link | undefined; after: Link | undefined },
  {
    intersections,
    offsets,
    cycleS,
  }: { intersections: IntersectionsById; offsets: ReadonlyMap<string, number>; cycleS: number },
): GreenWindow => {
  const { windows = [], intersection } = intersections.get(id) ?? {};
  const first = windows[0] ? greenGroupsOf(windows[0].stage) : [];
  const from = before?.toGroups;
  const into = after?.fromGroups;
  const groups = from && into ? from.filter((group) => into.includes(group)) : (from ?? into);
  const straight = !from && into && intersection ? findStraightGroups(intersection, into) : [];
  const greens = (groups ?? first).flatMap((group) =>
    computeGreenWindows(windows, group, cycleS).map((green) => ({
      green,
      straightness: Number(straight.includes(group)),
    })),
  );
  const best = greens.reduce(
    (a, b) => ((b.straightness - a.straightness || b.green.lengthS - a.green.lengthS) > 0 ? b : a),
    { green: { fromS: 0, lengthS: 0 }, straightness: -1 },
  );
  return { ...best.green, fromS: best.green.fromS + (offsets.get(id) ?? 0) };
};

/** Returns the signal groups that go straight on into the street that all of `feeding` lead to. */
const findStraightGroups = ({ groups }: Intersection, feeding: readonly string[]): string[] => {
  const feeders = groups.filter(({ id }) => feeding.includes(id));
  const isCommon = (street: string) =>
    feeders.every(({ movements }) => movements?.some(({ to }) => streetOf(to) === street));
  return feeders
    .filter(({ movements }) =>
      movements?.some(({ direction, to }) => direction === 's' && isCommon(streetOf(to))),
    )
    .map(({ id }) => id);
};
