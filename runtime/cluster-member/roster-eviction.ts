/**
 * Keeps room on the roster of an application's cluster, which has no operator to `retire` the ids
 * that never return. The leader dismisses the members without a vote that have been dead longest.
 *
 * A dismissal does not record the store, unlike a retirement, so the member can return with it. The
 * room is made in advance, because a node does not retry after a refusal.
 */

import type { Clock } from '../../actors/bus/clock.ts';
import { readRosterView } from '../../actors/node/roster-view.ts';
import { tentativeState } from '../../machines/cluster/consensus/replica-state.ts';
import { memberStateMachine } from '../../machines/cluster/member/state-machine.ts';
import { valueAt } from '../../machines/collections/immutable-map.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import { MEMBERS_MAX, type Voter } from '../../protocol/cluster/log-commands.ts';
import { readReplica } from '../departure/cluster-view.ts';
import type { Proposer } from '../departure/retirement-requests.ts';

/** The places for members that join at the same moment. */
export const FREE_PLACES = 32;

const listEvictions = ({ getSnapshot }: Proposer): string[] => {
  const replica = readReplica(getSnapshot);
  const roster =
    replica?.leader === replica?.id ? readRosterView(memberStateMachine, getSnapshot) : undefined;
  const excess = (roster?.state.members.length ?? 0) + FREE_PLACES - MEMBERS_MAX;
  if (!roster || excess <= 0) return [];
  const peers = getSnapshot('electorate')?.context.peers ?? [];
  // A member that this process has never seen was dead before all others.
  const deadSince = ({ node }: Voter) => valueAt(peers, node)?.sinceAt ?? -1;
  return roster.state.members
    .filter(({ node }) => roster.liveStoreOf(node) === undefined)
    .filter(({ node }) => !roster.voters.some((voter) => voter.node === node))
    .sort((a, b) => deadSince(a) - deadSince(b))
    .slice(0, excess)
    .map(({ node }) => node);
};

/** Returns a listener for the node's events, which makes room while the node is the leader. */
export const createEvictionListener = (node: Proposer, clock: Pick<Clock, 'setTimeout'>) => {
  let isDue = false;
  return ({ type }: Emitted): void => {
    if (isDue || (type !== 'replica.appended' && type !== 'membership.left')) return;
    // A replicated actor appends too often for a timer each time.
    const replica = readReplica(node.getSnapshot);
    if (
      !replica ||
      tentativeState(memberStateMachine, replica).members.length + FREE_PLACES <= MEMBERS_MAX
    )
      return;
    isDue = true;
    // Deferred until the bus is idle, so that each decision sees the previous one in the log.
    clock.setTimeout(() => {
      for (const id of listEvictions(node)) node.propose({ kind: 'district.dismiss', node: id });
      isDue = false;
    }, 0);
  };
};
