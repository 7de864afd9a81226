/**
 * Where signal heads stand: on which approaches of an intersection each group is, and where around
 * the centre its heads are drawn. In metres and unit vectors, with north upwards. A district file
 * seldom states it, so it is derived from what the file does state.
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
  /** Unit vector from the centre to where the head's traffic comes from. */
  readonly towards: Vector;
  /** The position from the middle of the street to the kerb, beginning at 0. */
  readonly lane: number;
  /** The approach is not known, so the head stands at a corner. */
  readonly isLost: boolean;
  /** The directions of its arrow: `s`, `l`, `r`, or several of them. */
  readonly turns: string;
}

export interface Crossing {
  readonly id: string;
  readonly at: Vector;
  readonly heads: readonly Head[];
  /** Streets that lead to no other intersection of the district. */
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
  // Groups without a known approach stand between the streets.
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
  /** The point in the middle of the pane. In metres. */
  readonly at: Vector;
  /** Pixels a metre. */
  readonly scale: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** From the map to pixels. North is up. */
export const toPane = ({ at, scale }: Camera, { width, height }: Size, point: Vector): Vector => ({
  x: width / 2 + (point.x - at.x) * scale,
  y: height / 2 - (point.y - at.y) * scale,
});

/**
 * The distance of stop lines from the centre, in radii of the intersection: they are behind the
 * signals.
 */
export const STOP = 1.5;
