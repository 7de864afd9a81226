/**
 * Decides on which side of the road the traffic of an OpenStreetMap extract drives. The wrong side
 * mirrors every conflict, so any doubt is reported.
 *
 * OpenStreetMap states `driving_side` on the boundary of a country, which many extracts lack. On a
 * road, the tag often marks an exception, so an untagged road counts for the default, which is the right.
 */
import type { DrivingSide } from '../../protocol/district/district.ts';

const ROAD = /^((motorway|trunk|primary|secondary|tertiary)(_link)?|unclassified|residential)$/;

/** The values of `driving_side` in a map. */
export interface SideTags {
  /** One value for each tagged boundary or place, public road, and other element. */
  readonly areas: string[];
  readonly roads: string[];
  readonly others: string[];
  untaggedRoads: number;
}

/** Adds the tags of one node, way or relation. */
export const countSideTag = (found: SideTags, tags: ReadonlyMap<string, string>): void => {
  const value = tags.get('driving_side')?.trim().toLowerCase();
  const isRoad = ROAD.test(tags.get('highway') ?? '');
  if (!value) found.untaggedRoads += Number(isRoad);
  else if (isRoad) found.roads.push(value);
  else (tags.has('boundary') || tags.has('place') ? found.areas : found.others).push(value);
};

export interface SideDecision {
  readonly side: DrivingSide;
  /** Why the side may be wrong, at some intersections or at all. Undefined if it is settled. */
  readonly doubt: string | undefined;
}

/**
 * Prefers the user's choice, then the boundaries, then most of the public roads, and lastly assumes
 * the right. Driveways and the like count only in a map without public roads.
 */
export const decideSide = (found: SideTags, chosen?: DrivingSide): SideDecision => {
  const { areas, roads, others, untaggedRoads } = found;
  const votes = [...roads, ...Array<string>(untaggedRoads).fill('right')];
  const side =
    chosen ?? findMajority(areas) ?? findMajority(votes.length > 0 ? votes : others) ?? 'right';
  const all = [...areas, ...roads, ...others];
  const contrary = all.filter((value) => value !== side);
  const decide = (reason?: string) => ({
    side,
    doubt: reason && `${side}-hand traffic is assumed, ${reason}`,
  });
  if (contrary.length > 0) {
    const example = `driving_side=${contrary[0]?.slice(0, 40)}`;
    return decide(
      `but ${contrary.length} of ${all.length} tags in the map say otherwise (${example})`,
    );
  }
  if (chosen !== undefined || areas.length > 0) return decide();
  if (all.length === 0) return decide('because the map has no driving_side tag');
  return decide(untaggedRoads > 0 ? `but only some roads have driving_side=${side}` : undefined);
};

const findMajority = (values: readonly string[]): DrivingSide | undefined => {
  const count = (side: DrivingSide) => values.filter((value) => value === side).length;
  if (count('left') === count('right')) return undefined;
  return count('left') > count('right') ? 'left' : 'right';
};
