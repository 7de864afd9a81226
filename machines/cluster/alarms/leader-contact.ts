/**
 * Raises `leaderUnreachable` on a follower that hears its leader, but gets no response to its time
 * requests. If all of its packets are dropped, the others cannot tell it from a stopped node, so only
 * the follower itself can report the fault.
 */
import { type ClusterWatcher, end, isOwnKeyRevoked, type MemberView, raise } from './watcher.ts';

/** Time alone proves nothing, because this process may have been paused after a request. */
const UNANSWERED_REQUESTS_MAX = 3;

interface Contact {
  readonly leader: string | null;
  readonly unanswered: number;
  readonly firstRequestAt: number;
}

const reset = ({ id }: MemberView, leader: string | null) => ({
  state: { leader, unanswered: 0, firstRequestAt: 0 },
  changes: [end('leaderUnreachable', id)],
});

export const leaderContactWatcher: ClusterWatcher<'leaderContact', Contact> = {
  initial: { leader: null, unanswered: 0, firstRequestAt: 0 },
  on: {
    'election.elected': ({ leader }, node) => reset(node, leader),
    'election.lost': (_, node) => reset(node, null),
    'timekeeper.synced': (_, node, { leader }) => reset(node, leader),
    'wire.send': ({ message, at }, node, contact) => {
      const { leader, unanswered } = contact;
      if (message.type !== 'timekeeper.ask' || leader === null) return undefined;
      const firstRequestAt = unanswered === 0 ? at : contact.firstRequestAt;
      const state = { leader, unanswered: unanswered + 1, firstRequestAt };
      const isOverdue = at - firstRequestAt >= 2 * node.timing.electionTimeoutMs;
      if (state.unanswered <= UNANSWERED_REQUESTS_MAX || !isOverdue) return { state };
      const address = node.readAddress(leader);
      if (address === undefined || isOwnKeyRevoked(node)) return { state };
      const reason =
        `the leader ${leader} at ${address} is heard, but does not answer; check that the network and ` +
        'the firewalls of both hosts pass TCP and UDP in both directions, and the MTU';
      return {
        state,
        changes: [raise('leaderUnreachable', { about: node.id, cause: 'noResponse', reason })],
      };
    },
  },
};
