/**
 * Only a node's live feed has the states of its peers. For a simulation, a journal or `greenwave up`,
 * they follow from the events that the machine `peer` has emitted, except for the probes.
 */
import { formatPeerActor } from '../../../actors/district/observability/principal-machines.ts';
import { ALL_TO_ALL_MAX } from '../../../protocol/cluster/membership-messages.ts';
import type { DistrictView, NodeView } from '../../model/district-view.ts';

/** True if the node is a follower in a star, and the peer is not its leader. */
export const isMonitoredElsewhere = ({ node, topology, leader }: NodeView, peer: string): boolean =>
  topology === 'star' && leader !== node && leader !== peer;

const addPeerStates = (node: NodeView): NodeView => {
  const { machines, view, departures } = node;
  // In a large cluster, the journal does not say which peers a node monitors.
  if (machines['detector'] === undefined || view.size >= ALL_TO_ALL_MAX) return node;
  const states: Record<string, unknown> = {};
  for (const { peer, suspected } of view.values())
    states[formatPeerActor(peer)] =
      suspected || !isMonitoredElsewhere(node, peer)
        ? { monitored: { status: suspected ? 'suspected' : 'trusted' } }
        : 'unmonitored';
  for (const [peer, { hasFailed }] of departures)
    states[formatPeerActor(peer)] = hasFailed ? 'failed' : 'unmonitored';
  return { ...node, machines: { ...states, ...machines } };
};

export const withPeerStates = (district: DistrictView): DistrictView => ({
  ...district,
  nodes: new Map([...district.nodes].map(([id, node]) => [id, addPeerStates(node)])),
});
