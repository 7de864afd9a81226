/** What an ad hoc node knows about its cluster, for its terminal and for its departure. */
import type { GreenwaveNode } from '../../actors/node.ts';
import { readRosterView } from '../../actors/roster-view.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { Context as Membership } from '../../machines/membership/membership.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { isRetired } from '../../protocol/cluster/roster.ts';
import type { VoterStatus } from '../../protocol/quorum-status.ts';

export interface ClusterView {
  readonly leader: string | null;
  /** The roster. It is empty until the node has received the log. */
  readonly members: readonly VoterStatus[];
  readonly voters: readonly VoterStatus[];
  /** The other running nodes, including those that are still joining or already retired. */
  readonly peers: readonly string[];
  /** True if the node's retirement and the removal of its vote, also under an earlier store, are committed. */
  readonly isRemoved: boolean;
}

export const readReplica = (stateOf: GreenwaveNode['getSnapshot']) =>
  stateOf('replica')?.context as Replica | undefined;

export const isRemoved = ({ id: node, store, state }: Replica): boolean =>
  isRetired(state, { node, store }) &&
  !state.voters.some((one) => one.node === node && isRetired(state, one));

export const readClusterView = (stateOf: GreenwaveNode['getSnapshot']): ClusterView => {
  const membership = stateOf('membership')?.context as Membership | undefined;
  const peers = membership?.view.map(([node]) => node) ?? [];
  const replica = readReplica(stateOf);
  const roster = readRosterView(stateOf);
  if (!replica || !roster)
    return { leader: null, members: [], voters: [], peers, isRemoved: false };
  const toStatus = ({ node, store }: Voter) => ({
    node,
    isLive: roster.liveStoreOf(node) === store,
  });
  return {
    leader: membership?.leader ?? null,
    members: roster.state.members.map(toStatus),
    voters: roster.voters.map(toStatus),
    peers,
    isRemoved: isRemoved(replica),
  };
};
