/**
 * Names the approaches of an intersection after the direction that their traffic comes from: N, E,
 * S and W if these are unique, otherwise the eight compass points, numbered if necessary. A field
 * engineer can then find signal `N-l` without a drawing, which is not possible with the edge ids of
 * an imported network.
 */
import { COMPASS, numberDuplicates } from '../../import/group-names.ts';
import type { Point, SumoEdge } from './sumo-network.ts';

export interface Approach {
  readonly edge: string;
  /** The direction that the traffic comes from, in degrees clockwise from north. */
  readonly bearing: number;
}

/**
 * The bearing of an approach is measured from a point this far upstream, so that a bend just before
 * the stop line does not distort the result.
 */
const BEARING_DISTANCE_M = 25;

/**
 * Computes the approach bearing of an edge from its stop line, or from `centre` if it has no shape.
 */
export const computeApproach = (edge: SumoEdge, centre: Point): Approach => {
  const shape = edge.lanes[0]?.shape ?? [];
  const stop = shape.at(-1) ?? centre;
  const upstream =
    shape.findLast((vertex) => distance(vertex, stop) >= BEARING_DISTANCE_M) ?? shape[0] ?? centre;
  return { edge: edge.id, bearing: bearing(stop, upstream) };
};

/** Returns the compass point of `to` as seen from `from`. */
export const compassPoint = (from: Point, to: Point): string =>
  toCompassPoint(bearing(from, to), 8);

/** Returns a unique name for each approach, keyed by edge id. */
export const nameApproaches = (approaches: readonly Approach[]): Map<string, string> => {
  const sorted = [...approaches].sort(
    (a, b) => a.bearing - b.bearing || (a.edge < b.edge ? -1 : Number(a.edge > b.edge)),
  );
  const nameWithPoints = (points: 4 | 8) =>
    sorted.map((approach) => toCompassPoint(approach.bearing, points));
  const four = nameWithPoints(4);
  const names = new Set(four).size === four.length ? four : nameWithPoints(8);
  return new Map(sorted.map(({ edge }, k) => [edge, numberDuplicates(names)[k] ?? edge]));
};

const distance = (a: Point, b: Point): number => Math.hypot(a[0] - b[0], a[1] - b[1]);

const bearing = (from: Point, to: Point): number => {
  const degrees = (Math.atan2(to[0] - from[0], to[1] - from[1]) * 180) / Math.PI;
  return (Math.round(degrees * 10) / 10 + 360) % 360;
};

const toCompassPoint = (degrees: number, points: 4 | 8): string => {
  const sector = 360 / points;
  const step = COMPASS.length / points;
  return COMPASS[(Math.round(degrees / sector) % points) * step] ?? 'N';
};

/** Names an intersection by the streets of its approaches. Returns '' if they have no names. */
export const joinStreets = (streets: readonly (string | undefined)[]): string =>
  [...new Set(streets.filter(Boolean))].join(' & ');

/** Adds a street name, if there is one, to an id or a direction. */
export const withStreet = (label: string, street: string | undefined): string =>
  street ? `${label} (${street})` : label;
