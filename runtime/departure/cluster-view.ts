/** Reads what an ad hoc node or an application's member knows about its cluster. */
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { readRosterView } from '../../actors/node/roster-view.ts';
import type { ClusterView } from '../../machines/cluster/member-lifecycle/departure.ts';
import type { Replica } from '../../machines/district/state-machine.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { isRetired } from '../../protocol/cluster/roster.ts';

export const readReplica = (getSnapshot: GreenwaveNode['getSnapshot']) =>
  getSnapshot('replica')?.context;

export const isRemoved = ({ id: node, store, state }: Replica): boolean =>
  isRetired(state, { node, store }) &&
  !state.voters.some((one) => one.node === node && isRetired(state, one));

export const readClusterView = (getSnapshot: GreenwaveNode['getSnapshot']): ClusterView => {
  const membership = getSnapshot('membership')?.context;
  const peers = membership?.view.map(([node]) => node) ?? [];
  const replica = readReplica(getSnapshot);
  const roster = readRosterView(getSnapshot);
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
