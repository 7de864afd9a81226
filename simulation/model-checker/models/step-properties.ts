/**
 * Action properties that apply to every transition of every node. Each compares one node before and
 * after a transition, so it is checked once per local transition rather than once per global state.
 *
 * Together, the two vote properties imply that a node never votes twice in a term, even across
 * restarts: the vote that it sends is the persisted one, and the persisted vote for a term never
 * changes.
 */

import { logKey } from '../../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import type { Entry } from '../../../protocol/district/log/log-commands.ts';
import type { Disk } from '../disk-model.ts';
import type { Transition } from '../node-model.ts';

interface Vote {
  readonly term: number;
  readonly votedFor: string | null;
}

const readVote = (disk: Disk): Vote =>
  (disk['vote'] as Vote | undefined) ?? { term: 0, votedFor: null };

/**
 * Raft section 5.2: a vote is persisted before it is sent, including a candidate's vote for itself.
 */
export const votesArePersisted = ({ after, envelopes }: Transition): string | undefined => {
  const { node, disk } = after.local;
  const { term, votedFor } = readVote(disk);
  for (const { to, message } of envelopes) {
    if (
      message.type === 'election.vote' &&
      message.granted &&
      (message.term !== term || votedFor !== to)
    ) {
      return (
        `${node} votes for ${to} in term ${message.term}, ` +
        `but its persisted vote is for ${votedFor} in term ${term}`
      );
    }
    if (message.type === 'election.claim' && (message.term !== term || votedFor !== node)) {
      return (
        `${node} requests votes in term ${message.term}, ` +
        `but its persisted vote is for ${votedFor} in term ${term}`
      );
    }
  }
  return undefined;
};

/** A persisted vote does not change until a later term. */
export const votesAreStable = ({ before, after }: Transition): string | undefined => {
  const [previous, current] = [readVote(before.local.disk), readVote(after.local.disk)];
  if (current.term > previous.term) return undefined;
  if (
    current.term === previous.term &&
    (previous.votedFor === null || previous.votedFor === current.votedFor)
  ) {
    return undefined;
  }
  return (
    `${after.local.node} had persisted a vote for ${previous.votedFor} in term ${previous.term}, ` +
    `but now has a vote for ${current.votedFor} in term ${current.term}`
  );
};

/** Every entry that a node acknowledges is on its disk and equals the entry in its memory. */
export const acksArePersisted = ({ after, envelopes }: Transition): string | undefined => {
  const { node, disk } = after.local;
  const replica = after.contextOf('replica') as Replica | undefined;
  if (!replica) return undefined;
  for (const { message } of envelopes) {
    if (message.type !== 'replica.ack') continue;
    for (let index = replica.log.offset + 1; index <= message.index; index += 1) {
      const entry = disk[logKey(index)] as Entry | undefined;
      const inMemory = replica.log.entries[index - replica.log.offset - 1];
      if (!entry || canonicalText(entry) !== canonicalText(inMemory)) {
        return `${node} acknowledges entry ${index} of term ${message.term}, which is not on its disk`;
      }
    }
  }
  return undefined;
};

/**
 * A node that has persisted a vote in some term never acknowledges entries from the leader of an
 * earlier term.
 */
export const acksRespectVotes = ({ after, envelopes }: Transition): string | undefined => {
  const { node, disk } = after.local;
  const { term, votedFor } = readVote(disk);
  for (const { to, message } of envelopes) {
    if (message.type === 'replica.ack' && message.term < term) {
      return (
        `${node} sends an acknowledgement to ${to} in term ${message.term}, ` +
        `but has voted for ${votedFor} in term ${term}`
      );
    }
  }
  return undefined;
};

/**
 * Raft section 5.4.3: a leader has all committed entries. If disks never lose confirmed writes, a
 * follower must therefore never report that the leader is missing entries.
 */
export const leadersAreComplete = ({ events }: Transition): string | undefined => {
  const report = events.find((event) => event.type === 'replica.refused');
  return report && `${report.peer}: ${report.reason}`;
};
