/**
 * Finds the road that a turn leads to: the link in that direction or, if there is none, an exit
 * road that leaves the district.
 */
import type { Link } from '../../protocol/district/district.ts';
import { direction, dot, SAME_STREET_COSINE, type Vector } from './approaches.ts';
import type { Road, TurnDirection } from './road-network.ts';

/**
 * Returns the road that a vehicle enters after a turn, given its signal group, its approach
 * direction and the turn direction.
 */
export type FindExit = (group: string, towards: Vector, turn: TurnDirection) => Road;

interface ExitFinderOptions {
  readonly centre: Vector;
  readonly positions: ReadonlyMap<string, Vector>;
  /** The links that start at this intersection, with their roads. */
  readonly links: readonly { readonly link: Link; readonly road: Road }[];
  /** Creates an exit road that leaves the district in the given direction. */
  readonly createExitRoad: (towards: Vector) => Road;
}

export const createExitFinder = ({
  centre,
  positions,
  links,
  createExitRoad,
}: ExitFinderOptions): FindExit => {
  const outgoing = links.map(({ link, road }) => {
    const position = positions.get(link.to) ?? centre;
    return { link, road, towards: direction(centre, position) };
  });
  const exitRoads: { towards: Vector; road: Road }[] = [];
  return (group, from, turn) => {
    const exitDirection = computeExitDirection(from, turn);
    const alignment = (candidate: { towards: Vector }) => dot(candidate.towards, exitDirection);
    const findBestAligned = <T extends { towards: Vector }>(
      candidates: readonly T[],
      minAlignment: number,
    ) =>
      candidates
        .filter((candidate) => alignment(candidate) > minAlignment)
        .reduce<T | undefined>(
          (found, candidate) =>
            found && alignment(found) >= alignment(candidate) ? found : candidate,
          undefined,
        );
    // Prefer a link that lists the signal group in `fromGroups`, even if the street bends. A link
    // without that list is used only if it points in the direction of the turn.
    const linksForGroup = outgoing.filter(({ link }) => link.fromGroups?.includes(group));
    const unrestrictedLinks = outgoing.filter(({ link }) => link.fromGroups === undefined);
    const match =
      findBestAligned(linksForGroup, 0) ?? findBestAligned(unrestrictedLinks, SAME_STREET_COSINE);
    if (match) return match.road;
    const existing = findBestAligned(exitRoads, SAME_STREET_COSINE);
    if (existing) return existing.road;
    const road = createExitRoad(exitDirection);
    exitRoads.push({ towards: exitDirection, road });
    return road;
  };
};

/** Returns the exit direction of a turn for traffic that approaches from the given direction. */
const computeExitDirection = ({ x, y }: Vector, turn: TurnDirection): Vector => {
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
