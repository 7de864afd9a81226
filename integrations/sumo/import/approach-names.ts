/**
 * Names the approaches of an intersection by the direction from which their traffic comes: N, E, S
 * and W where those are distinct, else the eight points of the compass, else with a number.
 * Engineers at the kerb then find the lamp `N-l` without a drawing, which they could not by the
 * edge ids of an imported network.
 */
import { COMPASS, numbered } from '../../../runtime/import/group-names.ts';
import type { Point, SumoEdge } from '../sumo-network.ts';

export interface Approach {
  readonly edge: string;
  /** The direction from which the traffic comes, clockwise from north, in degrees. */
  readonly bearing: number;
}

/** The direction is taken this far before the stop line, so that the last bend does not mislead. */
const LOOK_BACK_M = 25;

/** The approach along an edge, seen from the stop line; from `centre` if the edge has no shape. */
export const approachOf = (edge: SumoEdge, centre: Point): Approach => {
  const shape = edge.lanes[0]?.shape ?? [];
  const stop = shape.at(-1) ?? centre;
  const far =
    shape.findLast((corner) => distance(corner, stop) >= LOOK_BACK_M) ?? shape[0] ?? centre;
  return { edge: edge.id, bearing: bearing(stop, far) };
};

/** The point of the compass at which `to` lies from `from`. */
export const compassPoint = (from: Point, to: Point): string => point(bearing(from, to), 8);

/** A unique name for each approach, by its edge. */
export const approachNames = (approaches: readonly Approach[]): Map<string, string> => {
  const sorted = [...approaches].sort(
    (a, b) => a.bearing - b.bearing || (a.edge < b.edge ? -1 : Number(a.edge > b.edge)),
  );
  const by = (points: 4 | 8) => sorted.map((approach) => point(approach.bearing, points));
  const four = by(4);
  const names = new Set(four).size === four.length ? four : by(8);
  return new Map(sorted.map(({ edge }, k) => [edge, numbered(names)[k] ?? edge]));
};

const distance = (a: Point, b: Point): number => Math.hypot(a[0] - b[0], a[1] - b[1]);

const bearing = (from: Point, to: Point): number => {
  const degrees = (Math.atan2(to[0] - from[0], to[1] - from[1]) * 180) / Math.PI;
  return (Math.round(degrees * 10) / 10 + 360) % 360;
};

const point = (degrees: number, points: 4 | 8): string => {
  const sector = 360 / points;
  const step = COMPASS.length / points;
  return COMPASS[(Math.round(degrees / sector) % points) * step] ?? 'N';
};
