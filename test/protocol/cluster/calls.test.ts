/** Merges the calls that the nodes report into one list for operators. */
import { expect, test } from 'vitest';
import { type CallStatus, formatCall, listCalls } from '../../../protocol/district/log/calls.ts';

const stop = { id: 'x2/EW', intersection: 'x2', group: 'EW' };
const call: CallStatus = { kind: 'preemption', ...stop };
const state = { preemptions: [{ ...stop, forS: 15 }] };
const leader = { calls: [{ ...call, leftMs: 11_200 }] };
const serving = { calls: [{ ...call, leftMs: 11_300, isActive: true }] };
const idle = { calls: [{ ...call, isActive: false }] };
const delayed = { calls: [{ ...call, isActive: false, startsInMs: 4_000, leftMs: 19_000 }] };

test.each([
  ['its node serves it', [serving, leader], ', active, ends in 12 s'],
  ['one node of a shared intersection serves it', [serving, idle], ', active, ends in 12 s'],
  ['only the leader reports it', [leader, {}], ', state unknown, ends in 12 s'],
  ['its node does not know its age', [leader, idle], ', waiting, ends in 12 s'],
  ['it is delayed', [delayed], ', waiting, begins in 4 s, ends in 19 s'],
  ['nodes of an earlier release report nothing', [{}], ', state unknown'],
])('a call is listed once if %s', (_, reports, text) => {
  expect(listCalls(reports, state).map(formatCall)).toEqual([`preemption for EW${text}`]);
});

test('the contact of a shared cabinet is no call over the network', () => {
  expect(listCalls([], { preemptions: [{ ...stop, forS: 60, isLocal: true }] })).toEqual([]);
});
