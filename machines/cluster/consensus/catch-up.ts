/**
 * Follower catch-up: the leader retransmits lost entries, and sends a snapshot to a follower that
 * is too far behind. Pure helper functions for `replica.ts`.
 *
 * One short batch or chunk is in flight for each follower: the follower asks for the next when it has
 * the last, and the network actor drops a copy of one that is unacknowledged (`in-flight.ts`).
 */

import {
  CHUNK_CHARS_MAX,
  PREPARE_ENTRIES_MAX,
} from '../../../protocol/cluster/consensus-messages.ts';
import type { InboundMessageOf } from '../../../protocol/cluster/event.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { StateMachine } from '../state-machine.ts';
import { entriesAfter, lastIndexOf, termAt } from './log.ts';
import { buildAppendMessage, followerOf } from './replica-leader.ts';
import {
  CATCH_UP_CHARS,
  type Replica,
  type SerialisedSnapshot,
  type Step,
  votersOf,
} from './replica-state.ts';

interface CatchUpRequest {
  readonly index: number;
  readonly omitsHistory?: boolean;
}

/** Maximum number of snapshots that the leader keeps besides the latest. */
const EARLIER_SNAPSHOTS_MAX = 4;

/**
 * Retransmits the uncommitted entries before a leadership transfer, so that the next leader either
 * receives them or immediately requests the ones that it lacks.
 */
export const resendUncommitted = (replica: Replica): Step => {
  const { log, commit } = replica;
  if (commit >= lastIndexOf(log)) return { next: replica, emits: [] };
  const message = buildAppendMessage(replica, commit);
  return { next: replica, emits: [{ type: 'wire.send', to: ALL, message }] };
};

/**
 * Returns the message with the next entries after `index`, or undefined if the peer needs a snapshot
 * because they have been compacted.
 */
const buildResend = (
  stateMachine: StateMachine,
  replica: Replica,
  peer: string,
  index: number,
): Send | undefined => {
  const { log, commit, state, sent } = replica;
  if (termAt(log, index) === undefined) return undefined;
  const committed = entriesAfter(
    log,
    index,
    Math.min(PREPARE_ENTRIES_MAX, Math.max(0, commit - index)),
  );
  const message = buildAppendMessage(replica, index, CATCH_UP_CHARS);
  const missed = committed.slice(0, message.entries.length);
  const ordersInForce = stateMachine.describeBacklog?.(state, peer, missed);
  const hint = ordersInForce && { ordersInForce };
  const more = index + message.entries.length < sent && { hasMore: true };
  return { type: 'wire.send', to: peer, message: { ...message, ...hint, ...more } };
};

/** Responds to a peer's request for the entries after `index`, with those or with a snapshot. */
export const resendAfter = (
  stateMachine: StateMachine,
  replica: Replica,
  peer: string,
  request: CatchUpRequest,
): Step => {
  const { index } = request;
  if (index > lastIndexOf(replica.log)) return { next: replica, emits: [] };
  const resend = buildResend(stateMachine, replica, peer, index);
  return resend
    ? { next: replica, emits: [resend] }
    : sendChunk(stateMachine, replica, peer, { ...request, index: 0, offset: 0 });
};

/**
 * Resends entries without a request. It starts no snapshot, because the follower may be fetching one
 * already. If it is not, the leader's heartbeat makes it ask.
 */
const resendUnasked = (
  stateMachine: StateMachine,
  replica: Replica,
  peer: string,
  index: number,
): Step => {
  const resend = buildResend(stateMachine, replica, peer, index);
  return { next: replica, emits: resend ? [resend] : [] };
};

/**
 * Handles a follower's heartbeat, which carries the follower's last index.
 * - If the follower lacks entries and has made no progress since its previous heartbeat, the leader
 *   retransmits the missing entries.
 * - If the follower has all entries but its acknowledgement was lost, the leader retransmits the
 *   uncommitted entries to trigger a new acknowledgement.
 * - If the follower's commit index is beyond the end of the leader's log, the leader sends an empty
 *   append at its last index, so that the follower reports the lost entries.
 */
export const handleFollowerHeartbeat = (
  stateMachine: StateMachine,
  replica: Replica,
  { from, term, leader, index, store, commit: committed }: InboundMessageOf<'detector.beat'>,
): Step => {
  if (term !== replica.term || leader !== replica.id) return { next: replica, emits: [] };
  const follower = followerOf(replica, from, store);
  // Reuse the unchanged state object while the cluster is idle, to avoid the cost of comparing a
  // new object with the old one.
  const hasIndexChanged = index !== follower.beatIndex;
  const followers = hasIndexChanged && {
    ...replica.followers,
    [from]: { ...follower, beatIndex: index },
  };
  const next = followers ? { ...replica, followers } : replica;
  const { sent, commit } = replica;
  if (hasIndexChanged) {
    const last = lastIndexOf(replica.log);
    return committed > last
      ? resendAfter(stateMachine, next, from, { index: last })
      : { next, emits: [] };
  }
  const isVoter = votersOf(next).voters.some(
    (voter) => voter.node === from && voter.store === store,
  );
  // A learner with an empty log has no state yet, and accepts no entries before its snapshot.
  if (index < sent)
    return index > 0 || isVoter
      ? resendUnasked(stateMachine, next, from, index)
      : { next, emits: [] };
  // Learners never acknowledge, because they do not count towards the quorum.
  const isAckMissing = isVoter && follower.match < sent && commit < sent;
  return isAckMissing
    ? resendAfter(stateMachine, next, from, { index: commit })
    : { next, emits: [] };
};

/** Returns the replica with a snapshot for a request, which is the requested one if that is kept. */
const selectSnapshot = (
  stateMachine: StateMachine,
  replica: Replica,
  { index, omitsHistory = false }: CatchUpRequest,
): [Replica, SerialisedSnapshot] => {
  const { serving, servedBefore = [], commit, log, state } = replica;
  const kept = serving ? [serving, ...servedBefore] : [];
  const suitable = kept.filter((one) => (one.omitsHistory ?? false) === omitsHistory);
  const found = suitable.find((one) => one.index === (index === 0 ? commit : index));
  if (found) return [replica, found];
  const [latest] = suitable;
  if (latest && index !== 0 && latest.index >= log.offset) return [replica, latest];
  const term = termAt(log, commit) ?? log.offsetTerm;
  const snapshot = {
    index: commit,
    term,
    text: stateMachine.writeSnapshot?.(state, { omitsHistory }) ?? JSON.stringify(state),
    ...(omitsHistory && { omitsHistory }),
  };
  const earlier = kept.slice(0, EARLIER_SNAPSHOTS_MAX);
  return [{ ...replica, serving: snapshot, servedBefore: earlier }, snapshot];
};

/**
 * Sends one snapshot chunk. The leader serves the same snapshot until the follower completes or
 * restarts the transfer.
 */
export const sendChunk = (
  stateMachine: StateMachine,
  replica: Replica,
  peer: string,
  request: CatchUpRequest & { readonly offset: number; readonly chars?: number },
): Step => {
  const { index, offset, chars = 0 } = request;
  const [next, snapshot] = selectSnapshot(stateMachine, replica, request);
  const start = index === snapshot.index ? offset : 0;
  const length = Math.min(Math.max(chars, CATCH_UP_CHARS), CHUNK_CHARS_MAX);
  return {
    next,
    emits: [
      {
        type: 'wire.send',
        to: peer,
        message: {
          type: 'replica.chunk',
          term: replica.term,
          index: snapshot.index,
          indexTerm: snapshot.term,
          offset: start,
          total: snapshot.text.length,
          data: snapshot.text.slice(start, start + length),
        },
      },
    ],
  };
};
