/**
 * Tests leadership transfer: a stopping leader rejects new commands, brings a successor up to date
 * and reports which voters have its whole log (Ongaro's dissertation, section 3.10).
 */
import { describe, expect, test } from 'vitest';
import type { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { ALL } from '../../../../protocol/cluster/requests.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { only, receivedFrom, sent } from '../../machine-runner.ts';
import { prove, runStep, runSteps, sends } from '../../table.ts';
import {
  ack,
  admitting,
  advanced,
  answered,
  beat,
  committed,
  elected,
  formed,
  lost,
  nack,
  prepared,
  type ReplicaRow,
  replica,
  request,
  voter,
  written,
} from './replica-fixtures.ts';

const { probeTimeoutMs } = lan();
const stopping = { type: 'node.stopping' as const };
const drained = (...holders: string[]) => ({ type: 'replica.drained', holders });
/** Node b is the leader of term 1, and all its entries are committed. */
const OPEN = [elected('b', 1), written(1), ack('a', 1, 1)];
/** Node b is asked to stop while one entry is still uncommitted. */
const STOPPED = [...OPEN, request(admitting('b')), stopping];

const rows = (...table: ReplicaRow[]) => prove<typeof replicaMachine>(() => replica(), table);

describe('a stopping leader', () => {
  rows(
    {
      proves: 'hands over immediately if another voter has all its entries',
      given: OPEN,
      when: stopping,
      emits: [drained('a')],
      state: { draining: 'drained' },
    },
    {
      proves: 'retransmits uncommitted entries and waits for a voter to acknowledge them all',
      given: [...OPEN, request(admitting('b'))],
      when: stopping,
      emits: [prepared(ALL, [1, 1], [1])],
      state: { draining: 'waiting' },
    },
    {
      proves: 'hands over when a voter has acknowledged the last entry',
      given: STOPPED,
      when: ack('c', 1, 2),
      emits: [drained('c')],
    },
    {
      proves: 'continues to commit entries',
      given: [...STOPPED, written(2)],
      when: ack('c', 1, 2),
      emits: [{ type: 'replica.appended' }, committed(2, 1), {}, drained('c')],
    },
    {
      proves: 'ignores acknowledgements from a learner or from a voter with a different store',
      given: [...STOPPED, ack('x', 1, 2)],
      when: ack('c', 1, 2, 'another'),
      emits: [],
      state: { draining: 'waiting' },
    },
    {
      proves: 'times out early enough for an election, and reports that no voter has all entries',
      given: STOPPED,
      when: probeTimeoutMs / 2,
      emits: [drained()],
      state: { draining: 'drained' },
    },
    {
      proves: 'rejects local commands with a transient error, because a new leader will be elected',
      given: STOPPED,
      when: request(admitting('x')),
      emits: [{ ...answered('this node is not the leader'), transient: true }],
    },
    {
      proves: 'also rejects commands forwarded by other nodes',
      given: STOPPED,
      when: receivedFrom('a', { type: 'replica.propose', ticket: 7, command: admitting('a') }),
      emits: [sends('a', { type: 'replica.answer', ticket: 7, transient: true })],
    },
    {
      proves: 'still sends missing entries to a node that requests them',
      given: STOPPED,
      when: nack('c', 1, 1),
      emits: [prepared('c', [1, 1], [1])],
    },
    {
      proves: 'still retransmits entries to a node that makes no progress',
      given: [...STOPPED, beat('c', 1, { leader: 'b', index: 1 })],
      when: beat('c', 1, { leader: 'b', index: 1 }),
      emits: [prepared('c', [1, 1], [1])],
    },
    {
      proves: 'follows its successor',
      given: STOPPED,
      when: elected('c', 2),
      state: 'backup',
      context: { leader: 'c', term: 2 },
    },
    { proves: 'steps down in a newer term', given: STOPPED, when: advanced(2), state: 'backup' },
    {
      proves: 'steps down when the election machine reports the loss of leadership',
      given: STOPPED,
      when: lost(1),
      state: 'backup',
    },
    {
      proves: 'opens the new term and drains again if it is re-elected',
      given: STOPPED,
      when: elected('b', 2),
      state: { draining: 'waiting' },
      context: { term: 2, leader: 'b' },
    },
  );

  test('does not wait if it is the only voter', () => {
    const runner = replica({ steps: [{ ...formed, voters: [voter('b')] }, elected('b', 1)] });
    expect(runStep(runner, stopping)).toContainEqual(drained());
  });

  test('writes and sends all queued entries', () => {
    const runner = replica({ steps: [formed, elected('b', 1)] });
    runSteps(runner, [request(admitting('b')), request(admitting('x')), request(admitting('y'))]);
    const emitted = runStep(runner, stopping);
    expect(only(emitted, 'storage.write')).toMatchObject([{ ticket: 3, puts: [{}, {}] }]);
    expect(sent(emitted)).toMatchObject([
      { to: ALL, message: { prevIndex: 0, entries: [{}, {}, {}, {}] } },
    ]);
  });
});
