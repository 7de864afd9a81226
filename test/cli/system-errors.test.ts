/**
 * Tests the operator messages for JSON syntax errors and for system errors on files, directories
 * and ports.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import {
  assertWritableFile,
  checkWritableFolder,
  formatSystemError,
  makeFolder,
} from '../../runtime/files/system-errors.ts';
import { removeFolder } from '../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-errors-'));
afterAll(() => removeFolder(folder));

const thrownBy = (act: () => void): unknown => {
  try {
    act();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
};

test.each([
  ['{"name": }', '1:10', 'a value is missing before "}"'],
  ['{"name" "a"}', '1:9', 'a colon is missing'],
  ['{name: 1}', '1:2', 'strings must be in double quotes'],
  ['{"a": [1', '1:9', '"]" is missing before the end of the file'],
  ['{}\n{}', '2:1', 'unexpected text after the end of the JSON value'],
  ['{} /* town', '1:4', 'unterminated comment'],
  ['{\r\n“name”: 1}', '2:1', 'typographic quotes are not allowed; use "'],
  [
    '```json\n{}\n```',
    '1:1',
    'the file contains Markdown code fences; remove the lines that begin with ```',
  ],
  ["{'name': 1}", '1:2', 'strings must be in double quotes, not single quotes'],
  ['{"a":\u00a01}', '1:6', 'non-ASCII whitespace character; replace it with a normal space'],
  ['{"a": 1,5}', '1:9', 'numbers must use a decimal point, not a comma'],
])('%j is reported with its location and a single reason', (text, location, reason) => {
  const file = join(folder, 'town.json');
  writeFileSync(file, text);
  const message = `${file}:${location} is not valid JSON: ${reason}`;
  expect(thrownBy(() => readDistrict(file))).toMatchObject({ message });
});

test('a directory that cannot be created is reported with its path and the cause', {
  tags: 'posix',
}, () => {
  const file = join(folder, 'file');
  writeFileSync(file, '');
  const error = thrownBy(() => makeFolder(join(file, 'within')));
  expect(formatSystemError(error)).toBe(
    `${join(file, 'within')} cannot be written: a component of the path is not a directory`,
  );
});

test('a directory is created with its parents, and an existing directory is not an error', () => {
  makeFolder(join(folder, 'a', 'b'));
  makeFolder(join(folder, 'a', 'b'));
  expect(thrownBy(() => mkdirSync(join(folder, 'a', 'b')))).toMatchObject({ code: 'EEXIST' });
});

test('creating a directory under /proc fails instead of looping', { tags: 'linux' }, () => {
  expect(formatSystemError(thrownBy(() => makeFolder('/proc/nope/store')))).toBe(
    '/proc/nope cannot be written: no such directory',
  );
});

test('a directory for crash reports or latches is created in advance, or the error is returned', {
  tags: 'posix',
}, () => {
  const reports = join(folder, 'state', 'crashes');
  expect(checkWritableFolder(reports, 0o700)).toBeUndefined();
  expect(statSync(reports).mode & 0o777).toBe(0o700);
  writeFileSync(join(reports, 'file'), '');
  expect(checkWritableFolder(join(reports, 'file', 'latch'))).toMatch(
    /latch cannot be written: a component of the path is not a directory$/,
  );
});

test('checking a dangling link keeps the link, and creates no target', { tags: 'posix' }, () => {
  const link = join(folder, 'link.json');
  symlinkSync('target.json', link);
  assertWritableFile(link);
  expect([readlinkSync(link), existsSync(join(folder, 'target.json'))]).toEqual([
    'target.json',
    false,
  ]);
});

test('checking that a file is writable neither creates nor modifies it', () => {
  const file = join(folder, 'result.json');
  assertWritableFile(file);
  expect(existsSync(file)).toBe(false);
  writeFileSync(file, 'former result');
  assertWritableFile(file);
  expect(readFileSync(file, 'utf8')).toBe('former result');
  expect(formatSystemError(thrownBy(() => assertWritableFile(folder)))).toBe(
    `${folder} cannot be written: it is a directory`,
  );
});

test('a port that is in use is reported with its number', async () => {
  const first = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => first.once('listening', resolve));
  const { port } = first.address() as { port: number };
  const second = createServer().listen(port, '127.0.0.1');
  const error = await new Promise((resolve) => second.once('error', resolve));
  first.close();
  expect(formatSystemError(error)).toBe(`port ${port} is already in use; choose another port`);
});

test('a programming error is not reported as an operator error', () => {
  expect(formatSystemError(new TypeError('x is undefined'))).toBeUndefined();
});
