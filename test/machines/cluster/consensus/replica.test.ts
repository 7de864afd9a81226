/**
 * Tests how a replica joins a cluster, restarts and changes role (Raft, Ongaro and Ousterhout 2014,
 * sections 5 and 7).
 */
import { describe, expect, test } from 'vitest';
import { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { prove, runStep, runSteps, sends } from '../../table.ts';
import {
  acked,
  advanced,
  chunk,
  elected,
  entry,
  formed,
  joined,
  prepare,
  replica,
  termsOf,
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

describe('a joining node', () => {
  const state = { voters, members: [] };
  const text = JSON.stringify(state);
  const half = Math.floor(text.length / 2);
  const part = (from: number, until: number, index = 300) =>
    chunk('a', {
      term: 1,
      index,
      indexTerm: 1,
      offset: from,
      total: text.length,
      data: text.slice(from, until),
    });
  const fetches = (index: number, offset: number) =>
    sends('a', { type: 'replica.fetch', index, offset });
  const joining = () => replica({ steps: [joined, elected('a', 1)] });

  prove<typeof replicaMachine>(joining, [
    {
      proves: 'requests the snapshot repeatedly (section 7)',
      when: timing.retryMs * 2,
      emits: [fetches(0, 0), fetches(0, 0)],
      state: 'catchingUp',
    },
    {
      proves: 'requests the next snapshot chunk from the end of the previous one (section 7)',
      when: part(0, half),
      emits: [fetches(300, half)],
      state: 'catchingUp',
    },
    {
      proves: 'resumes after the last received chunk if a chunk is lost (section 7)',
      given: [part(0, half)],
      when: timing.retryMs,
      emits: [fetches(300, half)],
    },
    {
      proves: 'ignores a duplicate chunk (section 7)',
      given: [part(0, half)],
      when: part(0, half),
      emits: [],
    },
    {
      proves: 'restarts the transfer if the snapshot has changed (section 7)',
      given: [part(0, half)],
      when: part(0, half, 400),
      emits: [fetches(400, half)],
    },
    {
      proves: 'requests the remaining chunks from the new leader after a leader change',
      given: [part(0, half)],
      when: elected('c', 2),
      emits: [sends('c', { type: 'replica.fetch', index: 300, offset: half })],
    },
    {
      proves: 'ignores log entries until it has the snapshot (section 5.3)',
      when: prepare('a', 1, [0, 0], [one]),
      emits: [],
      state: 'catchingUp',
    },
    {
      proves: 'installs the complete snapshot and emits the restored state (section 7)',
      given: [part(0, half)],
      when: part(half, text.length),
      emits: [
        { type: 'replica.configured', voters },
        appended(300, 1, 300, 300),
        { type: 'storage.write', puts: [{ key: 'base', value: { index: 300, term: 1, state } }] },
        { type: 'replica.restored', index: 300, term: 1, state },
      ],
      state: 'backup',
    },
    {
      proves: 'acknowledges the snapshot only after persisting it (thesis 3.8)',
      given: [part(0, text.length)],
      when: written(1),
      emits: [acked('a', 1, 300)],
    },
    {
      proves: 'rejects an invalid snapshot and requests it again',
      given: [
        chunk('a', {
          term: 1,
          index: 3,
          indexTerm: 1,
          offset: 0,
          total: 2,
          data: '{}',
        }),
      ],
      when: timing.retryMs,
      emits: [fetches(0, 0)],
      state: 'catchingUp',
    },
  ]);

  test('that restarts with a snapshot at index 0 reports its whole log, because it may vote (thesis 3.8)', () => {
    const stored = { base: { index: 0, term: 0, state }, first: 1, entries: [one, two] };
    const runner = replica({ steps: [], stored });
    expect(runStep(runner, joined)).toMatchObject([
      { type: 'replica.restored', index: 0 },
      appended(2, 1, 0),
      { type: 'replica.configured', voters },
    ]);
    expect(runner.value).toBe('backup');
  });

  test('keeps entries that follow a matching snapshot (section 7)', () => {
    const runner = replica({ steps: [formed, ...REPLICATED] });
    runStep(runner, part(0, text.length, 2));
    expect(runner.snapshot.context).toMatchObject({ commit: 2, log: { offset: 2 }, durable: 3 });
    expect(termsOf(runner)).toEqual([1]);
  });

  test('discards its log if the log conflicts with the snapshot (section 7)', () => {
    const runner = replica({ steps: [formed, ...REPLICATED, elected('c', 2)] });
    const data = { term: 2, index: 2, indexTerm: 2, offset: 0, total: text.length, data: text };
    const emitted = runStep(runner, chunk('c', data));
    expect(runner.snapshot.context).toMatchObject({ commit: 2, matched: 2, durable: 0 });
    expect(termsOf(runner)).toEqual([]);
    expect(only(emitted, 'storage.write')).toMatchObject([{ removes: [{ until: 'log/~' }] }]);
    expect(runStep(runner, written(2))).toMatchObject([acked('c', 2, 2)]);
  });

  test('skips entries that its snapshot covers (section 7)', () => {
    const runner = joining();
    runSteps(runner, [part(0, text.length), prepare('a', 1, [1, 298], [one, two, three])]);
    expect(termsOf(runner)).toEqual([1]);
    expect(runner.snapshot.context.matched).toBe(301);
  });

  test('accepts a new leader’s entries during a snapshot transfer, because the leader may need it for a majority (section 5.4.1)', () => {
    const runner = replica({ steps: [formed, ...REPLICATED, part(0, half, 9)] });
    expect(runner.value).toBe('catchingUp');
    runStep(runner, elected('c', 2));
    const emitted = runStep(runner, prepare('c', 2, [1, 3], [entry(2)]));
    expect(only(emitted, 'storage.write')).toHaveLength(1);
  });
});

describe('a restarted replica', () => {
  const state = { voters, members: [] };

  test('restores the snapshot and the later entries, and does not commit any entry again (thesis 3.8)', () => {
    const stored = {
      base: { index: 4, term: 1, state },
      first: 3,
      entries: [1, 1, 2, 2].map((t) => entry(t)),
    };
    const runner = replica({ steps: [], stored });
    expect(runStep(runner, formed)).toMatchObject([
      { type: 'replica.restored', index: 4 },
      appended(6, 2, 4, 4),
      { type: 'replica.configured', voters },
    ]);
    expect(runner.snapshot.context).toMatchObject({ term: 2, durable: 6, commit: 4 });
  });

  test('acknowledges nothing from a term older than that of its last vote (section 5.2)', () => {
    const stored = { base: null, first: 1, entries: [one] };
    // The election machine emits the current term before the node knows its cluster id, so the
    // replica knows the term before any message arrives.
    const runner = replica({ steps: [advanced(5), formed], stored });
    expect(runStep(runner, prepare('a', 3, [0, 0], [one]))).toEqual([]);
    expect(runner.snapshot.context).toMatchObject({ term: 5, leader: null });
  });
});

test('a node without a cluster ignores elections and log entries', () => {
  const runner = new MachineRunner(replicaMachine, {
    id: 'b',
    store: 'sb',
    timing,
    stored: { base: null, first: 1, entries: [] },
  });
  expect(runSteps(runner, [elected('a', 1), prepare('a', 1, [0, 0], [one])])).toEqual([]);
  expect(runner.value).toBe('alone');
});
