/**
 * On a user error, a command exits with code 2 and prints one message with the location and a
 * remedy, never a stack trace.
 */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, sep } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { createKeys } from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import { acceptAllTimes } from '../../cabinet/accepted-times.ts';
import { ROOT } from '../../source-text.ts';
import { crossroads } from '../crossroads.ts';
import { discoveryPort, processesWith, Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const writeFile = (name: string, text: string): void =>
  writeFileSync(join(sandbox.folder, name), text);
writeFile('town.json', JSON.stringify(acceptAllTimes(crossroads(2, discoveryPort(3), 'mistaken'))));
writeFileSync(join(sandbox.folder, 'town.json.gz'), gzipSync('{}'));
writeFile('town.net.xml', '<net/>');
writeFile('UTDF.CSV', '[Network]\nNetwork Settings\nRECORDNAME,DATA\n');
writeFile('notes.csv', 'a,b\n');
writeFile('copied.json', '```json\n{}\n```\n');
mkdirSync(join(sandbox.folder, 'folder'));
createKeys(join(sandbox.folder, 'town.key'), true);

test.each([
  ['up none.json', 'none.json does not exist'],
  ['up folder', 'folder is a directory, not a file'],
  [
    'up copied.json',
    'copied.json:1:1 is not valid JSON: the file contains Markdown code fences; remove the lines that begin with ```',
  ],
  ['clear town.json x1', 'Did you mean `greenwave clear x1 town.json`?'],
  ['up UTDF.CSV', 'greenwave import UTDF.CSV -o DISTRICT.json'],
  ['up notes.csv', 'notes.csv is not a district file, which is JSON'],
  ['drive UTDF.CSV', 'greenwave scenario UTDF.CSV'],
  ['simulate town.json --seed 7', '`greenwave simulate --seed 7 --district town.json`'],
  [
    'order town.json flash x1 --for 2h --json',
    '`greenwave order x1 flash town.json --for 2h --json`',
  ],
  ['start', 'run `greenwave up`'],
  ['plan town.net.xml town.json', 'town.net.xml is a SUMO network'],
  ['preempt x1 town.json', 'missing <group>; specify it before the district file town.json'],
  ['priority x1 town.json', '`greenwave priority x1 GROUP town.json`'],
  ['clear town.json', '`greenwave clear INTERSECTION town.json`'],
  ['retire town.json', '`greenwave retire IDS town.json`'],
  ['acknowledge town.json', '`greenwave acknowledge ABOUT town.json`'],
  ['call x1 none.json', 'has no intersection x1'],
  ['plan none.json town.json', 'none.json does not exist\n'],
  ['plan town.json town.json', 'town.json is a district file without plans'],
  ['call x9 walk town.json', 'town.json has no intersection x9; available intersections: x1, x2'],
  ['call x1 walk town.json', 'with the same TMPDIR'],
  ['preempt x1 NS --route x1:NS town.json', 'remove "x1 NS"'],
  ['key rotate town.key', 'greenwave key rotate town.key town.operator.key'],
  ['key rotate', "missing required argument 'files'"],
  ['retime UTDF.CSV out', 'run `greenwave retime --help`'],
  ['drive --report town.html', 'run `greenwave drive --help`'],
  ['key add', 'run `greenwave key add --help`'],
  ['split town.net.xml', 'town.net.xml is a SUMO network'],
  ['export town.json --geojson -o town.json', '--output would replace the input town.json'],
  ['up town.json.gz', 'town.json.gz: the file is compressed with gzip; decompress it first'],
  ['up --port 3', 'unknown option --port; did you mean --page-port?'],
  ['drive town.net.xml', 'expected: SUMO configuration file (SCENARIO.sumocfg)'],
  ['import town.json', 'town.json is a district file'],
  ['bench-traffic notes.csv', 'notes.csv is a file, not a directory'],
  ['lamps town.json x1 --driver files:town.json', 'cannot be written: a component of the path'],
])('greenwave %s', async (line, message) => {
  const process = sandbox.start(...line.split(' '));
  expect(await process.ended()).toBe(2);
  expect(process.stderr).toContain(message);
  expect(process.stderr).not.toMatch(/^ {4}at /m);
});

test.each(['key lst', 'key help', 'generate help', 'generate electoin'])(
  'greenwave %s creates no file',
  async (line) => {
    const before = readdirSync(sandbox.folder);
    expect(await sandbox.start(...line.split(' ')).ended()).toBe(2);
    expect(readdirSync(sandbox.folder)).toEqual(before);
  },
);

test('the examples of the help name the bundled files where they are', async () => {
  const process = sandbox.start('measures', '--help');
  expect(await process.ended()).toBe(0);
  expect(process.stdout).toContain(join(ROOT, 'examples').replaceAll(sep, '/'));
});

test('a web UI port that is already in use is reported', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => other.once('listening', resolve));
  const { port } = other.address() as { port: number };
  const process = sandbox.start('watch', 'town.json', '--page-port', `${port}`);
  expect(await process.ended()).toBe(2);
  expect(process.stderr).toContain(`port ${port} is in use; specify another port with --page-port`);
  other.close();
});

test('a run that is too short to light a lamp fails with an explanation', async () => {
  const process = sandbox.start('up', 'town.json', '--for', '0.001', '--no-ui', '--no-traffic');
  expect(await process.ended()).toBe(1);
  expect(process.stdout).toMatch(
    /No lamp was lit within .* Run for longer, for example with --for 60\./,
  );
});

test('a run whose lamp driver is killed says why it has stopped', async () => {
  const file = sandbox.file('unlit.json', crossroads(1, discoveryPort(3), 'unlit'));
  const up = sandbox.start('up', file, '--json', '--no-ui', '--no-traffic');
  await up.until('the first lamps', () => up.lines.some(({ kind }) => kind === 'lamps'));
  const [driver] = processesWith(`\0lamps\0${file}`);
  process.kill(Number(driver), 'SIGKILL');
  expect(await up.ended()).toBe(2);
  expect(up.stderr).toContain(
    'the district has stopped, because its lamp driver was terminated by SIGKILL',
  );
});

test('a node with an unusable data directory reports the error once and runs without persistent storage', async () => {
  const process = sandbox.start('node', 'town.json', 'n1', '--data', 'town.json');
  await process.until('the startup message', () =>
    process.nonJsonLines.some((line) => /^n1 serves/.test(line)),
  );
  const lines = process.stdout + process.stderr;
  expect(lines).toContain('n1 serves x1 in mistaken, without persistent storage');
  expect(lines).toContain(
    'town.json cannot be used as a store: a component of the path is not a directory;',
  );
  expect(lines).not.toMatch(/lost the connection to the lamp driver|OPERATORS/);
});
