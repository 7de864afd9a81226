/** Tests the order in which a replay reads the lines of several processes. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { sortCausally } from '../../../visualizer/model/replay/causal-order.ts';

const sort = (lines: JournalLine[]) => sortCausally(lines).flatMap((one) => one.lines);

const message = { type: 'election.vote', id: '1.1', bytes: 1 };

test('a message is sent before it is received, even if its sender records it later', () => {
  const decided: JournalLine = { t: 5, node: 'a', kind: 'state', machine: 'election', value: 'x' };
  const said: JournalLine = { t: 9, node: 'a', kind: 'said', peer: 'b', ...message };
  const heard: JournalLine = { t: 5, node: 'b', kind: 'heard', peer: 'a', ...message };
  const won: JournalLine = { t: 6, node: 'b', kind: 'state', machine: 'election', value: 'y' };
  expect(sort([heard, won, decided, said])).toEqual([decided, said, heard, won]);
});

test('a message whose sender’s journal is missing keeps its place', () => {
  const heard: JournalLine = { t: 5, node: 'b', kind: 'heard', peer: 'a', ...message };
  const earlier: JournalLine = { t: 4, node: 'c', kind: 'error', message: 'm' };
  expect(sort([heard, earlier])).toEqual([earlier, heard]);
});

test('a process exits before its host refuses a connection, whenever the exit is recorded', () => {
  const event = { type: 'wire.lost', peer: 'a', why: 'refused' } as const;
  const refused: JournalLine = { t: 5, node: 'b', kind: 'fact', event };
  const started: JournalLine = { t: 7, node: 'a', kind: 'process', standing: 'started' };
  const ended: JournalLine = { t: 300, node: 'a', kind: 'process', standing: 'ended' };
  expect(sortCausally([refused, ended])).toEqual([
    { atMs: 5, lines: [ended] },
    { atMs: 5, lines: [refused] },
  ]);
  expect(sort([refused, started, ended])).toEqual([refused, started, ended]);
});

test('a second record of an exit is not moved before the connections that were refused since', () => {
  const event = { type: 'wire.lost', peer: 'a', why: 'refused' } as const;
  const gone: JournalLine = { t: 1, node: 'a', kind: 'seen', by: 'watch', standing: 'gone' };
  const lines: JournalLine[] = [
    gone,
    { t: 5, node: 'b', kind: 'fact', event },
    { ...gone, t: 3000 },
  ];
  expect(sort(lines)).toEqual(lines);
});

test('no line of another node comes between an event and the state that it leads to', () => {
  const event = { type: 'election.lost', term: 1, reason: '' } as const;
  const lost: JournalLine = { t: 1, node: 'a', kind: 'fact', event };
  const other: JournalLine = { t: 2, node: 'b', kind: 'state', machine: 'election', value: 'x' };
  const state: JournalLine = { ...other, t: 3, node: 'a' };
  expect(sortCausally([lost, other, state]).map(({ lines }) => lines)).toEqual([
    [lost, state],
    [other],
  ]);
});
