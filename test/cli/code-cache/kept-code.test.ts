/** Kept code is used where it fits, and never where it is damaged or of another source. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CodeRecorder, keptScripts } from '../../../cli/code-cache/kept-code.ts';

const FILE = '/town/sum.cjs';
const TEXT = '(function () { return 1 + 2; })';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-code-'));
  const recorder = new CodeRecorder();
  recorder.scriptOf(FILE, TEXT)?.runInThisContext()();
  recorder.write(folder);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test('V8 accepts the code that was kept, and it runs', () => {
  const script = keptScripts(folder)(FILE, TEXT);
  expect(script?.cachedDataRejected).toBe(false);
  expect(script?.runInThisContext()()).toBe(3);
});

test('another source of the same length, or another file, gets none', () => {
  expect(keptScripts(folder)(FILE, TEXT.replace('+', '-'))).toBeUndefined();
  expect(keptScripts(folder)('/city/sum.cjs', TEXT)).toBeUndefined();
});

test.each<[string, (bytes: Buffer) => Uint8Array]>([
  ['has a flipped bit', (bytes) => bytes.map((byte, k) => (k === 60 ? byte ^ 1 : byte))],
  ['was cut off', (bytes) => bytes.subarray(0, -1)],
  ['is empty', () => Buffer.alloc(0)],
])('code that %s is not used', (_, damaged) => {
  const [name = ''] = readdirSync(folder);
  writeFileSync(join(folder, name), damaged(readFileSync(join(folder, name))));
  expect(keptScripts(folder)(FILE, TEXT)).toBeUndefined();
});

test('without its folder there is none', () => {
  expect(keptScripts(join(folder, 'gone'))(FILE, TEXT)).toBeUndefined();
});

test.each([
  ["const load = () => import('ws');", false],
  ["/** @type {import('ws')} */\nconst a = listed.import();", true],
  ["/**\n * @param {import('ws')} a\n */", true],
])('the code of %j is kept: %s', (text, isKept) => {
  expect(new CodeRecorder().scriptOf(FILE, text) !== undefined).toBe(isKept);
});
