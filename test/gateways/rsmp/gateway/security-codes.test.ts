/** Tests the security code file and the lockout after repeated wrong codes. */
import { chmodSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { SecurityCodes } from '../../../../gateways/rsmp/gateway/security-codes.ts';
import { removeFolder } from '../../../remove-folder.ts';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-codes-'));
  file = join(folder, 'codes.json');
  writeFileSync(file, '{"1": "one", "2": "two"}', { mode: 0o600 });
});
afterEach(() => removeFolder(folder));

test('a file that other users can read, or that lacks one of the two codes, is rejected', {
  tags: 'posix',
}, () => {
  chmodSync(file, 0o640);
  expect(() => new SecurityCodes(file)).toThrow(`chmod 600 ${file}`);
  writeFileSync(file, '{"1": "secret"}');
  chmodSync(file, 0o600);
  expect(() => new SecurityCodes(file)).toThrow(
    /^(?!.*secret).*must contain the two security codes/,
  );
  expect(() => new SecurityCodes(folder)).toThrow(/cannot be read|is not a security code file/);
});

test('a changed code is written to the file, which stays private', { tags: 'posix' }, () => {
  const codes = new SecurityCodes(file);
  codes.change(2, 'three');
  expect(codes.verify(2, 'two')).toBe('Incorrect security code');
  expect(new SecurityCodes(file).verify(2, 'three')).toBeUndefined();
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readFileSync(file, 'utf8')).toBe('{"1":"one","2":"three"}\n');
});

test('after five consecutive wrong codes, even the correct code is rejected for a minute', () => {
  let nowMs = 0;
  const codes = new SecurityCodes(file, () => nowMs);
  for (let k = 0; k < 4; k += 1) codes.verify(1, 'guess');
  expect(codes.verify(1, 'one')).toBeUndefined();
  for (let k = 0; k < 5; k += 1) codes.verify(1, 'guess');
  expect(codes.verify(1, 'one')).toMatch(/try again in one minute/);
  nowMs = 60_000;
  expect(codes.verify(1, 'one')).toBeUndefined();
});
