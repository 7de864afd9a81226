/**
 * Queries on the roster: the members in the replicated state, whether or not they are running.
 * `machines/cluster/commands/roster.ts` contains the rules for changing it.
 */

import type { State, Voter } from './log-commands.ts';
import { isOutdatedNode } from './required-features.ts';

/**
 * The id of no node and no store. A member with this store is a placeholder, in which a state machine
 * keeps the registration of a node that has left.
 */
export const VACANT = '(vacant)';

/** An ad hoc node lists this among its features to ask for its retirement. */
export const LEAVING = 'leaving';

/** A node lists this among its features if it loses its votes and its log when it stops. */
export const VOLATILE_STORE = 'volatileStore';

export const isVacant = ({ store }: Voter): boolean => store === VACANT;

export const byNode = (a: Voter, b: Voter): number => (a.node < b.node ? -1 : 1);

export const isSameVoter = (a: Voter, b: Voter): boolean =>
  a.node === b.node && a.store === b.store;

/** True if the node with this store was removed for good. */
export const isRetired = ({ retired = [] }: State, node: Voter): boolean =>
  retired.some((one) => isSameVoter(one, node));

export const formatRetiredRejection = (node: string): string =>
  `${node} is retired and accepts no commands: stop it, check that the other nodes of the district can be reached, and repeat the command`;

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

/** Lists the members that lack a required feature. */
export const listOutdatedNodes = ({ members }: State): string[] =>
  members.filter((member) => !isVacant(member) && isOutdatedNode(member)).map(({ node }) => node);
