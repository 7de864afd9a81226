/** Reads what an ad hoc node or an application's member knows about its cluster. */
import type { GetClusterSnapshot } from '../../actors/node/cluster-node.ts';
import { readRosterView } from '../../actors/node/roster-view.ts';
import type { Replica } from '../../machines/cluster/consensus/replica-state.ts';
import type { ClusterView } from '../../machines/cluster/member-lifecycle/departure.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { isRetired } from '../../protocol/cluster/roster.ts';

export const readReplica = (getSnapshot: GetClusterSnapshot) => getSnapshot('replica')?.context;

export const isRemoved = ({ id: node, store, state }: Replica): boolean =>
  isRetired(state, { node, store }) &&
  !state.voters.some((one) => one.node === node && isRetired(state, one));

export const readClusterView = (
  stateMachine: StateMachine,
  getSnapshot: GetClusterSnapshot,
): ClusterView => {
  const membership = getSnapshot('membership')?.context;
  const peers = membership?.view.map(([node]) => node) ?? [];
  const replica = readReplica(getSnapshot);
  const roster = readRosterView(stateMachine, getSnapshot);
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
