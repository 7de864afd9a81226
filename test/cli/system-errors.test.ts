/** Errors of the host with files, folders and ports, as text for operators. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readDistrict } from '../../runtime/files/district-file.ts';
import {
  assertWritableFile,
  folderTrouble,
  makeFolder,
  placeFailure,
} from '../../runtime/files/system-errors.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-errors-'));
afterAll(() => rmSync(folder, { recursive: true }));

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
  ['{name: 1}', '1:2', 'text must be in double quotes'],
  ['{"a": [1', '1:9', '"]" is missing before the end of the file'],
  ['{}\n{}', '2:1', 'something follows after the end'],
  ['{} /* town', '1:4', 'the comment has no end'],
  ['{\r\n“name”: 1}', '2:1', 'the quotes are typographic; use "'],
  [
    '```json\n{}\n```',
    '1:1',
    'the lines that begin with ``` are marks of the text from which this was copied; remove them',
  ],
  ["{'name': 1}", '1:2', 'text must be in double quotes, not in single ones'],
  ['{"a":\u00a01}', '1:6', 'there is a space of another kind; type it anew'],
  ['{"a": 1,5}', '1:9', 'numbers have a decimal point, not a comma'],
])('%j is reported with its place and one reason', (text, place, reason) => {
  const file = join(folder, 'town.json');
  writeFileSync(file, text);
  const message = `${file}:${place} is not valid JSON: ${reason}`;
  expect(thrownBy(() => readDistrict(file))).toMatchObject({ message });
});

test('a folder that cannot be created is named with the cause', () => {
  const file = join(folder, 'file');
  writeFileSync(file, '');
  const error = thrownBy(() => makeFolder(join(file, 'within')));
  expect(placeFailure(error)).toBe(
    `${join(file, 'within')} cannot be written: a part of the path is no folder`,
  );
});

test('a folder is created with its parents, and an existing one is left alone', () => {
  makeFolder(join(folder, 'a', 'b'));
  makeFolder(join(folder, 'a', 'b'));
  expect(thrownBy(() => mkdirSync(join(folder, 'a', 'b')))).toMatchObject({ code: 'EEXIST' });
});

test.runIf(process.platform === 'linux')('where no folder can exist, the attempt ends', () => {
  expect(placeFailure(thrownBy(() => makeFolder('/proc/nope/store')))).toBe(
    '/proc/nope cannot be written: there is no such folder',
  );
});

test('a folder for emergencies is made in advance, or its trouble is known', () => {
  const reports = join(folder, 'state', 'crashes');
  expect(folderTrouble(reports, 0o700)).toBeUndefined();
  expect(statSync(reports).mode & 0o777).toBe(0o700);
  writeFileSync(join(reports, 'file'), '');
  expect(folderTrouble(join(reports, 'file', 'latch'))).toMatch(
    /latch cannot be written: a part of the path is no folder$/,
  );
});

test('whether a file can be written is found out without a trace', () => {
  const file = join(folder, 'result.json');
  assertWritableFile(file);
  expect(existsSync(file)).toBe(false);
  writeFileSync(file, 'former result');
  assertWritableFile(file);
  expect(readFileSync(file, 'utf8')).toBe('former result');
  expect(placeFailure(thrownBy(() => assertWritableFile(folder)))).toBe(
    `${folder} cannot be written: it is a folder`,
  );
});

test('a port in use is named', async () => {
  const first = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => first.once('listening', resolve));
  const { port } = first.address() as { port: number };
  const second = createServer().listen(port, '127.0.0.1');
  const error = await new Promise((resolve) => second.once('error', resolve));
  first.close();
  expect(placeFailure(error)).toBe(`port ${port} is taken; name another`);
});

test('an error of the program itself is no mistake of the operator', () => {
  expect(placeFailure(new TypeError('x is undefined'))).toBeUndefined();
});
