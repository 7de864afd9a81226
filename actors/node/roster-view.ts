/** Reads the roster and the live nodes from a node's machines, for alarms and status reports. */

import type { RosterView } from '../../machines/cluster/alarms/watcher.ts';
import { tentativeState, votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import type { StateMachine } from '../../machines/cluster/state-machine.ts';
import { valueAt } from '../../machines/collections/immutable-map.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import { listOutdatedNodes } from '../../protocol/cluster/roster.ts';
import type { QuorumStatus, VoterStatus } from '../../protocol/quorum-status.ts';
import type { GetClusterSnapshot } from './cluster-node.ts';

/** Returns undefined while the node belongs to no cluster. */
export const readRosterView = (
  stateMachine: StateMachine,
  stateOf: GetClusterSnapshot,
): RosterView | undefined => {
  const replica = stateOf('replica')?.context;
  const membership = stateOf('membership')?.context;
  const voters = replica ? votersOf(replica).voters : [];
  if (!replica || !membership || voters.length === 0) return undefined;
  return {
    state: tentativeState(stateMachine, replica),
    voters,
    liveStoreOf: (node) =>
      node === replica.id ? replica.store : valueAt(membership.view, node)?.store,
  };
};

/** Returns `HOST:PORT` of a peer, or undefined if it is not in the membership view. */
export const readPeerAddress = (stateOf: GetClusterSnapshot, id: string): string | undefined => {
  const membership = stateOf('membership')?.context;
  const peer = membership && valueAt(membership.view, id);
  return peer && `${peer.host}:${peer.port}`;
};

export const readQuorumStatus = (
  stateMachine: StateMachine,
  stateOf: GetClusterSnapshot,
): QuorumStatus | undefined => {
  const view = readRosterView(stateMachine, stateOf);
  if (!view) return undefined;
  const { state, voters, liveStoreOf } = view;
  const electorate = stateOf('electorate')?.context;
  const peers = electorate?.peers ?? [];
  const describeVoter = ({ node, store }: Voter): VoterStatus => {
    const liveStore = liveStoreOf(node);
    if (liveStore === undefined) return { node, isLive: false };
    if (liveStore !== store) return { node, isLive: false, hasNewStore: true };
    const cannotWrite =
      node === electorate?.id
        ? electorate.cannotWrite
        : valueAt(peers, node)?.status === 'cannotWrite';
    return cannotWrite ? { node, isLive: false, cannotWrite } : { node, isLive: true };
  };
  return {
    voters: voters.map(describeVoter),
    stopped: state.members.flatMap(({ node }) =>
      valueAt(peers, node)?.status === 'departed' ? node : [],
    ),
    outdated: listOutdatedNodes(state),
  };
};
