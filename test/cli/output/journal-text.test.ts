/**
 * Tests how journal lines are formatted for the terminal, including the time of day and the hints
 * printed for rejections.
 */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import {
  formatJournalLine,
  formatLogLine,
  formatLogTime,
} from '../../../cli/output/journal-text.ts';
import { createJournalPrinter } from '../../../cli/output/node-printer.ts';
import { createQuietFilter } from '../../../cli/output/quiet-filter.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';

const instant = Date.parse('2026-10-25T00:30:59.007Z');

test.each([
  [0, '00:30:59.007Z'],
  [120, '02:30:59.007+02:00'],
  [-210, '21:00:59.007-03:30'],
  [345, '06:15:59.007+05:45'],
])('with a UTC offset of %i minutes, the time is printed as %s', (offsetM, text) => {
  expect(formatLogTime(instant, offsetM)).toBe(text);
});

test('the time is printed in the host’s time zone by default', () => {
  const [date, time] = [new Date(instant), formatLogTime(instant)];
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()]
    .map((part) => `${part}`.padStart(2, '0'))
    .join('-');
  expect(Date.parse(`${day}T${time}`)).toBe(instant);
});

test('times in the repeated hour at the end of daylight saving time are distinguishable', () => {
  expect(formatLogTime(instant, 120)).not.toBe(formatLogTime(instant + 3_600_000, 60));
});

test('the advice for a cluster configuration mismatch depends on the code, not on the reason text', () => {
  const line = {
    t: 0,
    node: 'n1',
    kind: 'refused',
    reason: 'a different cluster configuration',
  } as const;
  expect(formatJournalLine({ ...line, reason: 'any wording', code: 'contractMismatch' })).toContain(
    'district file',
  );
  expect(formatJournalLine(line)).not.toContain('district file');
});

/** Returns what n1 prints for these events, without the times. */
const printEvents = (events: readonly Fact[]): string[] => {
  const printed: string[] = [];
  const print = createJournalPrinter(
    (text) => printed.push(text),
    () => false,
  );
  for (const event of events) print({ t: 0, node: 'n1', kind: 'fact', event });
  return printed.map((text) => stripVTControlCharacters(text).replace(/^\S+ /, ''));
};

test('a line does not begin with its node twice', () => {
  const events = ['n1', 'n2'].map(
    (leader): Fact => ({ type: 'election.elected', leader, term: 1 }),
  );
  expect(printEvents(events)).toEqual([
    'n1 is the leader in term 1',
    'n1 follows n2, the leader in term 1',
  ]);
  expect(stripVTControlCharacters(formatLogLine({ t: 0, node: 'n1' }, 'n1 waits'))).toMatch(
    /^\S+ n1 waits$/,
  );
});

test('an admission is printed again only after a removal, or for another store', () => {
  const admit: Command = { kind: 'district.admit', node: 'n2', store: 'a', links: [] };
  const commands: Command[] = [
    admit,
    admit,
    admit,
    { kind: 'district.dismiss', node: 'n2' },
    admit,
    { ...admit, store: 'b' },
  ];
  const events = commands.map(
    (command, index): Fact => ({ type: 'replica.committed', index, term: 1, command }),
  );
  expect(printEvents(events)).toEqual([
    'n1 #0 admits n2',
    'n1 #3 removes n2',
    'n1 #4 admits n2',
    'n1 #5 admits n2',
  ]);
});

test.each([
  [{ type: 'membership.joined' }, 'n1 found peer n2'],
  [
    { type: 'membership.left', how: 'goodbye', reason: 'graceful shutdown' },
    'n1 saw n2 leave: graceful shutdown',
  ],
])('the node is the subject of its line about a peer: %j', (fields, text) => {
  const event = { ...fields, peer: 'n2' } as Fact;
  const line = { t: instant, node: 'n1', kind: 'fact', event } as const;
  expect(stripVTControlCharacters(formatLogLine(line, formatJournalLine(line) ?? ''))).toContain(
    text,
  );
});

test.each<[Fact, string]>([
  [
    { type: 'sensors.failed', sensor: 'stopLine N', fault: 'maxPresence', groups: ['N'] },
    'n1 sensor stopLine N has failed: it is permanently occupied',
  ],
  [{ type: 'sensors.restored', sensor: 'stopLine N' }, 'n1 sensor stopLine N works again'],
  [
    { type: 'sensors.undercounting', sensor: 'stopLine N', reason: 'state its length' },
    'n1 sensor stopLine N: state its length',
  ],
])('%j is printed as text, and also with --quiet', (event, text) => {
  expect(printEvents([event])).toEqual([text]);
  expect(createQuietFilter()({ t: 0, node: 'n1', kind: 'fact', event })).toBe(true);
});

test('--quiet prints the refusal of a peer that keeps retrying once in ten minutes', () => {
  const isPrinted = createQuietFilter();
  const refuse = (t: number, peer: string) =>
    isPrinted({ t, node: 'n1', kind: 'refused', peer, reason: 'district.admit: lacks features' });
  expect([refuse(0, 'a'), refuse(600, 'b'), refuse(1_200, 'a'), refuse(600_000, 'a')]).toEqual([
    true,
    true,
    false,
    true,
  ]);
});

test('a node that shows no green because it may have lost an order prints the reason', () => {
  const reason = 'damagedStore: its store was damaged or lost, so it shows no green';
  const alarm = {
    t: 0,
    node: 'n1',
    kind: 'alarm',
    alarm: 'ordersUnknown',
    about: 'x1',
    reason,
  } as const;
  expect(formatJournalLine({ ...alarm, standing: 'raised' })).toContain(reason);
  expect(formatJournalLine({ ...alarm, standing: 'ended' })).toBeUndefined();
});
