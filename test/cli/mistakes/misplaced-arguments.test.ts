/** Tests the explanation of a file of the wrong kind, and of arguments in the wrong order. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Command } from 'commander';
import { afterAll, expect, test } from 'vitest';
import { explainMisplacedArguments } from '../../../cli/mistakes/misplaced-arguments.ts';
import { INPUTS } from '../../../cli/mistakes/slots.ts';
import { qualifiedNameOf } from '../../../cli/options/command-line.ts';
import { createProgram } from '../../../cli/program.ts';
import { quoteLocalArgument } from '../../../runtime/io/local-command.ts';
import { SAMPLE_FILES } from '../../formats/file-kinds/sample-files.ts';
import { removeFolder } from '../../remove-folder.ts';
import { commands } from '../all-commands.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-mistakes-'));
afterAll(() => removeFolder(folder));

const files = new Map<string, Uint8Array>([
  ...Object.values(SAMPLE_FILES).map(
    ([name, text]) => [name, Buffer.from(text, 'latin1')] as const,
  ),
  ['street.csv.gz', gzipSync(SAMPLE_FILES.synchro[1])],
  ['notes.txt', Buffer.from('notes')],
]);
for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes);

// The subcommands of `key` know their full names only within a program.
await createProgram('key');
const allCommands = commands.flatMap((command): Command[] => [command, ...command.commands]);

/** An option is written as `--flag=value`. The folder is left out of the line and the result. */
const explain = async (line: string): Promise<string | undefined> => {
  const command = allCommands.findLast((one) => `${line} `.startsWith(`${qualifiedNameOf(one)} `));
  if (!command) throw new Error(`no command in ${line}`);
  const locate = (word: string) => (files.has(word) ? join(folder, word) : word);
  const words = line.split(' ').slice(qualifiedNameOf(command).split(' ').length);
  const options = words
    .filter((word) => word.startsWith('--'))
    .map((word) => word.split('='))
    .map(([flag, value]) => [flag, value === undefined || [locate(value)]]);
  command.args = words.filter((word) => !word.startsWith('--')).map(locate);
  let text = await explainMisplacedArguments(command, Object.fromEntries(options));
  // One name begins another, so the longer ones go first.
  for (const name of [...files.keys()].sort((a, b) => b.length - a.length))
    text = text?.replaceAll(quoteLocalArgument(locate(name)), name).replaceAll(locate(name), name);
  return text;
};

test.each([
  ['simulate town.json', 'simulate --district town.json'],
  ['simulate town.json --seed=7', 'simulate --seed 7 --district town.json'],
  ['retime street.csv counts.csv', 'retime street.csv --counts counts.csv'],
  ['retime counts.csv', 'retime SCENARIO --counts counts.csv'],
  ['retime counts.csv --counts=street.csv', 'retime street.csv --counts counts.csv'],
  [
    'retime street.csv counts.csv --counts=street.csv.gz',
    'retime street.csv --counts street.csv.gz --counts counts.csv',
  ],
  ['measures detectors.csv --detectors=log.csv', 'measures log.csv --detectors detectors.csv'],
  ['scenario counts.csv street.csv', 'scenario street.csv --counts counts.csv'],
  ['drive town.json', 'drive SCENARIO --district town.json'],
  ['drive town.json --district=town.sumocfg', 'drive town.sumocfg --district town.json'],
  ['up town.sumocfg', 'up --sumo town.sumocfg'],
  ['export town.net.xml town.json', 'export town.json --sumo town.net.xml'],
  ['measures log.csv detectors.csv', 'measures log.csv --detectors detectors.csv'],
  ['status town.json admin.key', 'status town.json --key-file admin.key'],
  ['key list admin.key', 'key list --key-file admin.key'],
  ['plan town.json rush.json', 'plan rush.json town.json'],
  ['contract town.json calmer.json', 'contract calmer.json town.json'],
  ['inputs wiring.json town.json', 'inputs town.json wiring.json'],
  ['node n1 town.json', 'node town.json n1'],
  ['lamps a1 a2 town.json', 'lamps town.json a1 a2'],
  ['clear town.json a1', 'clear a1 town.json'],
  ['priority town.json a1 W', 'priority a1 W town.json'],
  ['priority a1 town.json', 'priority a1 GROUP town.json'],
  ['preempt town.json a1 W', 'preempt a1 W town.json'],
  ['order town.json a1 flash --for=2h', 'order a1 flash town.json --for 2h'],
  ['order town.json flash --all', 'order flash town.json --all'],
  ['order flash a1', 'order a1 flash'],
  ['order stage a1 s2', 'order a1 stage s2'],
  ['order town.json flash a1', 'order a1 flash town.json'],
  ['order flash town.json', 'order INTERSECTION flash town.json'],
])('greenwave %s is corrected to %s', async (line, corrected) => {
  expect(await explain(line)).toContain(`. Did you mean \`greenwave ${corrected}\`?`);
});

test.each([
  ['drive street.csv', 'street.csv is a Synchro file', ['scenario street.csv']],
  ['drive street.csv.gz', 'street.csv.gz is a Synchro file', ['scenario street.csv.gz']],
  ['up street.csv', 'street.csv is a Synchro file', ['import street.csv -o DISTRICT.json']],
  [
    'drive town.sumocfg --district=town.net.xml',
    'town.net.xml is a SUMO network',
    ['import town.net.xml -o DISTRICT.json'],
  ],
  ...['retime', 'import', 'check', 'measures'].map((name): [string, string, string[]] => [
    `${name} town.json`,
    'town.json is a district file',
    ['up town.json', 'simulate --district town.json'],
  ]),
  ['drive town.net.xml', 'town.net.xml is a SUMO network', ['drive SCENARIO.sumocfg']],
  ['export street.csv', 'street.csv is a Synchro file', ['import street.csv -o DISTRICT.json']],
  ['retime log.csv', 'log.csv is an event log', ['measures log.csv']],
  [
    'import street.csv counts.csv',
    'counts.csv is a file of traffic counts',
    ['retime UTDF.csv --counts counts.csv'],
  ],
  ['retime street.syn', 'Export it from Synchro as a combined UTDF file', []],
  ['drive town.rou.xml', 'Use the configuration (.sumocfg) that names it', []],
])('greenwave %s says that %s', async (line, statement, suggested) => {
  const text = (await explain(line)) ?? '';
  expect(text).toContain(statement);
  expect([...text.matchAll(/^ {2}greenwave (.*)/gm)].map(([, one]) => one)).toEqual(suggested);
});

test.each([
  'up town.json',
  'up none.json',
  'up notes.txt',
  'up .',
  'drive town.osm',
  'retime street.csv --counts=street.csv',
  'retime street.csv street.csv.gz',
  'import street.csv --output=town.json',
  'measures log.csv journal.ndjson --detectors=detectors.csv',
  'plan town.json',
  'key admin.key',
  'status a1 town.json',
  'order a1 flsh town.json',
  'order flash dark',
  'order flash --all',
  'order a1 sensor e1 normal',
])('greenwave %s keeps the command’s own message', async (line) => {
  expect(await explain(line)).toBeUndefined();
});

test('the table of inputs names only slots that exist, and every argument that is a file', () => {
  const slots = allCommands.flatMap((command) =>
    [
      ...command.registeredArguments.map((one) => [`<${one.name()}>`, one.description]),
      ...command.options.map(({ long }) => [long, '']),
    ].map(([label = '', description = '']) => ({
      keys: [label, `${qualifiedNameOf(command)} ${label}`],
      isFile: /\bfiles?\b/.test(description) && !/^<(args|folder|node)>$/.test(label),
    })),
  );
  const known = slots.flatMap(({ keys }) => keys);
  expect(Object.keys(INPUTS).filter((key) => !known.includes(key))).toEqual([]);
  expect(slots.filter(({ keys, isFile }) => isFile && !keys.some((key) => INPUTS[key]))).toEqual(
    [],
  );
});
