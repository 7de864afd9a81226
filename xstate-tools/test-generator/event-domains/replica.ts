/**
 * Test generator inputs for log replication: entries and acknowledgements at and around the end of
 * the node's log.
 */
import type { Context, EventDomain } from '../event-domain.ts';
import type { MachineEvent } from '../machine-run.ts';
import type { Fields } from '../schema-examples.ts';
import { part, replicaCases } from './replica-cases.ts';
import { messageFrom, receive, self, state, voters, wait } from './shared-values.ts';

const entry = (term: number) => ({ term, command: { kind: 'term.open', leader: 'a' } });
interface Log {
  readonly offset: number;
  readonly offsetTerm: number;
  readonly entries: readonly { readonly term: number }[];
}
const logOf = (context: Context) => context['log'] as Log;
const lastIndexOf = (context: Context): number =>
  logOf(context).offset + logOf(context).entries.length;
const lastTermOf = (context: Context): number =>
  logOf(context).entries.at(-1)?.term ?? logOf(context).offsetTerm;
const numberOf = (context: Context, key: string): number => Number(context[key]);
const indicesNearEnd = (context: Context): number[] => {
  const last = lastIndexOf(context);
  return last > 0 ? [last, last + 1, last - 1] : [last, last + 1];
};

const clusterFormed = receive({ type: 'genesis.formed', group: 'g', voters });
const electLeader = (leader: string, term: number) =>
  receive({ type: 'election.elected', leader, term });
const request: MachineEvent = {
  type: 'replica.request',
  owner: 'x',
  ticket: 1,
  command: { kind: 'timetable.set' },
};
const committedEntryFrom = (leader: string, term: number) =>
  messageFrom(leader, {
    type: 'replica.prepare',
    term,
    prevIndex: 0,
    prevTerm: 0,
    entries: [entry(term)],
    commit: 1,
  });
const snapshotJson = JSON.stringify(state);

export const replica: EventDomain = {
  starts: {
    'a node': { ...self, stored: { base: null, first: 1, entries: [] } },
    'a restarted node': {
      ...self,
      stored: { base: { index: 0, term: 0, state }, first: 1, entries: [] },
    },
    'a node that has stored its commit index': {
      ...self,
      incarnation: 2,
      stored: { base: { index: 0, term: 0, state }, first: 1, entries: [entry(1)] },
      storedCommit: { index: 1, term: 1 },
    },
    'an observer with a compacted log': {
      ...self,
      isObserver: true,
      omitsHistory: true,
      stored: { base: { index: 1, term: 1, state }, first: 1, entries: [entry(1), entry(1)] },
    },
  },
  leaves: ['replica.request', 'replica.chunk', 'replica.answer', 'merge.part'],
  values: {
    'genesis.formed voters': [voters, undefined],
    'election.elected leader': ['b', 'a'],
    'election.elected term': (context) => [
      numberOf(context, 'term') + 1,
      numberOf(context, 'term'),
      numberOf(context, 'term') - 1,
    ],
    'election.advanced term': (context) => [
      numberOf(context, 'term') + 1,
      numberOf(context, 'term'),
    ],
    'replica.prepare prevIndex': indicesNearEnd,
    'replica.prepare prevTerm': (context) => [lastTermOf(context), lastTermOf(context) + 1],
    'replica.prepare entries': (context) => [
      [entry(numberOf(context, 'term'))],
      [],
      [entry(numberOf(context, 'term')), entry(numberOf(context, 'term'))],
    ],
    'replica.prepare commit': (context) => [lastIndexOf(context), lastIndexOf(context) + 1, 0],
    'replica.ack index': indicesNearEnd,
    'replica.nack index': (context) => [0, lastIndexOf(context)],
    'replica.nack lost': [undefined, 1],
    'replica.fetch index': (context) => [0, lastIndexOf(context)],
    'replica.fetch offset': [0, 5],
    'replica.nack omitsHistory': [undefined],
    'replica.fetch omitsHistory': [undefined],
    'replica.fetch chars': [undefined],
    'replica.prepare hasMore': [undefined, true],
    'replica.propose commit': [undefined],
    'replica.propose command': [
      { kind: 'preempt.clear', id: 'k' },
      { kind: 'district.dismiss', node: 'z' },
    ],
    'detector.beat leader': (_: Context, { from }: Fields) => [from, undefined],
    'detector.beat index': indicesNearEnd,
    'detector.beat commit': (context) => [lastIndexOf(context), 0],
    'detector.beat cannotWrite': [undefined],
    'membership.left how': ['goodbye'],
    peer: ['a'],
    'detector.beat view': [undefined],
    'storage.written ticket': (context) => [numberOf(context, 'ticket'), 0],
  },
  events: (context) => [
    request,
    part,
    ...[
      { index: lastIndexOf(context) + 1, offset: 0, data: snapshotJson },
      { index: lastIndexOf(context) + 1, offset: 0, data: snapshotJson.slice(0, 20) },
      { index: lastIndexOf(context) + 1, offset: 20, data: snapshotJson.slice(20) },
      { index: 0, offset: 0, data: snapshotJson },
    ].map((chunk) =>
      messageFrom('a', {
        type: 'replica.chunk',
        term: numberOf(context, 'term'),
        indexTerm: 1,
        ...chunk,
        total: snapshotJson.length,
      }),
    ),
    ...[1, 2].map((ticket) =>
      messageFrom('a', {
        type: 'replica.answer',
        ticket,
        index: 3,
        problems: [],
        transient: false,
      }),
    ),
  ],
  openings: [
    [clusterFormed, electLeader('b', 1)],
    // Appends entries while an earlier disk write is still pending.
    [clusterFormed, electLeader('b', 1), receive(request), receive(request), receive(request)],
    [clusterFormed, electLeader('a', 1)],
    // The leader of term 2 lacks the entry that was committed in term 1.
    [clusterFormed, receive(committedEntryFrom('c', 1)), receive(committedEntryFrom('a', 2))],
    [clusterFormed, electLeader('a', 1), receive(request)],
    [receive({ type: 'genesis.formed', group: 'g' }), electLeader('a', 1), wait],
    [clusterFormed, electLeader('b', 1), receive({ type: 'node.stopping' })],
    [
      clusterFormed,
      electLeader('b', 1),
      receive({ type: 'storage.written', owner: 'replica', ticket: 1 }),
      receive(messageFrom('a', { type: 'replica.ack', term: 1, store: 'sa', index: 1 })),
    ],
  ],
  cases: replicaCases,
};
