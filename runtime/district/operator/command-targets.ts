/**
 * Validates the targets of a command (an intersection, a signal group or a route) against the
 * district's replicated state.
 */
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { type Leg, planRouteLegs, type Stop } from '../../../protocol/district/log/route.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { OperatorError } from '../../files/operator-error.ts';

/**
 * Throws an `OperatorError` that lists the valid choices if the intersection or its signal group
 * does not exist.
 */
export const requireGroup = (
  { members }: Pick<State, 'members'>,
  intersection: string,
  group: string,
): void => {
  const intersections = members.flatMap((member) => member.intersection ?? []);
  const found = intersections.find(({ id }) => id === intersection);
  if (!found) {
    const ids = [...new Set(intersections.map(({ id }) => id))].sort();
    throw new OperatorError(
      `unknown intersection ${intersection}; the district has ${ids.join(', ')}`,
    );
  }
  const groups = found.groups.map(({ id }) => id);
  if (groups.includes(group)) return;
  throw new OperatorError(
    `unknown signal group ${group} at ${intersection}; valid groups: ${groups.join(', ')}`,
  );
};

/** Returns the members that control an intersection, sorted by id. */
export const listServingNodes = ({ members }: State, id: string): string[] =>
  members
    .filter(({ node, intersection: one }) => one?.id === id && nodesOf(one).includes(node))
    .map(({ node }) => node)
    .sort();

/**
 * Parses a route such as `I1:G1,I2:G2`. Each `INTERSECTION:GROUP` pair is split at its last colon,
 * so signal group ids cannot contain a colon.
 */
export const parseRoute = (text: string): Stop[] =>
  text.split(',').map((part) => {
    const at = part.lastIndexOf(':');
    const [intersection, group] = [part.slice(0, Math.max(0, at)), part.slice(at + 1)];
    if (intersection === '' || group === '') {
      throw new OperatorError(`${part} is not of the form INTERSECTION:GROUP`);
    }
    return { intersection, group };
  });

/**
 * Computes the preemption request for each intersection along a route. Throws an `OperatorError`
 * that lists the valid choices if an intersection or signal group on the route is unknown.
 */
export const resolveLegs = ({ members }: State, route: readonly Stop[], forS: number): Leg[] => {
  for (const { intersection, group } of route) requireGroup({ members }, intersection, group);
  const streets = {
    intersections: members.flatMap(({ intersection }) => intersection ?? []),
    links: members.flatMap(({ links }) => links),
  };
  return planRouteLegs(streets, route, forS);
};
