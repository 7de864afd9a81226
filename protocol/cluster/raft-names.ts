/**
 * Raft's names for our messages. The names on the wire are fixed, so views show these beside them.
 * They follow the Raft paper (figures 2 and 13) and the dissertation (sections 3.10 and 9.6).
 */
import type { MessageType } from './messages.ts';

const RAFT_NAMES: { readonly [type: string]: string | undefined } = {
  'election.poll': 'PreVote',
  'election.lean': 'PreVote response',
  'election.claim': 'RequestVote',
  'election.vote': 'RequestVote response',
  'election.handover': 'TimeoutNow',
  'replica.prepare': 'AppendEntries',
  'replica.ack': 'AppendEntries success',
  'replica.nack': 'AppendEntries failure',
  'replica.chunk': 'InstallSnapshot',
  'detector.beat': 'heartbeat',
} satisfies Partial<Record<MessageType, string>>;

/** Returns Raft's name for a message type, or undefined if Raft has no such message. */
export const raftNameOf = (type: string): string | undefined =>
  Object.hasOwn(RAFT_NAMES, type) ? RAFT_NAMES[type] : undefined;

/** Formats a message type with Raft's name, if it has one: `election.poll (PreVote)`. */
export const formatMessageType = (type: string): string => {
  const raftName = raftNameOf(type);
  return raftName === undefined ? type : `${type} (${raftName})`;
};

/** Returns the word for a role. JSON output and the machines call a follower or learner `backup`. */
export const nameRole = (role: string, { isLearner = false } = {}): string => {
  if (role !== 'backup') return role;
  return isLearner ? 'learner' : 'follower';
};
