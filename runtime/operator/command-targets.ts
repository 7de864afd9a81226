/**
 * Checks what a command names (an intersection, a signal group, a route) against what the district
 * has agreed on.
 */
import type { State } from '../../protocol/cluster/log-commands.ts';
import { type Leg, legsOf, type Stop } from '../../protocol/cluster/route.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { OperatorError } from '../files/operator-error.ts';

/** Throws an `OperatorError` that lists what exists, unless the intersection has this group. */
export const requireGroup = (
  { members }: Pick<State, 'members'>,
  intersection: string,
  group: string,
): void => {
  const known = members.flatMap((member) => member.intersection ?? []);
  const found = known.find(({ id }) => id === intersection);
  if (!found) {
    const there = [...new Set(known.map(({ id }) => id))].sort();
    throw new OperatorError(
      `no intersection ${intersection}; the district has ${there.join(', ')}`,
    );
  }
  const groups = found.groups.map(({ id }) => id);
  if (groups.includes(group)) return;
  throw new OperatorError(`no group ${group} at ${intersection}; it has ${groups.join(', ')}`);
};

/** The nodes that serve an intersection, each with it, sorted by id. */
export const servingNodes = (state: State): { node: string; intersection: string }[] =>
  state.members
    .flatMap(({ node, intersection }) =>
      intersection && nodesOf(intersection).includes(node)
        ? [{ node, intersection: intersection.id }]
        : [],
    )
    .sort((a, b) => (a.node < b.node ? -1 : 1));

/** Reads `I1:G1,I2:G2`. The last colon separates, so group ids cannot contain one. */
export const readRoute = (text: string): Stop[] =>
  text.split(',').map((part) => {
    const at = part.lastIndexOf(':');
    const [intersection, group] = [part.slice(0, Math.max(0, at)), part.slice(at + 1)];
    if (intersection === '' || group === '') {
      throw new OperatorError(`${part} is no INTERSECTION:GROUP`);
    }
    return { intersection, group };
  });

/** The legs of a route. Throws an `OperatorError` that lists what exists if a stop is unknown. */
export const agreedLegs = ({ members }: State, route: readonly Stop[], forS: number): Leg[] => {
  for (const { intersection, group } of route) requireGroup({ members }, intersection, group);
  const streets = {
    intersections: members.flatMap(({ intersection }) => intersection ?? []),
    links: members.flatMap(({ links }) => links),
  };
  return legsOf(streets, route, forS);
};
