/** Queries on the intersections of a district's roster, whether or not their nodes are running. */

import { VACANT } from '../../cluster/roster.ts';
import type { Intersection } from '../district.ts';
import type { Command, Member, Retirement, State } from './log-commands.ts';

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
