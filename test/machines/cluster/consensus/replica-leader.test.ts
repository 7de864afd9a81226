/**
 * Tests how the leader (state `primary`) appends, commits and retransmits log entries. Section
 * numbers refer to Raft (Ongaro and Ousterhout 2014, mainly 5.3, 5.4 and 6); "thesis" refers to
 * Ongaro's dissertation.
 */

import { describe, expect, test } from 'vitest';
import type { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import { FRAME_BYTES_MAX } from '../../../../transport/transport.ts';
import { only, receivedFrom, sent } from '../../machine-runner.ts';
import { isPlain, prove, runStep, runSteps, sends } from '../../table.ts';
import {
  ack,
  admitting,
  advanced,
  answered,
  beat,
  changing,
  committed,
  elected,
  entry,
  formed,
  lost,
  nack,
  opening,
  prepare,
  prepared,
  type ReplicaRow,
  replica,
  request,
  termsOf,
  voter,
  voters,
  written,
} from './replica-fixtures.ts';

/**
 * Node b is the leader of term 1. Nodes a and b have persisted its first entry, so it is committed.
 */
const OPEN = [elected('b', 1), written(1), ack('a', 1, 1)];
/**
 * The event that is emitted when the voter change is committed. It contains only the new voter set.
 */
const CHANGE_COMMITTED = { type: 'replica.configured', index: 3 };
const COMMIT_SENT = sends(ALL, { type: 'replica.prepare', entries: [] });
const appended = { type: 'replica.appended' };

const rows = (...table: ReplicaRow[]) => prove<typeof replicaMachine>(() => replica(), table);

describe('a leader', () => {
  rows(
    {
      proves: 'appends an entry at the start of its term (section 8)',
      when: elected('b', 1),
      emits: [
        appended,
        { type: 'storage.write', puts: [{ value: { term: 1, command: opening('b') } }] },
        prepared(ALL, [0, 0], [1]),
      ],
      state: 'primary',
    },
    {
      proves: 'commits nothing until a majority has persisted the entry (section 5.3)',
      given: [elected('b', 1)],
      when: written(1),
      emits: [],
    },
    {
      proves: 'does not count itself until its own write completes (thesis 10.2.1)',
      given: [elected('b', 1)],
      when: ack('a', 1, 1),
      emits: [],
    },
    {
      proves:
        'commits an entry that a majority has acknowledged, and sends the commit index (section 5.3)',
      given: [elected('b', 1), written(1)],
      when: ack('a', 1, 1),
      emits: [appended, committed(1, 1), COMMIT_SENT],
    },
    {
      proves:
        'commits before its own write completes if the followers are a majority (thesis 10.2.1)',
      given: [elected('b', 1), ack('a', 1, 1)],
      when: ack('c', 1, 1),
      emits: [appended, committed(1, 1), COMMIT_SENT],
    },
    {
      proves: 'ignores an acknowledgement from a different term (section 5.1)',
      given: [elected('b', 2), written(1)],
      when: ack('a', 1, 1),
      emits: [],
    },
    {
      proves: 'ignores an acknowledgement from a voter with a different store',
      given: [elected('b', 1), written(1)],
      when: ack('a', 1, 1, 'another'),
      emits: [],
    },
    {
      proves: 'ignores an acknowledgement from a learner (section 5.3)',
      given: [elected('b', 1), written(1)],
      when: ack('x', 1, 1),
      emits: [],
    },
    {
      proves: 'ignores an acknowledgement of an entry that it never sent (section 5.3)',
      given: [elected('b', 1), written(1)],
      when: ack('a', 1, 9),
      emits: [],
    },
    {
      proves: 'responds to a local request with the log index of the command (section 8)',
      given: OPEN,
      when: request(admitting('b')),
      emits: [appended, {}, prepared(ALL, [1, 1], [1]), { ...answered(), index: 2 }],
    },
    {
      proves: 'responds to a forwarded request over the network (section 8)',
      given: OPEN,
      when: receivedFrom('a', { type: 'replica.propose', ticket: 7, command: admitting('a') }),
      emits: [
        appended,
        {},
        prepared(ALL, [1, 1], [1]),
        sends('a', { type: 'replica.answer', ticket: 7, index: 2, problems: [] }),
      ],
    },
    {
      proves: 'rejects an invalid command and gives the reason',
      given: OPEN,
      when: request({ kind: 'district.dismiss', node: 'x' }),
      emits: [{ ...answered('x is not a member'), transient: false }],
    },
    {
      proves: 'rejects a request to open a term (section 8)',
      given: OPEN,
      when: request(opening('a')),
      emits: [answered('only a new leader can open a term')],
    },
    {
      proves: 'a leader rejects a delayed `timescale.open` command from a previous leader',
      given: OPEN,
      when: receivedFrom('a', {
        type: 'replica.propose',
        ticket: 7,
        command: {
          kind: 'timescale.open',
          term: 0,
          startMs: 0,
          clockBoundMs: 200,
          horizonMs: 45_000,
          driftPpm: 1000,
        },
      }),
      emits: [
        sends('a', {
          type: 'replica.answer',
          problems: ['the command uses the leader clock of term 0, but the current term is 1'],
          transient: false,
        }),
        { type: 'replica.refused' },
      ],
    },
    {
      proves: 'validates a command against the state that includes all uncommitted commands',
      given: [...OPEN, request(admitting('x')), request({ kind: 'district.dismiss', node: 'x' })],
      when: request({ kind: 'district.dismiss', node: 'x' }),
      emits: [answered('x is not a member')],
    },
    {
      proves: 'responds to a repair request with the missing entries (section 5.3)',
      given: [...OPEN, request(admitting('b'))],
      when: nack('c', 1, 0),
      emits: [prepared('c', [0, 0], [1, 1])],
    },
    {
      proves: 'retransmits missing entries to a follower that makes no progress (section 5.3)',
      given: [...OPEN, beat('c', 1, { leader: 'b', index: 0 })],
      when: beat('c', 1, { leader: 'b', index: 0 }),
      emits: [prepared('c', [0, 0], [1])],
    },
    {
      proves: 'does not retransmit entries to a follower that makes progress',
      given: [...OPEN, request(admitting('b')), beat('c', 1, { leader: 'b', index: 0 })],
      when: beat('c', 1, { leader: 'b', index: 1 }),
      emits: [],
    },
    {
      proves: 'retransmits to an up-to-date follower whose acknowledgement was lost (section 5.3)',
      given: [elected('b', 1), written(1), beat('a', 1, { leader: 'b', index: 1 })],
      when: beat('a', 1, { leader: 'b', index: 1 }),
      emits: [prepared('a', [0, 0], [1])],
    },
    {
      proves: 'does not request acknowledgements for committed entries (section 5.3)',
      given: [...OPEN, beat('c', 1, { leader: 'b', index: 1 })],
      when: beat('c', 1, { leader: 'b', index: 1 }),
      emits: [],
    },
    {
      proves: 'steps down when the election machine reports the loss of leadership (thesis 6.2)',
      given: OPEN,
      when: lost(1),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'steps down in a newer term (section 5.1)',
      given: OPEN,
      when: advanced(2),
      state: 'backup',
      context: { term: 2, leader: null },
    },
    {
      proves: 'ignores a late election result from an older term (section 5.1)',
      given: [elected('b', 3)],
      when: elected('a', 2),
      emits: [],
      state: 'primary',
      context: { term: 3 },
    },
    {
      proves: 'rejects forwarded requests with a transient error after stepping down (thesis 6.2)',
      given: [...OPEN, lost(1)],
      when: receivedFrom('a', { type: 'replica.propose', ticket: 7, command: admitting('a') }),
      emits: [sends('a', { type: 'replica.answer', transient: true })],
    },
  );

  test('commits only entries of its own term by counting replicas (section 5.4.2, figure 8)', () => {
    const runner = replica();
    runSteps(runner, [elected('a', 2), prepare('a', 2, [0, 0], [entry(2)]), written(1)]);
    runStep(runner, elected('b', 4));
    expect(termsOf(runner)).toEqual([2, 4]);
    // Two of the three nodes have persisted the log entry from term 2, but an entry from term 3
    // could still overwrite it.
    expect(runSteps(runner, [written(2), ack('a', 4, 1)])).toEqual([]);
    const emitted = runStep(runner, ack('a', 4, 2));
    expect(only(emitted, 'replica.committed')).toMatchObject([committed(1, 2), committed(2, 4)]);
  });

  test('batches entries that arrive while two writes are in progress (thesis 10.2.2)', () => {
    const runner = replica({ steps: [formed, elected('b', 1)] });
    runStep(runner, request(admitting('b')));
    expect(sent(runSteps(runner, [request(admitting('x')), request(admitting('y'))]))).toEqual([]);
    const emitted = runStep(runner, written(1));
    expect(only(emitted, 'storage.write')).toMatchObject([{ ticket: 3, puts: [{}, {}] }]);
    expect(sent(emitted)).toMatchObject([{ to: ALL, message: { prevIndex: 2 } }]);
  });

  test('writes all queued entries when it steps down, so that the stored log has no gap (thesis 3.8)', () => {
    const runner = replica({ steps: [formed, elected('b', 1)] });
    runSteps(runner, [request(admitting('b')), request(admitting('x')), request(admitting('y'))]);
    const emitted = runStep(runner, lost(1));
    expect(only(emitted, 'storage.write')).toMatchObject([{ ticket: 3, puts: [{}, {}] }]);
    runSteps(runner, [written(1), written(2)]);
    expect(runner.snapshot.context.durable).toBe(2);
    runStep(runner, written(3));
    expect(runner.snapshot.context.durable).toBe(4);
  });

  test('splits large commands across several messages that each fit into a frame', () => {
    const runner = replica({ steps: [formed, elected('b', 1)] });
    // The first command starts a second concurrent disk write. No further write can start, so the
    // other 40 commands are queued.
    for (let k = 0; k < 41; k += 1) {
      const links = Array.from({ length: 40 }, () => ({
        from: 'x'.repeat(200),
        to: 'y',
        lengthM: 9,
        speedMps: 9,
      }));
      runStep(
        runner,
        request({
          kind: 'district.admit',
          node: `n${k}`,
          store: 's',
          links,
          features: [...NODE_FEATURES],
        }),
      );
    }
    const flushed = sent(runStep(runner, written(1)));
    const repaired = sent(runStep(runner, nack('c', 1, 2)));
    for (const messages of [flushed, repaired]) {
      for (const { message } of messages) {
        expect(JSON.stringify(message).length).toBeLessThan(FRAME_BYTES_MAX);
      }
    }
    const sizes = flushed.map(({ message }) =>
      message.type === 'replica.prepare' ? message.entries.length : 0,
    );
    expect(sizes.reduce((a, b) => a + b)).toBe(40);
    expect(repaired).toMatchObject([{ message: { prevIndex: 2 } }]);
  });

  /**
   * Starts node b as the leader of term 2, with `count` uncommitted entries of term 1 in its store.
   */
  const startWithEntries = (count: number) =>
    replica({
      stored: { base: null, first: 1, entries: Array.from({ length: count }, () => entry(1)) },
      steps: [formed, elected('b', 2), written(1)],
    });

  test('sends a snapshot to a follower that needs compacted entries, and retains it during the transfer (section 7)', () => {
    const runner = startWithEntries(300);
    const emitted = runStep(runner, ack('a', 2, 301));
    expect(only(emitted, 'storage.write')).toMatchObject([{ puts: [{ key: 'base' }] }]);
    const { log, base } = runner.snapshot.context;
    expect([log.offset, base.index]).toEqual([173, 301]);
    const [first] = sent(runStep(runner, nack('c', 2, 3)));
    expect(first).toMatchObject({ message: { type: 'replica.chunk', offset: 0, index: 301 } });
    runSteps(runner, [request(admitting('x')), written(3), ack('a', 2, 302)]);
    const fetch = { type: 'replica.fetch' as const, term: 2, index: 301, offset: 9 };
    expect(sent(runStep(runner, receivedFrom('c', fetch)))).toMatchObject([
      { to: 'c', message: { index: 301, offset: 9 } },
    ]);
  });

  test('rejects commands with a transient error while too many are uncommitted', () => {
    const emitted = runStep(startWithEntries(1023), request(admitting('x')));
    expect(emitted).toMatchObject([
      { type: 'replica.answered', problems: [expect.stringMatching('too many')], transient: true },
    ]);
    expect(runStep(startWithEntries(1022), request(admitting('x')))).toContainEqual(
      expect.objectContaining({ type: 'replica.answered', problems: [] }),
    );
  });
});

describe('a voter change', () => {
  const more = [...voters, voter('d')];
  const ADMITTED = [...OPEN, request(admitting('d')), written(2), ack('a', 1, 2)];
  rows(
    {
      proves: 'is rejected until an entry of the leader’s own term is committed (raft-dev, 2015)',
      given: [elected('b', 1), request(admitting('d'))],
      when: request(changing(more)),
      emits: [{ ...answered('no entry of the current term is committed yet'), transient: true }],
    },
    {
      proves: 'takes effect as soon as it is appended (section 6)',
      given: ADMITTED,
      when: request(changing(more)),
      emits: [{ type: 'replica.configured', voters: more, index: 3 }, appended, {}, {}, {}],
    },
    {
      proves: 'is not committed by two of the four new voters (section 6)',
      given: [...ADMITTED, request(changing(more)), written(3)],
      when: ack('a', 1, 3),
      emits: [],
    },
    {
      proves: 'is committed by a majority of the new voters (section 6)',
      given: [...ADMITTED, request(changing(more)), written(3), ack('a', 1, 3)],
      when: ack('d', 1, 3),
      emits: [CHANGE_COMMITTED, appended, committed(3, 1), COMMIT_SENT],
    },
    {
      proves: 'is rejected until the previous change is committed (thesis 4.1)',
      given: [...ADMITTED, request(changing(more))],
      when: request(changing([...more, voter('e')])),
      emits: [{ ...answered('another voter change is in progress'), transient: true }],
    },
    {
      proves: 'is rejected until a majority of the remaining voters has every committed entry',
      given: ADMITTED,
      when: request(changing([voter('b'), voter('c')])),
      emits: [
        { ...answered('a majority of the remaining voters has not caught up'), transient: true },
      ],
    },
    {
      proves: 'must add or remove exactly one voter (thesis 4.1)',
      given: ADMITTED,
      when: request(changing([voter('b')])),
      emits: [answered('exactly one voter must be added or removed')],
    },
    {
      proves: 'counts a node that lost its store as two voters until the old store is removed',
      given: [
        ...OPEN,
        request(admitting('c', 'anew')),
        written(2),
        ack('a', 1, 2),
        request(changing([...voters, voter('c', 'anew')])),
        written(3),
        ack('c', 1, 3, 'anew'),
      ],
      when: ack('a', 1, 3),
      emits: [CHANGE_COMMITTED, appended, committed(3, 1), COMMIT_SENT],
    },
  );
});

test('the context of a leader is plain JSON', () => {
  const runner = replica();
  for (const step of [...OPEN, request(admitting('b')), nack('c', 1, 0), lost(1)]) {
    runStep(runner, step);
    expect(isPlain(runner.snapshot.context)).toBe(true);
  }
});
