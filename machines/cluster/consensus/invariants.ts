/**
 * Asserts what Raft's proof relies on (Ongaro and Ousterhout 2014, figure 3), within one incarnation
 * of one node. Entries are compared by index and term. A failed assertion stops the node, so no
 * message and no restored store may cause one: the machines reject such input first. The checks
 * share no code with what they check.
 */
import { assert } from '../../../protocol/assert.ts';
import type { Log } from '../../../protocol/cluster/stored-log.ts';

interface Replica {
  readonly term: number;
  readonly commit: number;
  readonly log: Log;
}

interface Vote {
  readonly term: number;
  readonly votedFor: string | null;
}

const assertTermGrows = (before: number, next: number): void =>
  assert(next >= before, `the term falls from ${before} to ${next}`);

/** Asserts that a node whose last vote is `before` may cast the vote `next`. */
export const assertVote = (before: Vote, next: Vote): void => {
  assertTermGrows(before.term, next.term);
  assert(
    next.term > before.term || before.votedFor === null || before.votedFor === next.votedFor,
    `a vote for ${next.votedFor} follows one for ${before.votedFor} in term ${next.term}`,
  );
};

const readTerm = ({ offset, offsetTerm, entries }: Log, index: number) =>
  index === offset ? offsetTerm : entries[index - offset - 1]?.term;

/** Returns the first committed index at which both logs have an entry, but not the same one. */
const findReplacedIndex = ({ log, commit }: Replica, next: Replica): number | undefined => {
  if (next.log === log) return undefined;
  for (let index = Math.max(log.offset, next.log.offset); index <= commit; index += 1) {
    if (readTerm(log, index) !== readTerm(next.log, index)) return index;
  }
  return undefined;
};

/** Asserts that a replica may move from the state `before` to the state `next`. */
export const assertReplicaStep = (before: Replica, next: Replica): void => {
  const { commit, log } = next;
  assertTermGrows(before.term, next.term);
  assert(commit >= before.commit, `the commit index falls from ${before.commit} to ${commit}`);
  const last = log.offset + log.entries.length;
  assert(commit <= last, `the commit index ${commit} passes the last log index ${last}`);
  const replaced = findReplacedIndex(before, next);
  assert(replaced === undefined, `the committed entry ${replaced} is replaced`);
};
