/**
 * Follower catch-up: the leader retransmits lost entries, and sends a snapshot to a follower that
 * is too far behind. Pure helper functions for `replica.ts`.
 */

import type { InboundMessageOf } from '../../../protocol/cluster/event.ts';
import { type Entry, needsRegisters } from '../../../protocol/cluster/log-commands.ts';
import { CHUNK_CHARS_MAX } from '../../../protocol/cluster/messages.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { describeBacklog } from '../../district/replication/leader-rules.ts';
import { lastIndexOf, termAt } from './log.ts';
import { buildAppendMessage, followerOf } from './replica-leader.ts';
import { type Replica, type Step, votersOf } from './replica-state.ts';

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
 * Sends a peer the entries after `index`, or a snapshot if those entries have been compacted. A
 * snapshot also replaces committed entries that an observer of an earlier release cannot decode.
 */
export const resendAfter = (replica: Replica, peer: string, index: number): Step => {
  if (index > lastIndexOf(replica.log)) return { next: replica, emits: [] };
  const message = termAt(replica.log, index) !== undefined && buildAppendMessage(replica, index);
  const isNewKind = ({ command }: Entry, k: number) =>
    index + k < replica.commit && needsRegisters(command);
  if (!message || message.entries.some(isNewKind))
    return sendChunk(replica, peer, { index: 0, offset: 0 });
  const missed = message.entries.filter((_, k) => index + k < replica.commit);
  const hint = describeBacklog(replica.state, peer, missed);
  return {
    next: replica,
    emits: [{ type: 'wire.send', to: peer, message: { ...message, ...hint } }],
  };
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
    return committed > last ? resendAfter(next, from, last) : { next, emits: [] };
  }
  if (index < sent) return resendAfter(next, from, index);
  // Retransmit only to voters. Learners never acknowledge, because they do not count towards the
  // quorum.
  const isVoter = votersOf(next).voters.some(
    (voter) => voter.node === from && voter.store === store,
  );
  const isAckMissing = isVoter && follower.match < sent && commit < sent;
  return isAckMissing ? resendAfter(next, from, commit) : { next, emits: [] };
};

/**
 * Sends one snapshot chunk. The leader serves the same snapshot until the follower completes or
 * restarts the transfer.
 */
export const sendChunk = (
  replica: Replica,
  peer: string,
  { index, offset }: { index: number; offset: number },
): Step => {
  const { serving, commit, log } = replica;
  const isCacheUsable =
    serving !== null && (index === serving.index || serving.index >= log.offset);
  const snapshot =
    isCacheUsable && (index !== 0 || serving.index === commit)
      ? serving
      : {
          index: commit,
          term: termAt(log, commit) ?? log.offsetTerm,
          text: JSON.stringify(replica.state),
        };
  const start = index === snapshot.index ? offset : 0;
  return {
    next: { ...replica, serving: snapshot },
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
          data: snapshot.text.slice(start, start + CHUNK_CHARS_MAX),
        },
      },
    ],
  };
};
