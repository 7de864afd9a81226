/**
 * Computes the positions of signal heads: the approaches that each signal group controls, and where
 * its heads are drawn around the intersection centre. Values are in metres and unit vectors, with
 * north up. District files rarely specify this layout, so it is inferred from the other fields of
 * the file.
 */
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';
import {
  computeLaneRank,
  findApproaches,
  findSurroundings,
  indexPositions,
  type Vector,
} from './approaches.ts';

export interface Head {
  readonly group: string;
  readonly kind: Group['kind'];
  /**
   * Unit vector from the intersection centre towards the approach that this signal head controls.
   */
  readonly towards: Vector;
  /** Zero-based lane index, counted from the middle of the street to the kerb. */
  readonly lane: number;
  /**
   * True if the signal head's approach is unknown. Such a head is drawn at a corner of the
   * intersection.
   */
  readonly hasUnknownApproach: boolean;
  /**
   * Directions of the signal head's arrow: any combination of `s` (straight), `l` (left) and `r`
   * (right).
   */
  readonly turns: string;
}

export interface IntersectionLayout {
  readonly id: string;
  readonly at: Vector;
  readonly heads: readonly Head[];
}

export const layOutIntersections = (
  intersections: readonly Intersection[],
  links: readonly Link[],
): IntersectionLayout[] => {
  const positions = indexPositions(intersections);
  return intersections.map((intersection) => {
    const surroundings = findSurroundings(intersection, links, positions);
    const entries = intersection.groups.map((group) => ({
      group,
      approaches: findApproaches(group, surroundings),
    }));
    return { id: intersection.id, at: surroundings.centre, heads: layOutHeads(entries) };
  });
};

interface GroupApproaches {
  readonly group: Group;
  readonly approaches: readonly Vector[];
}

interface HeadPosition {
  readonly group: Group;
  readonly towards: Vector;
  readonly hasUnknownApproach: boolean;
}

const layOutHeads = (entries: readonly GroupApproaches[]): Head[] => {
  const onApproaches = entries.flatMap(({ group, approaches }) =>
    approaches.map((towards) => ({ group, towards, hasUnknownApproach: false })),
  );
  const unassigned = entries.filter(({ approaches }) => approaches.length === 0);
  // Signal groups without a known approach are drawn at the corners of the intersection.
  const atCorners = unassigned.map(({ group }, k) => {
    const angle = Math.PI / 4 + (2 * Math.PI * k) / Math.max(4, unassigned.length);
    return { group, towards: { x: Math.sin(angle), y: Math.cos(angle) }, hasUnknownApproach: true };
  });
  const byStreet = new Map<string, HeadPosition[]>();
  for (const head of [...onApproaches, ...atCorners]) {
    const isPedestrian = head.group.kind === 'pedestrian';
    const key = `${head.towards.x.toFixed(2)} ${head.towards.y.toFixed(2)} ${isPedestrian}`;
    byStreet.getOrInsert(key, []).push(head);
  }
  return [...byStreet.values()].flatMap((side) =>
    side
      .map((head) => ({ ...head, turns: turnsOf(head.group) }))
      .sort(
        (a, b) =>
          computeLaneRank(a.turns) - computeLaneRank(b.turns) || (a.group.id < b.group.id ? -1 : 1),
      )
      .map(({ group, towards, hasUnknownApproach, turns }, lane) => ({
        group: group.id,
        kind: group.kind,
        towards,
        hasUnknownApproach,
        lane,
        turns,
      })),
  );
};

const turnsOf = ({ movements = [] }: Group): string =>
  [...new Set(movements.flatMap(({ direction: turn }) => turn ?? []))].join('');
