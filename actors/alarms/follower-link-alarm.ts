/**
 * Raises `nodeUnreachable` on a follower for a peer that answers only indirect probes. The cluster
 * looks healthy while the leader reaches both, but the two could not elect its successor. The
 * leader's own links are checked by the `progress` machine.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import { readPeerAddress } from '../observability/roster-view.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

/** Time alone proves nothing, because this process may have been paused between two acks. */
const INDIRECT_ACKS_MAX = 3;

export const watchFollowerLinks = (
  wiring: Pick<NodeWiring, 'watch' | 'stateOf'>,
  { id, district }: Pick<ResolvedNodeOptions, 'id' | 'district'>,
  alarms: AlarmTracker,
): void => {
  let { timing } = district;
  let isFollowing = false;
  /** For each peer, the indirect acks since its last direct message. */
  const acks = new Map<string, { readonly firstAt: number; readonly count: number }>();

  const reset = (peer: string) => {
    if (acks.delete(peer)) alarms.end('nodeUnreachable', peer);
  };
  const resetAll = () => {
    for (const peer of acks.keys()) reset(peer);
  };
  const recordAck = (peer: string, at: number) => {
    const address = readPeerAddress(wiring.stateOf, peer);
    if (!isFollowing || address === undefined) return;
    const { firstAt = at, count = 0 } = acks.get(peer) ?? {};
    acks.set(peer, { firstAt, count: count + 1 });
    if (count < INDIRECT_ACKS_MAX || at - firstAt < 2 * timing.electionTimeoutMs) return;
    const reason =
      `${address} answers other nodes, but not ${id}, so the next election may fail; ` +
      'check the network and the firewalls between the two hosts';
    alarms.raise('nodeUnreachable', reason, peer);
  };

  wiring.watch((emitted) => {
    const event = emitted as BusEvent;
    switch (event.type) {
      case 'contract.changed':
        ({ timing } = event);
        return;
      case 'election.elected':
      case 'election.lost':
        isFollowing = event.type === 'election.elected' && event.leader !== id;
        return resetAll();
      // In a large cluster, these change which peers a node monitors.
      case 'membership.joined':
      case 'membership.left':
        return resetAll();
      case 'detector.beat':
      case 'detector.pulse':
      case 'detector.alive':
        return reset(event.from);
      case 'detector.vouch':
        return recordAck(event.peer, event.at);
    }
  });
};
