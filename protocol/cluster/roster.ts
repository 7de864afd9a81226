/**
 * Queries on the roster: the members in the replicated state and their intersections, whether or
 * not they are running. `machines/district/commands/roster.ts` contains the rules for changing it.
 */

import type { Intersection } from '../district/district.ts';
import type { Command, Member, Retirement, State, Voter } from './log-commands.ts';

/**
 * The store id of a placeholder member, which holds the description of an intersection that has no
 * other member. No node has this store.
 */
export const VACANT = '(vacant)';

/** An ad hoc node lists this among its features to ask for its retirement. */
export const LEAVING = 'leaving';

/** A node lists this among its features if it loses its votes and its log when it stops. */
export const VOLATILE_STORE = 'volatileStore';

export const isVacant = ({ store }: Voter): boolean => store === VACANT;

/** Returns the description of an intersection that the district has agreed on. */
export const descriptionOf = ({ members }: State, id: string): Intersection | undefined =>
  members.find(({ intersection }) => intersection?.id === id)?.intersection;

/**
 * Cache of the intersections for each member list. Most commands leave the member list unchanged.
 */
const intersections = new WeakMap<readonly Member[], readonly Intersection[]>();

export const intersectionsOf = ({ members }: Pick<State, 'members'>): readonly Intersection[] => {
  const found = intersections.get(members);
  if (found) return found;
  const byId = new Map<string, Intersection>();
  for (const { intersection } of members) {
    if (intersection && !byId.has(intersection.id)) byId.set(intersection.id, intersection);
  }
  const all = [...byId.values()];
  intersections.set(members, all);
  return all;
};

export const byNode = (a: Voter, b: Voter): number => (a.node < b.node ? -1 : 1);

export const isSameVoter = (a: Voter, b: Voter): boolean =>
  a.node === b.node && a.store === b.store;

/** True if an operator has removed the node with this store, with `retire` or `change`. */
export const isRetired = ({ retired = [] }: State, node: Voter): boolean =>
  retired.some((one) => isSameVoter(one, node));

export const formatRetiredRejection = (node: string): string =>
  `${node} is retired and accepts no commands: stop it, check that the other nodes of the district can be reached, and repeat the command`;

/** Returns the members that a retirement removes. */
export const listRetiring = ({ members }: State, { nodes, intersections }: Retirement): Member[] =>
  members.filter(
    ({ node, intersection }) =>
      nodes.includes(node) || (intersection && intersections.includes(intersection.id)),
  );

/**
 * Builds the log command for a retirement. The command requires `node`, which names a member only if
 * its intersection is retired.
 */
export const buildRetireCommand = (state: State, retire: Retirement): Command => ({
  kind: 'district.dismiss',
  node: listRetiring(state, { ...retire, nodes: [] })[0]?.node ?? VACANT,
  retire,
});

/**
 * Returns the members that have not reported that they are ready for the pending configuration. A
 * report counts only if it carries the member's current store id.
 */
export const findUnreadyMembers = ({ members, contract }: State): string[] =>
  members
    .filter(
      ({ node, store }) =>
        !contract?.next?.ready.some((one) => one.node === node && one.store === store),
    )
    .map(({ node }) => node);
