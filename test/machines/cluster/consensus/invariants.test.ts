/** Breaks each of Raft's assertions on purpose, and shows that no message does. */
import { describe, expect, test } from 'vitest';
import { transition } from 'xstate';
import { electionMachine } from '../../../../machines/cluster/consensus/election.ts';
import {
  assertReplicaStep,
  assertVote,
} from '../../../../machines/cluster/consensus/invariants.ts';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import type { Replica } from '../../../../machines/district/state-machine.ts';
import { AssertionError } from '../../../../protocol/assert.ts';
import { createRandom, mutateInput } from '../../../../tools/fuzz/byte-mutator.ts';
import { raftTarget } from '../../../../tools/fuzz/raft-target.ts';
import { typesOf } from '../../machine-runner.ts';
import { claim, leaderless } from './election-fixtures.ts';
import {
  beat,
  chunk,
  elected,
  entry,
  formed,
  joined,
  prepare,
  replica,
  termsOf,
  voters,
} from './replica-fixtures.ts';

/** A follower in term 2 with four entries of term 1, of which `commit` are committed. */
const follower = (commit: number) => {
  const four = [entry(1), entry(1), entry(1), entry(1)];
  return replica({ steps: [formed, elected('a', 2), prepare('a', 2, [0, 0], four, commit)] });
};

describe('an assertion fails if', () => {
  const before = follower(2).snapshot.context;
  const withTerms = (...terms: number[]) => ({
    log: { ...before.log, entries: terms.map((term) => entry(term)) },
  });

  test.each<[string, Partial<Replica>]>([
    ['the term falls from 2 to 1', { term: 1 }],
    ['the commit index falls from 2 to 1', { commit: 1 }],
    ['the commit index 5 passes the last log index 4', { commit: 5 }],
    ['the commit index 2 passes the last log index 1', withTerms(1)],
    ['the committed entry 1 is replaced', withTerms(2, 1)],
    ['the committed entry 2 is replaced', { log: { offset: 2, offsetTerm: 2, entries: [] } }],
  ])('%s', (message, change) => {
    const step = () => assertReplicaStep(before, { ...before, ...change });
    expect(step).toThrow(new AssertionError(message));
  });

  test.each([
    ['the term falls from 3 to 2', { term: 2, votedFor: 'a' }],
    ['a vote for c follows one for a in term 3', { term: 3, votedFor: 'c' }],
  ])('%s in an election', (message, vote) => {
    expect(() => assertVote({ term: 3, votedFor: 'a' }, vote)).toThrow(new AssertionError(message));
  });

  test('the replica machine commits an entry that it lacks', () => {
    const runner = follower(2);
    Object.assign(runner.snapshot.context, { matched: 9 });
    const heartbeat = beat('a', 2, { leader: 'a', index: 9, commit: 9 });
    expect(() => runner.send(heartbeat)).toThrow('the commit index 9 passes');
  });

  test('the election machine votes twice', () => {
    const runner = leaderless({ stored: { term: 2, votedFor: 'a' } });
    const faulty = electionMachine.provide({ guards: { canGrantVote: () => true } });
    const vote = () =>
      transition(faulty, faulty.resolveState(runner.snapshot), { ...claim('c', 2), at: 0 });
    expect(vote).toThrow('a vote for c follows one for a in term 2');
  });
});

describe('a follower rejects', () => {
  test.each([2, 4])('a leader that replaces entry %i within its own term', (index) => {
    const runner = follower(0);
    const emitted = runner.send(prepare('a', 2, [1, index - 1], [entry(2)], 4));
    expect(typesOf(emitted)).toEqual(['replica.refused']);
    expect(termsOf(runner)).toEqual([1, 1, 1, 1]);
  });

  test('a snapshot that has another entry at its commit index', () => {
    const runner = follower(2);
    const data = JSON.stringify(initialState(voters));
    const whole = { term: 2, index: 2, indexTerm: 2, offset: 0, total: data.length, data };
    runner.send(chunk('a', { ...whole, index: 9, data: '{' }));
    expect(runner.value).toBe('catchingUp');
    expect(runner.send(chunk('a', whole))).toEqual([]);
    expect([runner.value, termsOf(runner)]).toEqual(['backup', [1, 1, 1, 1]]);
  });
});

test('a new node installs the snapshot of a cluster that has committed nothing', () => {
  const data = JSON.stringify(initialState(voters));
  const runner = replica({ steps: [joined, elected('a', 1)] });
  runner.send(chunk('a', { term: 1, index: 0, indexTerm: 0, offset: 0, total: data.length, data }));
  expect(runner.snapshot.context.state.voters).toEqual(voters);
});

test('no message of a faulty peer, and no restored store, triggers an assertion', () => {
  const random = createRandom(84);
  const mutated = Array.from({ length: 60 }, () => mutateInput(random, raftTarget.corpus));
  for (const bytes of mutated) expect(() => raftTarget.run(bytes)).not.toThrow();
});
