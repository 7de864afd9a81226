/**
 * The cases that the rules of log replication distinguish. Those rules are in the functions that the
 * replica machine calls, where the search sees no branches. Sections refer to the Raft paper.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { REQUIRED_FEATURES } from '../../../protocol/cluster/required-features.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { voter } from '../event-domain.ts';
import type { Move } from '../machine-run.ts';
import { grantOrderedFlash, grantRight, openTimescale } from './rights.ts';
import { member, messageFrom, receive, self, stall, state, timing } from './shared-values.ts';

type Moves = readonly Move[];

export const part = messageFrom('z', {
  type: 'merge.part',
  district: 'd',
  store: self.store,
  leader: { host: 'h', port: 2 },
  reply: { host: 'h', port: 1 },
  version: { digest: '0'.repeat(16), term: 1, index: 1 },
  part: 0,
  isLast: false,
  records: [],
  roster: [],
  history: [],
});

const IMPOSTORS: Readonly<Record<string, Voter>> = {
  B: { node: 'b', store: 'other' },
  Z: { node: 'z', store: 'sb' },
};

/** Returns one case for each move: the moves up to that one. */
const stepThrough = (start: Moves, moves: Moves): Moves[] =>
  moves.map((_, k) => [...start, ...moves.slice(0, k + 1)]);
/** Returns one case for each move: that move alone. */
const tryEach = (start: Moves, moves: Moves): Moves[] => moves.map((move) => [...start, move]);

/** Each letter is a voter. `B` is node `b` with another store, and `Z` is node `z` with that of `b`. */
const votersOf = (nodes: string) => [...nodes].map((node) => IMPOSTORS[node] ?? voter(node));
const formCluster = (nodes: string) =>
  receive({ type: 'genesis.formed', group: 'g', voters: votersOf(nodes) });
const elect = (leader: string, term: number) => receive({ type: 'election.elected', leader, term });
const written = (ticket: number) => receive({ type: 'storage.written', owner: 'replica', ticket });
const request = (command: Command) =>
  receive({ type: 'replica.request', owner: 'x', ticket: 1, command });
/** The leader would refuse a node without the required features. */
const admit = (node: string): Command => ({
  kind: 'district.admit',
  ...member(node),
  features: [...REQUIRED_FEATURES],
});
const voterChange = (nodes: string): Command => ({
  kind: 'voters.change',
  voters: votersOf(nodes),
});
const message = (from: string, type: string, fields: object) =>
  receive(messageFrom(from, { type, ...fields }));
const ack = (from: string, term: number, index: number, store = `s${from}`) =>
  message(from, 'replica.ack', { term, store, index });
const nack = (index: number, fields: object = {}) =>
  message('a', 'replica.nack', { term: 1, index, ...fields });
const fetch = (index: number, offset: number) =>
  message('c', 'replica.fetch', { term: 1, index, offset });
const beat = (from: string, leader: string, term: number, index: number, commit = 0) =>
  message(from, 'detector.beat', { term, leader, store: `s${from}`, index, commit });
const chunk = (index: number, indexTerm: number, fields: object = {}) => {
  const data = JSON.stringify(state);
  const whole = { term: 2, index, indexTerm, offset: 0, total: data.length, data };
  return message('a', 'replica.chunk', { ...whole, ...fields });
};

const transferPart = (from: string, fields: object) => receive({ ...part, from, ...fields });
const steppedDown = receive({ type: 'election.lost', term: 1, reason: 'r' });
const noOp: Command = { kind: 'term.open', leader: 'a' };
/** Builds an AppendEntries request with one entry for each of `terms`. */
const append = (
  from: string,
  term: number,
  [prevIndex, prevTerm]: readonly [number, number],
  terms: readonly number[],
  { commit = 0, command = noOp as Command } = {},
) => {
  const entries = terms.map((entryTerm) => ({ term: entryTerm, command }));
  return message(from, 'replica.prepare', { term, prevIndex, prevTerm, entries, commit });
};

/** A follower of `a` in term 2, whose log has the terms 1, 1 and 2. The first entry is committed. */
const receiving = [formCluster('abc'), append('a', 2, [0, 0], [1, 1, 2], { commit: 1 })];
const follower = [...receiving, written(1)];
/** The leader of term 1, whose first entry is on its disk. */
const lead = (nodes: string) => [formCluster(nodes), elect('b', 1), written(1)];
const established = [...lead('abc'), ack('a', 1, 1)];

/** Section 5.3: entries are appended only after a matching one, and replace conflicting ones. */
const logMatching = [
  ...tryEach(follower, [
    append('c', 3, [3, 3], [3]),
    append('c', 3, [3, 1], [3]),
    append('c', 3, [4, 3], [3]),
    append('c', 3, [1, 1], [3]),
    append('c', 3, [1, 1], [1, 3, 3]),
    append('c', 3, [2, 1], [], { commit: 3 }),
    // Delayed and repeated requests truncate nothing, and other leaders are ignored.
    append('a', 2, [0, 0], [1, 1]),
    append('a', 2, [1, 1], [], { commit: 3 }),
    append('a', 1, [3, 2], [1]),
    append('c', 2, [3, 2], [2]),
    elect('a', 2),
    elect('a', 3),
    elect('c', 2),
    receive({ type: 'election.advanced', term: 3 }),
  ]),
  // A write that was overtaken by a truncation proves nothing about the new entries.
  ...stepThrough(receiving, [append('c', 3, [1, 1], [3, 3]), written(1), written(2)]),
  ...stepThrough(follower, [append('c', 3, [1, 1], [3, 3]), append('c', 3, [1, 1], [3])]),
  [...receiving, elect('c', 3), written(1)],
  [...receiving, receive({ type: 'election.advanced', term: 3 }), written(1)],
  ...stepThrough(follower, [
    append('a', 2, [5, 2], []),
    append('a', 2, [6, 2], []),
    stall(timing.repairMs),
    append('a', 2, [6, 2], []),
  ]),
];

const leaderHeartbeats = [
  [...follower, beat('c', 'c', 3, 0), stall(2 * timing.heartbeatTimeoutMs), beat('c', 'c', 3, 0)],
  ...tryEach(follower, [
    beat('a', 'a', 2, 3, 3),
    beat('a', 'a', 2, 4, 1),
    beat('c', 'c', 2, 3, 3),
    beat('c', 'c', 3, 3, 3),
    beat('c', 'c', 3, 0),
    beat('c', 'c', 3, 1, 0),
  ]),
  ...stepThrough(follower, [
    beat('c', 'c', 3, 1, 1),
    beat('c', 'c', 3, 1, 1),
    stall(2 * timing.heartbeatTimeoutMs),
    beat('c', 'c', 3, 1, 1),
  ]),
];

/** Sections 5.3 and 5.4.2: what a leader may commit. */
const commitment = [
  // Figure 8: a majority has an entry of an older term, but not yet one of the leader's term.
  ...stepThrough([...follower, elect('b', 3), written(2)], [ack('c', 3, 3), ack('c', 3, 4)]),
  ...stepThrough(lead('abcd'), [ack('a', 1, 1), ack('c', 1, 1)]),
  ...stepThrough([formCluster('ab'), elect('b', 1)], [ack('a', 1, 1), written(1)]),
  lead('ab'),
  lead('b'),
  ...tryEach(lead('abc'), [ack('z', 1, 1), ack('a', 1, 1, 'other'), ack('a', 1, 2)]),
  ...stepThrough(
    [...lead('abc'), request(admit('z')), written(2)],
    [ack('a', 1, 1), ack('a', 1, 2), ack('a', 1, 1), ack('a', 1, 1, 'other')],
  ),
  [...lead('abcd'), ack('a', 1, 1), elect('b', 2)],
  ...tryEach(established, [ack('c', 1, 0), ack('c', 1, 1)]),
  ...tryEach([formCluster('abc'), elect('b', 1), steppedDown], [written(1), request(admit('z'))]),
];

/** Raft dissertation, chapter 4: one voter change at a time, which applies once it is in the log. */
const voterChanges = [
  [...lead('abc'), request(voterChange('ab'))],
  ...tryEach(established, [
    request(voterChange('bc')),
    request(voterChange('')),
    request(voterChange('abcd')),
  ]),
  ...['abcdefg', 'abcdefgh'].map((nodes) => [
    ...lead(nodes),
    ...[...'acde'].map((node) => ack(node, 1, 1)),
    request(voterChange(`${nodes}i`)),
  ]),
  ...['aBc', 'aZc', 'ab'].flatMap((nodes) =>
    stepThrough(follower, [
      append('a', 2, [3, 2], [2], { command: voterChange(nodes) }),
      written(2),
    ]),
  ),
  ...['aBc', 'aZc', 'aBd', 'aZd'].map((nodes) => [
    ...follower,
    append('a', 2, [3, 2], [2], { command: voterChange('abd') }),
    append('c', 3, [3, 2], [3], { command: voterChange(nodes) }),
  ]),
  [...follower, append('a', 2, [3, 2], [2], { command: voterChange('abcd') })],
  [...follower, append('a', 2, [3, 2], [2], { command: voterChange('ab') }), chunk(2, 1)],
  ...stepThrough(established, [request(voterChange('ab')), request(voterChange('b'))]),
  ...stepThrough(
    [...established, ack('c', 1, 1), request(voterChange('ac'))],
    [written(2), ack('a', 1, 2), ack('c', 1, 2)],
  ),
  ...stepThrough(follower, [
    append('a', 2, [3, 2], [2], { command: voterChange('ac') }),
    written(2),
    append('a', 2, [4, 2], [2]),
    append('c', 3, [3, 2], [3]),
  ]),
  ...stepThrough(follower, [
    append('a', 2, [3, 2], [2], { command: voterChange('ab') }),
    append('a', 2, [4, 2], [2], { command: voterChange('abd') }),
    append('c', 3, [3, 2], [3]),
  ]),
];

const retried: Command = { kind: 'timetable.set', requestId: '1'.repeat(16) };
const malformed: Command = { kind: 'preempt.clear', id: '' };
const proposals = [
  ...tryEach(established, [
    request(noOp),
    request(malformed),
    request({ kind: 'registers.begin', origin: { cluster: '0'.repeat(16), term: 1 } }),
    request({ kind: 'contract.prepare', from: timing, to: { ...timing, retryMs: 700 } }),
    request({ kind: 'contract.prepare', from: { ...timing, retryMs: 700 }, to: timing }),
    message('a', 'replica.propose', { ticket: 1, command: noOp }),
    message('a', 'replica.propose', { ticket: 1, command: admit('z') }),
  ]),
  [...follower, request(malformed)],
  // Section 8: a retry is answered with the index of the first attempt.
  ...tryEach(
    [...established, request(retried)],
    [request(retried), request({ ...retried, requestId: '2'.repeat(16) })],
  ),
  // The state of a replicated actor is valid only in the term in which it was computed.
  ...tryEach(
    established,
    [1, 2].map((term) => request({ kind: 'actor.commit', term, text: '{}', receipts: [] })),
  ),
  // A lease is valid only on the clock of the term in which it was computed.
  ...[1, 2].flatMap((term) =>
    [openTimescale(), grantRight('p', 0, 9000), grantOrderedFlash(0, 9000)].map((command) => [
      formCluster('abc'),
      elect('b', term),
      request(command),
    ]),
  ),
];

const impostorBeats = [
  { from: 'a', store: 'other' },
  { from: 'z', store: 'sa' },
].map(({ from, store }) =>
  message(from, 'detector.beat', { term: 1, leader: 'b', store, index: 1, commit: 0 }),
);
const commitsAgain = [request(admit('z')), written(2), ack('a', 1, 2)];
const retransmission = [
  ...tryEach(established, [nack(0), nack(1), nack(2), beat('a', 'b', 2, 0), beat('a', 'c', 1, 0)]),
  ...[
    beat('a', 'b', 1, 0),
    beat('a', 'b', 1, 1),
    beat('z', 'b', 1, 1),
    beat('z', 'b', 1, 0),
    ...impostorBeats,
  ].flatMap((move) => stepThrough(lead('abc'), [move, move])),
  [...established, beat('c', 'b', 1, 1), beat('c', 'b', 1, 1)],
  [...lead('abcd'), ack('a', 1, 1), beat('a', 'b', 1, 1), beat('a', 'b', 1, 1)],
  ...tryEach(established, [beat('a', 'b', 1, 2, 2), beat('a', 'b', 1, 1, 1)]),
  ...[[], commitsAgain].flatMap((moves) =>
    tryEach([...established, fetch(0, 0), ...moves], [fetch(0, 0), fetch(1, 5), fetch(2, 5)]),
  ),
  ...tryEach([...established, request(admit('z'))], [receive({ type: 'node.stopping' })]),
  [...established, receive({ type: 'node.stopping' })],
  [...lead('b'), receive({ type: 'node.stopping' })],
];

/** Section 7: a snapshot keeps the entries after it only if the log matches its last entry. */
const snapshots = [
  ...tryEach(follower, [
    chunk(2, 1),
    chunk(2, 2),
    chunk(2, 1, { term: 1 }),
    chunk(2, 1, { offset: 5 }),
    chunk(2, 1, { data: '{}', total: 2 }),
  ]),
  ...tryEach(receiving, [chunk(2, 1), chunk(2, 2)]),
  [...follower, elect('a', 3), chunk(2, 1, { term: 3 })],
  [...follower, chunk(4, 2, { data: '{' }), chunk(0, 0)],
  ...tryEach(
    [...follower, chunk(4, 2)],
    [
      append('a', 2, [2, 1], [2]),
      append('a', 2, [2, 1], [2], { commit: 5 }),
      append('c', 3, [4, 1], []),
      append('a', 2, [2, 1], [2, 2]),
      append('a', 2, [2, 1], [2, 2, 2]),
      append('c', 3, [2, 3], []),
    ],
  ),
  [
    ...follower,
    chunk(4, 2),
    append('a', 2, [4, 2], [2]),
    append('a', 2, [2, 1], [2], { commit: 5 }),
  ],
  [...follower, chunk(4, 2), elect('b', 3), nack(2, { term: 3 })],
];

/** Section 5.4.3 fails if a store is restored from a backup, which the nodes must notice. */
const lostEntries = [
  ...tryEach(follower, [append('c', 3, [0, 0], [3]), append('c', 3, [1, 3], [])]),
  [...follower, append('c', 1, [0, 0], [0])],
  ...[1, 5].map((commit) => [
    ...follower,
    append('a', 2, [3, 2], [2], { command: voterChange('ab') }),
    append('a', 2, [4, 2], [2]),
    append('a', 2, [5, 2], [2], { command: voterChange('abd'), commit }),
    append('c', 3, [4, 2], [3]),
  ]),
  [
    ...follower,
    append('a', 2, [3, 2], [2], { command: voterChange('ab') }),
    append('c', 3, [0, 0], [3]),
  ],
  ...['ba', 'B'].map((nodes) => [...lead(nodes), beat('a', 'a', 1, 1)]),
  ...tryEach([...follower, append('c', 3, [0, 0], [3])], [elect('c', 3), beat('c', 'c', 3, 1, 1)]),
  ...tryEach(lead('b'), [
    beat('a', 'a', 1, 1),
    beat('a', 'a', 2, 2, 2),
    beat('a', 'b', 1, 2, 2),
    beat('a', 'b', 1, 1, 1),
    beat('a', 'a', 0, 1),
    nack(2, { lost: 2, isMember: true }),
  ]),
  ...tryEach(established, [beat('a', 'a', 1, 1), nack(2, { lost: 2, isMember: true })]),
];

/** A state transfer from another cluster arrives in parts, in order and from one node at a time. */
const stateTransfers = [
  [...established, transferPart('z', { store: 'other' })],
  ...tryEach(
    [...established, transferPart('z', {})],
    [
      transferPart('z', { part: 1 }),
      transferPart('z', { part: 2 }),
      transferPart('z', { part: 1, isLast: true }),
      transferPart('z', { part: 1, version: { digest: '1'.repeat(16), term: 1, index: 1 } }),
      transferPart('y', { part: 1 }),
      transferPart('y', {}),
      transferPart('y', { isLast: true }),
    ],
  ),
  [...established, transferPart('z', {}), stall(3000), transferPart('z', { part: 1 })],
];

const proposeAdmission = (commit: number) =>
  message('z', 'replica.propose', { ticket: 1, command: admit('z'), commit });
/** An admission is appended again only if its node has applied the earlier one. */
const admissions = [
  ...tryEach(
    [...established, request(admit('z')), request(admit('y')), request(retried)],
    [proposeAdmission(1), proposeAdmission(2)],
  ),
  ...tryEach(established, [
    request({ kind: 'district.admit', ...member('z') }),
    request({ kind: 'district.dismiss', node: 'z' }),
  ]),
];

const call: Command = { kind: 'preempt.call', id: 'c', intersection: 'x', group: 'p', forS: 9 };
const appendCall = (from: string, term: number, terms: number[], commit = 1) =>
  append(from, term, [3, 2], terms, { command: call, commit });
/** A follower knows when a timed entry was appended only if it received the entry while that was new. */
const timedEntries = [
  ...tryEach(follower, [
    appendCall('a', 2, [2], 4),
    appendCall('c', 3, [2]),
    appendCall('c', 2, [2]),
  ]),
  ...tryEach(
    [...follower, appendCall('a', 2, [2]), stall(100), appendCall('a', 2, [2, 2])],
    [
      appendCall('a', 2, [2, 2]),
      appendCall('a', 2, [2, 2], 4),
      appendCall('a', 2, [2, 2], 5),
      appendCall('c', 3, [3], 4),
    ],
  ),
];

/** Entries that are sent again may need a description, or may replace the whole state. */
const orderEnd: Command = { kind: 'order.end', intersection: 'x' };
const specialEntries = [
  [
    ...follower,
    append('a', 2, [3, 2], [2], { command: orderEnd, commit: 4 }),
    elect('b', 3),
    nack(3, { term: 3 }),
  ],
  [
    ...follower,
    append('a', 2, [3, 2], [2], { command: { kind: 'merge.record', records: [] }, commit: 4 }),
  ],
];

export const replicaCases: readonly Moves[] = [
  ...logMatching,
  ...leaderHeartbeats,
  ...commitment,
  ...voterChanges,
  ...proposals,
  ...retransmission,
  ...snapshots,
  ...lostEntries,
  ...stateTransfers,
  ...admissions,
  ...timedEntries,
  ...specialEntries,
];
