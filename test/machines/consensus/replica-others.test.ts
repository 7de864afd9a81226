/**
 * What a replica must ignore: other terms, nodes that do not lead, and writes of other machines;
 * and what it does for other nodes in each role. (Raft, Ongaro and Ousterhout 2014, sections 5 and
 * 7; thesis 3.8, 3.10.)
 */
import { describe } from 'vitest';
import type { replicaMachine } from '../../../machines/consensus/replica.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { heard } from '../play.ts';
import { prove, sends } from '../table.ts';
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
} from './log-words.ts';

const timing = lan();
const { retryMs } = timing;
const contract = (rest: Partial<typeof timing>) => ({
  type: 'contract.changed' as const,
  timing: { ...timing, ...rest },
  former: [],
  changes: [],
});
/** A write of another machine, which counts its own tickets. */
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
  heard('a', {
    type: 'replica.answer' as const,
    ticket,
    index: 7,
    problems: [],
    transient: false,
  });
const proposes = (ticket: number) => sends('a', { type: 'replica.propose', ticket });

/** a leads term 1, and its two entries are in b's log. */
const FOLLOWING = [elected('a', 1), prepare('a', 1, [0, 0], [entry(1), entry(1)])];
/** b leads term 3, and has sent its first entry to all. */
const LEADING = [elected('b', 3)];

const rows = (steps: readonly ReplicaRow['when'][], ...table: ReplicaRow[]) =>
  prove<typeof replicaMachine>(() => replica({ steps }), table);

describe('a backup', () => {
  rows(
    [formed, ...FOLLOWING],
    {
      proves: 'acknowledges nothing because something else was written (thesis 3.8)',
      when: othersWritten,
      says: [],
    },
    {
      proves: 'accepts no snapshot from a node that does not lead',
      when: whole('c', 1),
      says: [],
      state: 'backup',
    },
    {
      proves: 'accepts no snapshot of a former term',
      given: [elected('a', 2)],
      when: whole('a', 1),
      says: [],
      state: 'backup',
    },
    {
      proves: 'accepts no snapshot of entries that it has committed',
      given: [written(1), prepare('a', 1, [1, 2], [], 2)],
      when: whole('a', 1, 2),
      says: [],
      state: 'backup',
    },
    {
      proves: 'forwards each request to the leader under its own ticket',
      given: [request(admitting('x'), 5)],
      when: request(admitting('y'), 6),
      says: [proposes(3)],
    },
    {
      proves: 'forwards an answer to the machine that asked',
      given: [request(admitting('x'), 5), request(admitting('y'), 6)],
      when: answer(3),
      says: [{ ...answered(), ticket: 6, index: 7 }],
    },
    {
      proves: 'forwards an answer once',
      given: [request(admitting('x'), 5), answer(2)],
      when: answer(2),
      says: [],
    },
  );
});

describe('a node that is catching up', () => {
  rows(
    [joined, elected('a', 1)],
    {
      proves: 'accepts no snapshot from a node that does not lead',
      when: whole('c', 1),
      says: [],
      state: 'catchingUp',
    },
    {
      proves: 'accepts no snapshot of a former term',
      given: [elected('a', 2)],
      when: whole('a', 1),
      says: [],
      state: 'catchingUp',
    },
    {
      proves: 'forwards requests to the leader',
      when: request(admitting('x')),
      says: [proposes(1)],
    },
    {
      proves: 'asks again after the delay of the contract in force',
      given: [contract({ retryMs: retryMs * 3 }), retryMs],
      when: retryMs * 2 - 1,
      says: [],
    },
  );
});

describe('a primary', () => {
  rows(
    [formed, ...LEADING],
    {
      proves: 'counts its own disk only when its own entry is on it (thesis 3.8)',
      given: [othersWritten],
      when: ack('a', 3, 1),
      says: [],
    },
    {
      proves: 'and then does',
      given: [written(1)],
      when: ack('a', 3, 1),
      says: [{ type: 'replica.appended' }, committed(1, 3), {}],
    },
    {
      proves: 'sends no entries to nodes of another term',
      when: nack('a', 1, 0),
      says: [],
    },
  );
});

describe('a primary that stops', () => {
  rows(
    [formed, ...LEADING, written(1), request(admitting('x')), stopping],
    {
      proves: 'counts its own disk only when its own entry is on it (thesis 3.8)',
      given: [othersWritten],
      when: ack('a', 3, 2),
      says: [{ type: 'replica.appended' }, committed(1, 3), { type: 'replica.drained' }],
    },
    {
      proves: 'ignores an acknowledgement of another term',
      when: ack('a', 1, 2),
      says: [],
      state: { draining: 'waiting' },
    },
    {
      proves: 'sends no entries to nodes of another term',
      when: nack('a', 1, 0),
      says: [],
    },
    {
      proves: 'follows a leader that is elected meanwhile, and accepts its entries',
      given: [elected('c', 4)],
      when: prepare('c', 4, [3, 2], [entry(4, 'c')]),
      says: [{ type: 'replica.appended' }, { type: 'storage.write' }],
      state: 'backup',
    },
    {
      proves: 'is no primary in the next term, whoever leads it',
      given: [advanced(4)],
      when: ack('a', 3, 2),
      says: [],
      state: 'backup',
    },
    {
      proves: 'does not follow the leader of a term that is over',
      when: elected('c', 2),
      says: [],
      state: { draining: 'waiting' },
    },
  );
});

describe('acknowledgements', () => {
  rows([formed, ...FOLLOWING], {
    proves: 'are sent when the replica’s own write is done, whatever else was written before',
    given: [othersWritten],
    when: written(1),
    says: [acked('a', 1, 2)],
  });
});
