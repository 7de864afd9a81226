/**
 * Only a node's live feed has the states of its peers. For a simulation, a journal or `greenwave up`,
 * they follow from the events that the machine `peer` has emitted, except for the probes.
 */
import { formatPeerActor } from '../../../actors/district/observability/principal-machines.ts';
import { ALL_TO_ALL_MAX } from '../../../protocol/cluster/membership-messages.ts';
import type { FailureCode } from '../../../protocol/cluster/reason-codes.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictView, NodeView } from '../../model/district-view.ts';

const FAILURE_TRIGGERS: Readonly<Record<FailureCode, string>> = {
  heartbeatTimeout: 'peer.silent',
  connectionRefused: 'peer.refused',
  deadNotice: 'peer.reportedDead',
};

/** Returns the event by which a peer's machine has failed. A journal has only the result. */
export const findFailureTrigger = (
  machine: string,
  lines: readonly JournalLine[],
): string | undefined => {
  const events = lines.flatMap((line) => (line.kind === 'fact' ? line.event : []));
  const code = events
    .filter((event) => event.type === 'detector.failed')
    .findLast(({ peer }) => formatPeerActor(peer) === machine)?.code;
  return code && FAILURE_TRIGGERS[code];
};

/** Returns the node's own reason, if the machine is that of a peer which it suspects or has lost. */
export const findPeerReason = (
  { view, departures }: NodeView,
  machine: string,
): string | undefined => {
  const peer = [...view.keys(), ...departures.keys()].find((id) => formatPeerActor(id) === machine);
  return peer && (view.get(peer)?.suspected ?? departures.get(peer))?.reason;
};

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
