/**
 * Computes the positions of signal heads: the approaches that each signal group controls, and where
 * its heads are drawn around the intersection centre. Values are in metres and unit vectors, with
 * north up. District files rarely specify this layout, so it is derived from their other data.
 */
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';
import {
  approachesOf,
  around,
  distinct,
  dot,
  placesOf,
  rankOf,
  SAME_STREET,
  type Vector,
} from '../../simulation/traffic/approaches.ts';

export { direction, type Vector } from '../../simulation/traffic/approaches.ts';

export interface Head {
  readonly group: string;
  readonly kind: Group['kind'];
  /** Unit vector from the intersection centre towards the approach that this head controls. */
  readonly towards: Vector;
  /** Zero-based lane index, counted from the middle of the street to the kerb. */
  readonly lane: number;
  /** True if the head's approach is unknown. Such a head is drawn at a corner. */
  readonly isLost: boolean;
  /**
   * Directions of the head's arrow: any combination of `s` (straight), `l` (left) and `r` (right).
   */
  readonly turns: string;
}

export interface Crossing {
  readonly id: string;
  readonly at: Vector;
  readonly heads: readonly Head[];
  /** Directions of the streets that do not lead to another intersection of the district. */
  readonly stubs: readonly Vector[];
}

export const crossingsOf = (
  intersections: readonly Intersection[],
  links: readonly Link[],
): Crossing[] => {
  const places = placesOf(intersections);
  return intersections.map((intersection) => {
    const here = around(intersection, links, places);
    const { at, streets } = here;
    const entries = intersection.groups.map((group) => ({
      group,
      approaches: approachesOf(group, here),
    }));
    const heads = headsOf(entries);
    const approached = heads.filter(({ isLost }) => !isLost).map(({ towards }) => towards);
    const stubs = distinct(approached).filter(
      (towards) => !streets.some((street) => dot(street, towards) > SAME_STREET),
    );
    return { id: intersection.id, at, heads, stubs };
  });
};

interface Entry {
  readonly group: Group;
  readonly approaches: readonly Vector[];
}

interface Placed {
  readonly group: Group;
  readonly towards: Vector;
  readonly isLost: boolean;
}

const headsOf = (entries: readonly Entry[]): Head[] => {
  const placed = entries.flatMap(({ group, approaches }) =>
    approaches.map((towards) => ({ group, towards, isLost: false })),
  );
  const lost = entries.filter(({ approaches }) => approaches.length === 0);
  // Signal groups without a known approach are drawn between the streets.
  const spread = lost.map(({ group }, k) => {
    const angle = Math.PI / 4 + (2 * Math.PI * k) / Math.max(4, lost.length);
    return { group, towards: { x: Math.sin(angle), y: Math.cos(angle) }, isLost: true };
  });
  const byStreet = new Map<string, Placed[]>();
  for (const one of [...placed, ...spread]) {
    const isWalk = one.group.kind === 'pedestrian';
    const key = `${one.towards.x.toFixed(2)} ${one.towards.y.toFixed(2)} ${isWalk}`;
    byStreet.set(key, [...(byStreet.get(key) ?? []), one]);
  }
  return [...byStreet.values()].flatMap((side) =>
    side
      .map((one) => ({ ...one, turns: turnsOf(one.group) }))
      .sort((a, b) => rankOf(a.turns) - rankOf(b.turns) || (a.group.id < b.group.id ? -1 : 1))
      .map(({ group, towards, isLost, turns }, lane) => ({
        group: group.id,
        kind: group.kind,
        towards,
        isLost,
        lane,
        turns,
      })),
  );
};

const turnsOf = ({ movements = [] }: Group): string =>
  [...new Set(movements.flatMap(({ direction: turn }) => turn ?? []))].join('');

export interface Camera {
  /** Map position at the centre of the pane, in metres. */
  readonly at: Vector;
  /** Zoom level, in pixels per metre. */
  readonly scale: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Converts map coordinates to pixel coordinates in the pane. North is up. */
export const toPane = ({ at, scale }: Camera, { width, height }: Size, point: Vector): Vector => ({
  x: width / 2 + (point.x - at.x) * scale,
  y: height / 2 - (point.y - at.y) * scale,
});

/**
 * Distance from the intersection centre to the stop lines, in intersection radii. Stop lines are
 * drawn behind the signal heads.
 */
export const STOP = 1.5;
