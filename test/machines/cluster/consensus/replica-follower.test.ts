/**
 * Tests how a follower (state `backup`) appends, acknowledges, requests and commits log entries.
 * Section numbers refer to Raft (Ongaro and Ousterhout 2014); "thesis" refers to Ongaro's
 * dissertation.
 */
import { describe, expect, test } from 'vitest';
import type { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { only } from '../../machine-runner.ts';
import { isPlain, prove, runStep, runSteps, sends } from '../../table.ts';
import {
  acked,
  advanced,
  answered,
  beat,
  changing,
  committed,
  elected,
  entry,
  formed,
  nacked,
  opening,
  prepare,
  type ReplicaRow,
  replica,
  request,
  termsOf,
  voter,
  voters,
  written,
} from './replica-fixtures.ts';

const timing = lan();
const appended = (index: number, term: number, matched: number, commit = 0) => ({
  type: 'replica.appended',
  index,
  term,
  matched,
  commit,
});
const [one, two, three] = [entry(1), entry(1), entry(1)];
/** Node a is the leader of term 1, and node b has persisted its three entries. */
const REPLICATED = [elected('a', 1), prepare('a', 1, [0, 0], [one, two, three]), written(1)];

describe('a follower', () => {
  const rows = (...table: ReplicaRow[]) =>
    prove<typeof replicaMachine>(() => replica({ steps: [formed, elected('a', 1)] }), table);

  rows(
    {
      proves: 'persists entries before acknowledging them (thesis 3.8)',
      when: prepare('a', 1, [0, 0], [one, two]),
      emits: [
        appended(2, 1, 2),
        { type: 'storage.write', owner: 'replica', ticket: 1, puts: [{}, {}] },
      ],
    },
    {
      proves: 'acknowledges entries once they are persisted (section 5.3)',
      given: [prepare('a', 1, [0, 0], [one, two])],
      when: written(1),
      emits: [acked('a', 1, 2)],
    },
    {
      proves: 'acknowledges duplicate entries again (section 5.5)',
      given: REPLICATED,
      when: prepare('a', 1, [0, 0], [one, two]),
      emits: [acked('a', 1, 3)],
    },
    {
      proves: 'acknowledges no stored entry that the new leader has not confirmed (section 5.3)',
      given: [...REPLICATED, elected('c', 2)],
      when: prepare('c', 2, [0, 0], [one]),
      emits: [appended(3, 1, 1), acked('c', 2, 1)],
    },
    {
      proves: 'acknowledges no entry that replaces a stored one until it is persisted (thesis 3.8)',
      given: [...REPLICATED, elected('c', 2), prepare('c', 2, [1, 2], [entry(2, 'c')])],
      when: prepare('c', 2, [1, 2], [entry(2, 'c')]),
      emits: [acked('c', 2, 2)],
    },
    {
      proves: 'requests the entries after its last index when it detects a gap (section 5.3)',
      given: REPLICATED,
      when: prepare('a', 1, [1, 5], [entry(1)]),
      emits: [nacked('a', 3)],
    },
    {
      proves: 'requests all entries after its commit index when the logs conflict (section 5.3)',
      given: [...REPLICATED, beat('a', 1, { leader: 'a', index: 3, commit: 1 }), elected('c', 3)],
      when: prepare('c', 3, [2, 3], [entry(3)]),
      emits: [nacked('c', 1)],
    },
    {
      proves: 'does not repeat a repair request within repairMs',
      given: [...REPLICATED, prepare('a', 1, [1, 5], [entry(1)])],
      when: prepare('a', 1, [1, 6], [entry(1)]),
      emits: [],
    },
    {
      proves: 'repeats a repair request that gets no response within repairMs',
      given: [...REPLICATED, prepare('a', 1, [1, 5], [entry(1)]), timing.repairMs],
      when: prepare('a', 1, [1, 6], [entry(1)]),
      emits: [nacked('a', 3)],
    },
    {
      proves: 'immediately requests the remaining entries after a partial repair',
      given: [...REPLICATED, prepare('a', 1, [1, 9]), prepare('a', 1, [1, 3], [entry(1)])],
      when: prepare('a', 1, [1, 10]),
      emits: [nacked('a', 4)],
    },
    {
      proves: 'ignores entries sent in an older term (section 5.1)',
      given: [elected('c', 2)],
      when: prepare('a', 1, [0, 0], [one]),
      emits: [],
    },
    {
      proves: 'commits up to the leader’s commit index (section 5.3)',
      given: REPLICATED,
      when: beat('a', 1, { leader: 'a', index: 3, commit: 2 }),
      emits: [appended(3, 1, 3, 2), committed(1, 1), committed(2, 1)],
    },
    {
      proves: 'never commits beyond the prefix that matches the leader’s log (section 5.3)',
      given: [...REPLICATED, elected('c', 2)],
      when: beat('c', 2, { leader: 'c', index: 4, commit: 3 }),
      emits: [nacked('c', 3)],
      context: { commit: 0 },
    },
    {
      proves:
        'requests the entries after its matching prefix if its first request made no progress',
      given: [
        ...REPLICATED,
        elected('c', 2),
        beat('c', 2, { leader: 'c', index: 4 }),
        prepare('c', 2, [2, 3], [entry(2, 'c')]),
        timing.repairMs,
      ],
      when: beat('c', 2, { leader: 'c', index: 4 }),
      emits: [nacked('c', 0)],
    },
    {
      proves: 'immediately requests the next batch after one that it had already stored',
      given: [...REPLICATED, elected('c', 2), prepare('c', 2, [2, 3])],
      when: { ...prepare('c', 2, [0, 0], [one]), hasMore: true },
      emits: [appended(3, 1, 1), acked('c', 2, 1), nacked('c', 1)],
    },
    {
      proves: 'requests the next batch only once if a batch arrives twice',
      given: [{ ...prepare('a', 1, [0, 0], [one]), hasMore: true }, written(1)],
      when: { ...prepare('a', 1, [0, 0], [one]), hasMore: true },
      emits: [acked('a', 1, 1)],
    },
    {
      proves: 'never commits beyond its last entry (section 5.3)',
      given: REPLICATED,
      when: prepare('a', 1, [1, 3], [], 9),
      emits: [appended(3, 1, 3, 3), committed(1, 1), committed(2, 1), committed(3, 1)],
      context: { commit: 3 },
    },
    {
      proves:
        'requests missing entries when the leader’s heartbeat has a higher index (section 5.3)',
      given: REPLICATED,
      when: beat('a', 1, { leader: 'a', index: 5 }),
      emits: [nacked('a', 3)],
    },
    {
      proves: 'ignores heartbeats from nodes other than the leader (section 5.2)',
      given: REPLICATED,
      when: beat('c', 1, { leader: 'a', index: 5, commit: 3 }),
      emits: [],
    },
    {
      proves: 'resets its match index to its commit index in a newer term (section 5.1)',
      given: REPLICATED,
      when: advanced(2),
      emits: [appended(3, 1, 0)],
      context: { term: 2, leader: null, matched: 0 },
    },
    {
      proves:
        'sends no acknowledgement to the previous leader after entering a newer term (section 5.1)',
      given: [prepare('a', 1, [0, 0], [one]), advanced(2)],
      when: written(1),
      emits: [],
    },
    {
      proves: 'ignores the leader of an older term (section 5.1)',
      given: [prepare('c', 3, [0, 0], [entry(3)])],
      when: elected('a', 2),
      emits: [],
      context: { term: 3, leader: 'c', matched: 1 },
    },
    {
      proves: 'does not become leader on a late election result from an older term (section 5.1)',
      given: [prepare('c', 3, [0, 0], [entry(3)])],
      when: elected('b', 2),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'forwards local requests to the leader (thesis 6.2)',
      when: request(opening('b')),
      emits: [sends('a', { type: 'replica.propose', ticket: 1 })],
    },
    {
      proves: 'rejects a request with a transient error when no leader is known',
      given: [advanced(2)],
      when: request(opening('b')),
      emits: [{ ...answered('no leader is known'), transient: true }],
    },
  );

  test('replaces a conflicting entry and removes all later entries (section 5.3)', () => {
    const runner = replica({ steps: [formed, ...REPLICATED, elected('c', 2)] });
    const emitted = runStep(runner, prepare('c', 2, [1, 1], [entry(2)]));
    expect(termsOf(runner)).toEqual([1, 2]);
    expect(only(emitted, 'storage.write')).toMatchObject([
      { puts: [{ key: 'log/000000000002' }], removes: [{ from: 'log/000000000002' }] },
    ]);
  });

  test('does not truncate its log when it receives a duplicate entry (section 5.3)', () => {
    const runner = replica({ steps: [formed, ...REPLICATED] });
    runStep(runner, prepare('a', 1, [0, 0], [one]));
    expect(termsOf(runner)).toEqual([1, 1, 1]);
  });

  test('does not acknowledge replaced entries when their write completes (section 5.3)', () => {
    const runner = replica({ steps: [formed, elected('a', 1)] });
    runSteps(runner, [prepare('a', 1, [0, 0], [one, two, three]), elected('c', 2)]);
    runStep(runner, prepare('c', 2, [1, 1], [entry(2)]));
    expect(runStep(runner, written(1))).toMatchObject([acked('c', 2, 1)]);
    expect(runStep(runner, written(2))).toMatchObject([acked('c', 2, 2)]);
  });

  test('applies a voter change on append, and reverts it if the entry is replaced (thesis 4.1)', () => {
    const runner = replica({ steps: [formed, elected('a', 1)] });
    const more = [...voters, voter('d')];
    const change = { term: 1, command: changing(more) };
    const emitted = runStep(runner, prepare('a', 1, [0, 0], [change]));
    expect(only(emitted, 'replica.configured')).toMatchObject([
      { voters: more, former: voters, index: 1 },
    ]);
    runStep(runner, elected('c', 2));
    const undone = runStep(runner, prepare('c', 2, [0, 0], [entry(2)]));
    expect(only(undone, 'replica.configured')).toMatchObject([{ voters, index: 0 }]);
  });

  test('reports the previous voter set until a voter change is committed (thesis 4.2.2)', () => {
    const runner = replica({ steps: [formed, elected('a', 1)] });
    const fewer = voters.slice(0, 2);
    runStep(runner, prepare('a', 1, [0, 0], [{ term: 1, command: changing(fewer) }]));
    const outputs = runStep(runner, beat('a', 1, { leader: 'a', index: 1, commit: 1 }));
    const emitted = only(outputs, 'replica.configured');
    expect(emitted).toMatchObject([{ voters: fewer, index: 1 }]);
    expect(emitted[0]).not.toHaveProperty('former');
  });
});

test('the context of a follower is plain JSON', () => {
  const runner = replica();
  for (const step of [...REPLICATED, prepare('a', 1, [1, 9]), advanced(2), elected('c', 2)]) {
    runStep(runner, step);
    expect(isPlain(runner.snapshot.context)).toBe(true);
  }
});
