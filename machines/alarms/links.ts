/**
 * Raises `nodeUnreachable` for a peer that runs behind a broken link. The `progress` machine reports
 * the leader's links. A follower reports a peer that answers only indirect probes: the cluster looks
 * healthy while the leader reaches both, but the two could not elect its successor.
 */
import { end, type NodeView, raise, type Watcher } from './watcher.ts';

/** Time alone proves nothing, because this process may have been paused between two acks. */
const INDIRECT_ACKS_MAX = 3;

interface Links {
  readonly isFollowing: boolean;
  /** For each peer, the indirect acks since its last direct message. */
  readonly acks: readonly { peer: string; firstAt: number; count: number }[];
}

const forgetAll = ({ acks }: Links, isFollowing: boolean) => ({
  state: { isFollowing, acks: [] },
  changes: acks.map(({ peer }) => end('nodeUnreachable', peer)),
});

const forgetSender = ({ from }: { readonly from: string }, _: NodeView, state: Links) =>
  state.acks.some(({ peer }) => peer === from)
    ? {
        state: { ...state, acks: state.acks.filter(({ peer }) => peer !== from) },
        changes: [end('nodeUnreachable', from)],
      }
    : undefined;

export const linksWatcher: Watcher<'links', Links> = {
  initial: { isFollowing: false, acks: [] },
  on: {
    'progress.unreachable': ({ peer, reason }) => ({
      changes: [raise('nodeUnreachable', { about: peer, reason })],
    }),
    'progress.cleared': ({ peer }) => ({ changes: [end('nodeUnreachable', peer)] }),
    'election.elected': ({ leader }, { id }, state) => forgetAll(state, leader !== id),
    'election.lost': (_event, _node, state) => forgetAll(state, false),
    // In a large cluster, these change which peers a node monitors.
    'membership.joined': (_event, _node, state) => forgetAll(state, state.isFollowing),
    'membership.left': (_event, _node, state) => forgetAll(state, state.isFollowing),
    'detector.beat': forgetSender,
    'detector.pulse': forgetSender,
    'detector.alive': forgetSender,
    'detector.vouch': ({ peer, at }, node, links) => {
      const address = node.readAddress(peer);
      if (!links.isFollowing || address === undefined) return undefined;
      const { firstAt = at, count = 0 } = links.acks.find((one) => one.peer === peer) ?? {};
      const others = links.acks.filter((one) => one.peer !== peer);
      const state = { ...links, acks: [...others, { peer, firstAt, count: count + 1 }] };
      if (count < INDIRECT_ACKS_MAX || at - firstAt < 2 * node.timing.electionTimeoutMs)
        return { state };
      const reason =
        `${address} answers other nodes, but not ${node.id}, so the next election may fail; ` +
        'check the network and the firewalls between the two hosts';
      return { state, changes: [raise('nodeUnreachable', { about: peer, reason })] };
    },
  },
};
