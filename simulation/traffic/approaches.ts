/**
 * Finds the approach directions of an intersection, as unit vectors from its centre with north up.
 * District files rarely specify directions, so they are derived from links, movements and signal
 * group names. The map in the web UI and the queue model share this code, so that vehicles stop
 * where the map draws their signal.
 */
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';

export interface Vector {
  readonly x: number;
  readonly y: number;
}

const COMPASS: Record<string, Vector> = {
  N: { x: 0, y: 1 },
  E: { x: 1, y: 0 },
  S: { x: 0, y: -1 },
  W: { x: -1, y: 0 },
};
/** Cosine of the largest angle (50°) between two directions that are treated as the same street. */
export const SAME_STREET_COSINE = Math.cos((50 * Math.PI) / 180);

export interface Surroundings {
  readonly intersection: Intersection;
  readonly links: readonly Link[];
  readonly positions: ReadonlyMap<string, Vector>;
  /** Directions of the streets that lead to neighbouring intersections. */
  readonly streets: readonly Vector[];
  readonly centre: Vector;
}

export const indexPositions = (intersections: readonly Intersection[]): Map<string, Vector> =>
  new Map(intersections.map(({ id, position: [x, y] }): [string, Vector] => [id, { x, y }]));

export const findSurroundings = (
  intersection: Intersection,
  allLinks: readonly Link[],
  positions: ReadonlyMap<string, Vector>,
): Surroundings => {
  const centre = positions.get(intersection.id) as Vector;
  const links = allLinks.filter(
    ({ from, to }) => from === intersection.id || to === intersection.id,
  );
  const neighbours = new Set(links.map(({ from, to }) => (from === intersection.id ? to : from)));
  const streets = [...neighbours].flatMap((id) => {
    const position = positions.get(id);
    return position ? [direction(centre, position)] : [];
  });
  return { intersection, links, positions, streets, centre };
};

/**
 * Returns the directions from which a signal group's traffic approaches. Uses the links if
 * possible, then the names of the group's movements, then the group's id.
 */
export const findApproaches = (
  group: Group,
  { intersection, links, positions, streets, centre }: Surroundings,
): Vector[] => {
  const linkDirections = links.flatMap(({ from, to, toGroups }) => {
    const position = positions.get(from);
    const feedsGroup = to === intersection.id && toGroups?.includes(group.id);
    return feedsGroup && position ? [direction(centre, position)] : [];
  });
  if (linkDirections.length > 0) return distinctDirections(linkDirections);
  const origins = group.movements?.flatMap(({ from }) => parseCompassLetters(from)) ?? [];
  const named = origins.length > 0 ? origins : parseCompassLetters(group.id);
  return distinctDirections(named.map((towards) => snapToStreet(towards, streets)));
};

/**
 * Parses the compass letters in a name such as `NS`, `W-s`, `walk-E` or `a1.N-walk` into
 * directions.
 */
const parseCompassLetters = (name: string): Vector[] => {
  const letters = name.match(/(?:^|[.\-_])([NESW]{1,4})(?=$|[.\-_])/)?.[1] ?? '';
  return [...letters].flatMap((letter) => COMPASS[letter] ?? []);
};

const snapToStreet = (towards: Vector, streets: readonly Vector[]): Vector =>
  streets.find((street) => dot(street, towards) > SAME_STREET_COSINE) ?? towards;

export const direction = (from: Vector, to: Vector): Vector => {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  return { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
};

export const dot = (a: Vector, b: Vector): number => a.x * b.x + a.y * b.y;

const distinctDirections = (vectors: readonly Vector[]): Vector[] =>
  vectors.filter((vector, k) => vectors.findIndex((other) => dot(vector, other) > 0.999) === k);

/** SUMO turn directions in lane order, from the centre line to the kerb, for right-hand traffic. */
const TURN_ORDER = 'tLlsRr';

/**
 * Returns the sort key of a lane that allows the given turns. A smaller value is closer to the
 * centre line.
 */
export const computeLaneRank = (turns: string): number => {
  const ranks = [...turns].map((turn) => TURN_ORDER.indexOf(turn));
  return ranks.length === 0 ? TURN_ORDER.indexOf('s') : sumOf(ranks) / ranks.length;
};

/**
 * Formats a direction as a compass point such as `N` or `SE`, or in degrees if it is not a multiple
 * of 45°.
 */
export const formatBearing = ({ x, y }: Vector): string => {
  const degrees = (Math.round((Math.atan2(x, y) * 180) / Math.PI) + 360) % 360;
  const names = ['N', 'NE', 'E', 'SE', 'S', 'SW', 'W', 'NW'];
  return degrees % 45 === 0 ? (names[degrees / 45] as string) : `${degrees}`;
};
