/**
 * Tests that a replica in any role forwards requests correctly and ignores irrelevant input:
 * messages from other terms or from non-leaders, and write completions of other machines. See Raft
 * (Ongaro and Ousterhout 2014), sections 5 and 7, and Ongaro's dissertation, sections 3.8 and 3.10.
 */
import { describe } from 'vitest';
import type { replicaMachine } from '../../../../machines/district/consensus/replica.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { receivedFrom } from '../../machine-runner.ts';
import { prove, sends } from '../../table.ts';
import {
  ack,
  acked,
  admitting,
  advanced,
  answered,
  chunk,
  committed,
  elected,
  entry,
  formed,
  joined,
  nack,
  prepare,
  type ReplicaRow,
  replica,
  request,
  voters,
  written,
} from './replica-fixtures.ts';

const timing = lan();
const { retryMs } = timing;
const contract = (rest: Partial<typeof timing>) => ({
  type: 'contract.changed' as const,
  timing: { ...timing, ...rest },
  former: [],
  changes: [],
});
/**
 * An event that reports the completion of another machine's disk write. Its request id (`ticket`)
 * may equal one of the replica's, because each machine numbers its own requests.
 */
const othersWritten = { type: 'storage.written' as const, owner: 'election', ticket: 9 };
const stopping = { type: 'node.stopping' as const };
const text = JSON.stringify({ voters, members: [] });
const whole = (from: string, term: number, index = 300) =>
  chunk(from, {
    term,
    index,
    indexTerm: 1,
    offset: 0,
    total: text.length,
    data: text,
  });
const answer = (ticket: number) =>
  receivedFrom('a', {
    type: 'replica.answer' as const,
    ticket,
    index: 7,
    problems: [],
    transient: false,
  });
const proposes = (ticket: number) => sends('a', { type: 'replica.propose', ticket });

/** Node a is the leader of term 1, and node b has appended its two entries. */
const FOLLOWING = [elected('a', 1), prepare('a', 1, [0, 0], [entry(1), entry(1)])];
/** Node b is the leader of term 3 and has multicast its first entry. */
const LEADING = [elected('b', 3)];

const rows = (steps: readonly ReplicaRow['when'][], ...table: ReplicaRow[]) =>
  prove<typeof replicaMachine>(() => replica({ steps }), table);

describe('a follower', () => {
  rows(
    [formed, ...FOLLOWING],
    {
      proves: 'sends no acknowledgement when another machine’s write completes (thesis 3.8)',
      when: othersWritten,
      emits: [],
    },
    {
      proves: 'ignores a snapshot from a node other than the leader',
      when: whole('c', 1),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'ignores a snapshot from an earlier term',
      given: [elected('a', 2)],
      when: whole('a', 1),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'ignores a snapshot that covers only committed entries',
      given: [written(1), prepare('a', 1, [1, 2], [], 2)],
      when: whole('a', 1, 2),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'forwards each request to the leader with a separate ticket',
      given: [request(admitting('x'), 5)],
      when: request(admitting('y'), 6),
      emits: [proposes(3)],
    },
    {
      proves: 'forwards a response to the machine that made the request',
      given: [request(admitting('x'), 5), request(admitting('y'), 6)],
      when: answer(3),
      emits: [{ ...answered(), ticket: 6, index: 7 }],
    },
    {
      proves: 'forwards a response only once',
      given: [request(admitting('x'), 5), answer(2)],
      when: answer(2),
      emits: [],
    },
  );
});

describe('a node that is catching up', () => {
  rows(
    [joined, elected('a', 1)],
    {
      proves: 'ignores a snapshot from a node other than the leader',
      when: whole('c', 1),
      emits: [],
      state: 'catchingUp',
    },
    {
      proves: 'ignores a snapshot from an earlier term',
      given: [elected('a', 2)],
      when: whole('a', 1),
      emits: [],
      state: 'catchingUp',
    },
    {
      proves: 'forwards requests to the leader',
      when: request(admitting('x')),
      emits: [proposes(1)],
    },
    {
      proves: 'uses the retry delay of the active cluster configuration',
      given: [contract({ retryMs: retryMs * 3 }), retryMs],
      when: retryMs * 2 - 1,
      emits: [],
    },
  );
});

describe('a leader', () => {
  rows(
    [formed, ...LEADING],
    {
      proves: 'does not count another machine’s write as its own acknowledgement (thesis 3.8)',
      given: [othersWritten],
      when: ack('a', 3, 1),
      emits: [],
    },
    {
      proves: 'counts itself once its own entry is persisted',
      given: [written(1)],
      when: ack('a', 3, 1),
      emits: [{ type: 'replica.appended' }, committed(1, 3), {}],
    },
    {
      proves: 'sends no entries to a node in a different term',
      when: nack('a', 1, 0),
      emits: [],
    },
  );
});

describe('a stopping leader', () => {
  rows(
    [formed, ...LEADING, written(1), request(admitting('x')), stopping],
    {
      proves: 'does not count another machine’s write as its own acknowledgement (thesis 3.8)',
      given: [othersWritten],
      when: ack('a', 3, 2),
      emits: [{ type: 'replica.appended' }, committed(1, 3), { type: 'replica.drained' }],
    },
    {
      proves: 'ignores an acknowledgement from a different term',
      when: ack('a', 1, 2),
      emits: [],
      state: { draining: 'waiting' },
    },
    {
      proves: 'sends no entries to a node in a different term',
      when: nack('a', 1, 0),
      emits: [],
    },
    {
      proves: 'follows a newly elected leader and accepts its entries',
      given: [elected('c', 4)],
      when: prepare('c', 4, [3, 2], [entry(4, 'c')]),
      emits: [{ type: 'replica.appended' }, { type: 'storage.write' }],
      state: 'backup',
    },
    {
      proves: 'becomes a follower in the next term, even before a leader is known',
      given: [advanced(4)],
      when: ack('a', 3, 2),
      emits: [],
      state: 'backup',
    },
    {
      proves: 'does not follow the leader of an earlier term',
      when: elected('c', 2),
      emits: [],
      state: { draining: 'waiting' },
    },
  );
});

describe('acknowledgements', () => {
  rows([formed, ...FOLLOWING], {
    proves: 'are sent when the replica’s own write completes, regardless of other machines’ writes',
    given: [othersWritten],
    when: written(1),
    emits: [acked('a', 1, 2)],
  });
});
