/** Tests that decoding names the meaning of a log command, and loses nothing. */
import { expect, test } from 'vitest';
import {
  type DecodedCommand,
  decodeCommand,
} from '../../../protocol/district/log/decoded-command.ts';
import { type Command, commandTable } from '../../../protocol/district/log/log-commands.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { example } from '../fuzz-values.ts';

/** For each meaning: its kind in the log, and the first field that is set among `SELECTORS`. */
const ENCODINGS: Partial<Record<DecodedCommand['kind'], [Command['kind'], string?]>> = {
  'member.admit': ['district.admit'],
  'description.change': ['district.admit', 'change'],
  'member.dismiss': ['district.dismiss'],
  'roster.retire': ['district.dismiss', 'retire'],
  'flash.ready': ['order.ready'],
  'changeover.ready': ['order.ready', 'change'],
  'preempt.end': ['preempt.clear'],
  'alarm.acknowledge': ['preempt.clear', 'acknowledges'],
  'merge.step': ['preempt.clear', 'merge'],
  'priority.request': ['priority.call'],
  'priority.checkOut': ['priority.call', 'checksOut'],
};
const SELECTORS = ['change', 'retire', 'acknowledges', 'merge', 'checksOut'];

const random = seeded(1);
const commands = Object.entries(commandTable).flatMap(([kind, { schema }]) =>
  Array.from({ length: 40 }, () => ({ kind, ...(example(random, schema) as object) }) as Command),
);

test('a decoded command encodes to the same bytes, and its kind follows from its fields', () => {
  for (const command of commands) {
    const written = JSON.stringify(command);
    const decoded = decodeCommand(command);
    const [kind, selector] = ENCODINGS[decoded.kind] ?? [decoded.kind];
    expect(JSON.stringify({ ...decoded, kind })).toBe(written);
    expect(JSON.stringify(command)).toBe(written);
    const fields: Record<string, unknown> = command;
    expect(SELECTORS.find((field) => (fields[field] ?? false) !== false)).toBe(selector);
  }
});

test('the random commands cover every meaning, and none keeps an overloaded kind', () => {
  const kinds: string[] = commands.map((command) => decodeCommand(command).kind);
  expect(kinds).toEqual(expect.arrayContaining(Object.keys(ENCODINGS)));
  for (const [overloaded] of Object.values(ENCODINGS)) expect(kinds).not.toContain(overloaded);
});
