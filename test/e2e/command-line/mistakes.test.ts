/**
 * A user's mistake ends a command with exit code 2 and one message that names place and remedy,
 * never with a stack trace.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { makeKeys } from '../../../runtime/keys/key-creation.ts';
import { crossroads } from '../crossroads.ts';
import { Bench, discoveryPort } from '../processes.ts';

const bench = new Bench();
afterAll(() => bench.clear());

const inFolder = (name: string, text: string): void =>
  writeFileSync(join(bench.folder, name), text);
inFolder('town.json', JSON.stringify(crossroads(2, discoveryPort(3), 'mistaken')));
inFolder('town.net.xml', '<net/>');
inFolder('copied.json', '```json\n{}\n```\n');
mkdirSync(join(bench.folder, 'folder'));
makeKeys(join(bench.folder, 'town.key'), true);

test.each([
  ['up none.json', 'there is no file none.json'],
  ['up folder', 'folder is a folder, not a file'],
  ['up copied.json', 'copied.json:1:1 is not valid JSON: the lines that begin with ```'],
  ['clear town.json x1', 'Did you mean greenwave clear x1 town.json?'],
  ['plan none.json town.json', 'there is no file none.json\n'],
  ['plan town.json', 'town.json is a district without plans'],
  ['call x9 walk town.json', 'town.json has no intersection x9; it has x1, x2'],
  ['call x1 walk town.json', 'with its TMPDIR'],
  ['preempt x1 NS --route x1:NS town.json', 'leave out "x1 NS"'],
  ['key rotate town.key', 'greenwave key rotate town.key town.operator.key'],
  ['key rotate', "missing required argument 'files'"],
  ['up --port 3', 'there is no option --port; did you mean --page-port?'],
  ['drive town.net.xml', 'it is a network; name the scenario (.sumocfg)'],
  ['import town.json', 'town.json: line 1: this is no XML file; nothing was imported'],
  ['bench-traffic town.json', 'town.json is a file, not a folder'],
  ['lamps town.json x1 --driver files:town.json', 'cannot be written: a part of the path'],
])('greenwave %s', async (line, message) => {
  const process = bench.start(...line.split(' '));
  expect(await process.ended()).toBe(2);
  expect(process.stderr).toContain(message);
  expect(process.stderr).not.toMatch(/^ {4}at /m);
});

test('a port of the page that is taken is named', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => other.once('listening', resolve));
  const { port } = other.address() as { port: number };
  const process = bench.start('watch', 'town.json', '--page-port', `${port}`);
  expect(await process.ended()).toBe(2);
  expect(process.stderr).toContain(`port ${port} is taken; name another by --page-port`);
  other.close();
});

test('a district that ran too briefly to light a lamp is no success, and says why', async () => {
  const process = bench.start('up', 'town.json', '--for', '0.1', '--no-page', '--no-traffic');
  expect(await process.ended()).toBe(1);
  expect(process.stdout).toMatch(/No lamp was lit within .* Run it longer, such as --for 60\./);
});

test('a node whose folder for data cannot be used says so once, and that it keeps nothing', async () => {
  const process = bench.start('node', 'town.json', 'n1', '--data', 'town.json');
  await process.until('its greeting', () =>
    process.rubbish.some((line) => /^n1 serves/.test(line)),
  );
  const lines = process.stdout + process.stderr;
  expect(lines).toContain('n1 serves x1 of mistaken, keeps nothing on disk');
  expect(lines).toContain('town.json cannot be used as a store: a part of the path is no folder;');
  expect(lines).not.toMatch(/lamp driver lost|OPERATORS/);
});
