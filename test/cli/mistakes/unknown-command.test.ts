/** Tests the answer to a word in the place of a command. */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  KEY_SYNONYMS,
  rejectUnknownCommand,
  SYNONYMS,
} from '../../../cli/mistakes/unknown-command.ts';
import { createProgram } from '../../../cli/program.ts';

const program = await createProgram('key');

const answer = (line: string): string | undefined => {
  try {
    rejectUnknownCommand(program, line.split(' '));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
};

test.each([
  ['start', 'up'],
  ['run', 'up'],
  ['alarms', 'status'],
  ['validate town.json', 'simulate --district FILE'],
  ['version', '--version'],
  ['docs', 'help COMMAND'],
  ['stauts', 'status'],
  ['Status', 'status'],
  ['simulation', 'simulate'],
  ['retiming', 'retime'],
  ['bench', 'bench-traffic'],
  ['nodeLost', undefined],
])('greenwave %s suggests %s, the help and the index of the manual', (line, meant) => {
  const message = answer(line) ?? '';
  const named = [...message.matchAll(/`greenwave (.*?)`/g)].map(([, command]) => command);
  expect(named).toEqual([...(meant ? [meant] : []), '--help']);
  expect(existsSync(/Index of the manual: (.*README\.md)$/.exec(message)?.[1] ?? '')).toBe(true);
});

test.each([
  ['lst', 'list'],
  ['ls', 'list'],
  ['lsit', 'list'],
  ['LIST', 'list'],
  ['list-keys', 'list'],
  ['--no-operator lst', 'list'],
  ['lst town.json --key-file admin.key', 'list'],
  ['ad', 'add'],
  ['int', 'init'],
  ['revok', 'revoke'],
  ['remove ann', 'revoke'],
  ['rotation', 'rotate'],
  ['disable', 'disable-shared'],
  ['help', '--help'],
  ['help add', '--help'],
])('greenwave key %s is refused, and suggests %s', (line, meant) => {
  expect(answer(`key ${line}`)).toContain(`\`greenwave key ${meant}\``);
  expect(answer(`key ${line}`)).toMatch(/write \.\/\S+\.$/);
});

test.each(
  'cluster.key mykey ./lst keys\\ls list.key town test root admin address limited remote k'.split(
    ' ',
  ),
)('greenwave key %s names a file', (word) => {
  expect(answer(`key ${word}`)).toBeUndefined();
});

test.each(['generate', 'ntcip', 'retire', 'key revoke'])(
  'greenwave %s help is refused, and suggests --help',
  (name) => {
    expect(answer(`${name} help`)).toContain(`\`greenwave ${name} --help\``);
  },
);

test.each(['flash help town.json', 'up ./help', 'key list', '--version'])(
  'greenwave %s is left to the parser',
  (line) => {
    expect(answer(line)).toBeUndefined();
  },
);

test('no synonym is a command, and each suggests a command that exists', () => {
  const names = program.commands.map((command) => command.name());
  expect(SYNONYMS.flatMap(({ words }) => words).filter((word) => names.includes(word))).toEqual([]);
  const lines = [...SYNONYMS, ...KEY_SYNONYMS].map(({ run }) => run);
  expect(lines.filter((line) => answer(line) !== undefined)).toEqual(['help COMMAND']);
});
