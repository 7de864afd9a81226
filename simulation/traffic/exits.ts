/**
 * Finds the road that a turn leads to: the link in that direction or, if there is none, an exit
 * road that leaves the district.
 */
import type { Link } from '../../protocol/district/district.ts';
import { direction, dot, SAME_STREET, type Vector } from './approaches.ts';
import type { Direction, Road } from './roads.ts';

/**
 * Returns the road that traffic of signal group `group` takes when it approaches from `towards` and
 * makes the given turn.
 */
export type Exits = (group: string, towards: Vector, turn: Direction) => Road;

interface Ways {
  readonly at: Vector;
  readonly places: ReadonlyMap<string, Vector>;
  /** The links that start at this intersection, with their roads. */
  readonly links: readonly { readonly link: Link; readonly road: Road }[];
  /** Creates an exit road that leaves the district in the given direction. */
  readonly leave: (towards: Vector) => Road;
}

export const exitsOf = ({ at, places, links, leave }: Ways): Exits => {
  const ways = links.map(({ link, road }) => {
    const place = places.get(link.to) ?? at;
    return { link, road, towards: direction(at, place) };
  });
  const left: { towards: Vector; road: Road }[] = [];
  return (group, from, turn) => {
    const wanted = turned(from, turn);
    const likeness = (one: { towards: Vector }) => dot(one.towards, wanted);
    const best = <T extends { towards: Vector }>(some: readonly T[], least: number) =>
      some
        .filter((one) => likeness(one) > least)
        .reduce<T | undefined>(
          (found, one) => (found && likeness(found) >= likeness(one) ? found : one),
          undefined,
        );
    // A link that lists the signal group is preferred even if the street bends. A link without
    // `fromGroups` must match the direction of the turn.
    const named = ways.filter(({ link }) => link.fromGroups?.includes(group));
    const open = ways.filter(({ link }) => link.fromGroups === undefined);
    const way = best(named, 0) ?? best(open, SAME_STREET);
    if (way) return way.road;
    const known = best(left, SAME_STREET);
    if (known) return known.road;
    const road = leave(wanted);
    left.push({ towards: wanted, road });
    return road;
  };
};

/** Returns the exit direction of a turn for traffic that approaches from the given direction. */
const turned = ({ x, y }: Vector, turn: Direction): Vector => {
  switch (turn) {
    case 's':
      return { x: -x, y: -y };
    case 'r':
      return { x: -y, y: x };
    case 'l':
      return { x: y, y: -x };
    case 't':
      return { x, y };
  }
};
