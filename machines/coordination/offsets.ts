/**
 * Computes the offsets of a plan. Green bands are assigned to one corridor at a time, starting with
 * the busiest. Where corridors cross, all intersections that are already coordinated with each
 * other are shifted together. Pure helper functions for `plan-builder.ts`.
 *
 * All corridors share one cycle length. With a cycle length per corridor, an intersection on two
 * corridors could not match both.
 */
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../protocol/district/plan.ts';
import { litBy } from '../../protocol/district/queries.ts';
import type { Flows } from '../intersection-model/lane-groups.ts';
import { type GreenWindow, type Stop, widestBand } from './bandwidth.ts';
import type { Corridor } from './corridors.ts';
import { greenWindows, type StageWindow } from './green-windows.ts';

/** An intersection with its planned splits, its stage windows and its measured flows. */
export interface SplitIntersection {
  readonly intersection: Intersection;
  readonly splits: IntersectionPlan['splits'];
  readonly turns: readonly StageWindow[];
  readonly flows: Flows | undefined;
}

/**
 * Returns the offset of each intersection. In each set of coordinated intersections, the one with
 * the lowest id has offset 0.
 */
export const offsetsOf = (
  planned: readonly SplitIntersection[],
  corridors: readonly Corridor[],
  cycleS: number,
): Map<string, number> => {
  const places = new Map(planned.map((one) => [one.intersection.id, one]));
  const offsets = new Map(planned.map(({ intersection }) => [intersection.id, 0]));
  /**
   * Maps each intersection to its set of coordinated intersections. Members of a set share the same
   * array.
   */
  const inStep = new Map(planned.map(({ intersection: { id } }) => [id, [id]]));
  for (const corridor of busiestFirst(corridors, places)) {
    for (const piece of uncoordinatedPieces(corridor, inStep)) {
      const { stops, ratio } = stopsOf(piece, { places, offsets, cycleS });
      const { offsetsS } = widestBand(stops, cycleS, ratio);
      const together = piece.stops.flatMap((stop, k) => {
        const others = inStep.get(stop) ?? [];
        for (const id of others) offsets.set(id, (offsets.get(id) ?? 0) + (offsetsS[k] ?? 0));
        return others;
      });
      for (const id of together) inStep.set(id, together);
    }
  }
  const begun = new Map<string, number>();
  for (const others of new Set(inStep.values())) {
    const first = others.reduce((a, b) => (b < a ? b : a));
    for (const id of others) {
      const fromS = (offsets.get(id) ?? 0) - (offsets.get(first) ?? 0);
      begun.set(id, (Math.round((((fromS % cycleS) + cycleS) % cycleS) * 10) / 10) % cycleS);
    }
  }
  return begun;
};

type Places = ReadonlyMap<string, SplitIntersection>;

const busiestFirst = (corridors: readonly Corridor[], places: Places): Corridor[] => {
  const flow = ({ out, back }: Corridor) => flowOn(out, places) + flowOn(back, places);
  const flows = new Map(corridors.map((corridor) => [corridor, flow(corridor)]));
  return [...corridors].sort((a, b) => (flows.get(b) ?? 0) - (flows.get(a) ?? 0));
};

/** Returns the total flow at the downstream ends of the links, in vehicles per hour. */
const flowOn = (links: readonly Link[], places: Places): number =>
  links.reduce(
    (sum, { to, toGroups = [] }) =>
      sum +
      toGroups.reduce((all, group) => all + (places.get(to)?.flows?.get(group)?.perHour ?? 0), 0),
    0,
  );

/**
 * Splits a corridor into segments in which no two intersections are already coordinated with each
 * other.
 */
const uncoordinatedPieces = (
  { stops, out, back }: Corridor,
  inStep: ReadonlyMap<string, readonly string[]>,
): Corridor[] => {
  const starts: number[] = [0];
  stops.forEach((stop, k) => {
    const since = stops.slice(starts.at(-1) ?? 0, k);
    if (since.some((other) => inStep.get(other) === inStep.get(stop))) starts.push(k);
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
 * Builds the input of the bandwidth search for a corridor. Greens are shifted by the offsets
 * assigned so far.
 */
const stopsOf = (
  { stops: ids, out, back }: Corridor,
  given: { places: Places; offsets: ReadonlyMap<string, number>; cycleS: number },
): { stops: Stop[]; ratio: number } => {
  const isTwoWay = back.length > 0;
  let [outS, backS] = [0, 0];
  const stops = ids.map((id, k): Stop => {
    const green = (before: Link | undefined, after: Link | undefined) =>
      greenAt(id, { before, after }, given);
    const [before, returning] = [out[k - 1], back[k - 1]];
    if (before) outS += before.lengthM / before.speedMps;
    if (returning) backS += returning.lengthM / returning.speedMps;
    const there = { out: green(before, out[k]), outS };
    return isTwoWay ? { ...there, back: green(back[k], returning), backS } : there;
  });
  const [outFlow, backFlow] = [flowOn(out, given.places), flowOn(back, given.places)];
  return { stops, ratio: outFlow > 0 && backFlow > 0 ? backFlow / outFlow : 1 };
};

/**
 * Returns the green window for traffic that arrives on link `before` and leaves on link `after`. If
 * several signal groups serve that traffic, uses the one with the highest flow.
 */
const greenAt = (
  id: string,
  { before, after }: { before: Link | undefined; after: Link | undefined },
  {
    places,
    offsets,
    cycleS,
  }: { places: Places; offsets: ReadonlyMap<string, number>; cycleS: number },
): GreenWindow => {
  const { turns = [], flows } = places.get(id) ?? {};
  const first = turns[0] ? litBy(turns[0].stage) : [];
  const from = before?.toGroups;
  const into = after?.fromGroups;
  const groups = from && into ? from.filter((group) => into.includes(group)) : (from ?? into);
  const greens = (groups ?? first).flatMap((group) =>
    greenWindows(turns, group, cycleS).map((green) => ({
      green,
      flow: flows?.get(group)?.perHour ?? 0,
    })),
  );
  const best = greens.reduce(
    (a, b) => (b.flow > a.flow || (b.flow === a.flow && b.green.lengthS > a.green.lengthS) ? b : a),
    { green: { fromS: 0, lengthS: 0 }, flow: -1 },
  );
  return { ...best.green, fromS: best.green.fromS + (offsets.get(id) ?? 0) };
};
