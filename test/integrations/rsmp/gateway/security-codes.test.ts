/** The file of security codes, and whoever guesses them. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SecurityCodes } from '../../../../integrations/rsmp/gateway/security-codes.ts';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-codes-'));
  file = join(folder, 'codes.json');
  writeFileSync(file, '{"1": "one", "2": "two"}', { mode: 0o600 });
});
afterEach(() => rmSync(folder, { recursive: true }));

test('a file that others may read is refused, and so is one without both codes', () => {
  chmodSync(file, 0o640);
  expect(() => new SecurityCodes(file)).toThrow(`chmod 600 ${file}`);
  writeFileSync(file, '{"1": "secret"}');
  chmodSync(file, 0o600);
  expect(() => new SecurityCodes(file)).toThrow(/^(?!.*secret).*must be like/);
  expect(() => new SecurityCodes(folder)).toThrow(/cannot be read|is no file/);
});

test('a changed code stands in the file, which stays private', () => {
  const codes = new SecurityCodes(file);
  codes.change(2, 'three');
  expect(codes.refusal(2, 'two')).toBe('Incorrect security code');
  expect(new SecurityCodes(file).refusal(2, 'three')).toBeUndefined();
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readFileSync(file, 'utf8')).toBe('{"1":"one","2":"three"}\n');
});

test('after five wrong codes in a row even the right one has to wait', () => {
  let nowMs = 0;
  const codes = new SecurityCodes(file, () => nowMs);
  for (let k = 0; k < 4; k += 1) codes.refusal(1, 'guess');
  expect(codes.refusal(1, 'one')).toBeUndefined();
  for (let k = 0; k < 5; k += 1) codes.refusal(1, 'guess');
  expect(codes.refusal(1, 'one')).toMatch(/wait a minute/);
  nowMs = 60_000;
  expect(codes.refusal(1, 'one')).toBeUndefined();
});
