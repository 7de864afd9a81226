/**
 * Finds the approach directions of an intersection, as unit vectors from its centre with north up.
 * District files rarely specify directions, so they are derived from links, movements and signal
 * group names. The map and the queue model share this code, so that vehicles wait where their
 * signal is drawn.
 */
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
export const SAME_STREET = Math.cos((50 * Math.PI) / 180);

export interface Around {
  readonly intersection: Intersection;
  readonly links: readonly Link[];
  readonly places: ReadonlyMap<string, Vector>;
  /** Directions of the streets that lead to neighbouring intersections. */
  readonly streets: readonly Vector[];
  readonly at: Vector;
}

export const placesOf = (intersections: readonly Intersection[]): Map<string, Vector> =>
  new Map(intersections.map(({ id, position: [x, y] }): [string, Vector] => [id, { x, y }]));

export const around = (
  intersection: Intersection,
  links: readonly Link[],
  places: ReadonlyMap<string, Vector>,
): Around => {
  const at = places.get(intersection.id) as Vector;
  const neighbours = new Set(
    links.flatMap(({ from, to }) =>
      from === intersection.id ? [to] : to === intersection.id ? [from] : [],
    ),
  );
  const streets = [...neighbours].flatMap((id) => {
    const place = places.get(id);
    return place ? [direction(at, place)] : [];
  });
  return { intersection, links, places, streets, at };
};

/**
 * Returns the directions from which a signal group's traffic approaches. Uses the links if
 * possible, then the names of the group's movements, then the group's id.
 */
export const approachesOf = (
  group: Group,
  { intersection, links, places, streets, at }: Around,
): Vector[] => {
  const fed = links.flatMap(({ from, to, toGroups }) => {
    const place = places.get(from);
    const isHis = to === intersection.id && toGroups?.includes(group.id);
    return isHis && place ? [direction(at, place)] : [];
  });
  if (fed.length > 0) return distinct(fed);
  const words = [...(group.movements?.map(({ from }) => from) ?? []), group.id];
  for (const word of words) {
    const named = compassOf(word).map((towards) => nearest(towards, streets));
    if (named.length > 0) return distinct(named);
  }
  return [];
};

/**
 * Parses the compass letters in a name such as `NS`, `W-s`, `walk-E` or `a1.N-walk` into
 * directions.
 */
const compassOf = (name: string): Vector[] => {
  const found = name.match(/(?:^|[.\-_])([NESW]{1,4})(?=$|[.\-_])/)?.[1] ?? '';
  return [...found].flatMap((letter) => COMPASS[letter] ?? []);
};

const nearest = (towards: Vector, streets: readonly Vector[]): Vector =>
  streets.find((street) => dot(street, towards) > SAME_STREET) ?? towards;

export const direction = (from: Vector, to: Vector): Vector => {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  return { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
};

export const dot = (a: Vector, b: Vector): number => a.x * b.x + a.y * b.y;

export const distinct = (vectors: readonly Vector[]): Vector[] =>
  vectors.filter((one, k) => vectors.findIndex((other) => dot(one, other) > 0.999) === k);

/** SUMO turn directions in lane order, from the centre line to the kerb, for right-hand traffic. */
const TURN_ORDER = 'tLlsRr';

/**
 * Returns the sort key of a lane that allows the given turns. A smaller value is closer to the
 * centre line.
 */
export const rankOf = (turns: string): number => {
  const places = [...turns].map((turn) => TURN_ORDER.indexOf(turn));
  return places.length === 0
    ? TURN_ORDER.indexOf('s')
    : places.reduce((sum, place) => sum + place, 0) / places.length;
};

/**
 * Formats a direction as a compass point such as `N` or `SE`, or in degrees if it is not a multiple
 * of 45°.
 */
export const compass = ({ x, y }: Vector): string => {
  const degrees = (Math.round((Math.atan2(x, y) * 180) / Math.PI) + 360) % 360;
  const names = ['N', 'NE', 'E', 'SE', 'S', 'SW', 'W', 'NW'];
  return degrees % 45 === 0 ? (names[degrees / 45] as string) : `${degrees}`;
};
