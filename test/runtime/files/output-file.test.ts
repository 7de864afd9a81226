/** Tests that the atomic replacement of an output file keeps what a write in place would keep. */
import {
  closeSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeOutputFile } from '../../../runtime/files/output-file.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

test('a symbolic link stays, whether or not its target exists', { tags: 'posix' }, () => {
  const folder = temporaryFolder();
  const link = join(folder, 'link');
  symlinkSync('target', link);
  for (const text of ['first', 'second']) {
    writeOutputFile(link, text);
    expect([lstatSync(link).isSymbolicLink(), readFileSync(link, 'utf8')]).toEqual([true, text]);
  }
  expect(readdirSync(folder).sort()).toEqual(['link', 'target']);
});

test.each([
  '{ "district": "town", "root": "00" }',
  '// Ann\n{ "about": "a key", "district": "town" }',
  '-----BEGIN EC PRIVATE KEY-----\n',
])('no output replaces the key %j', (key) => {
  const file = join(temporaryFolder(), 'report.html');
  writeFileSync(file, key);
  expect(() => writeOutputFile(file, 'report')).toThrow(/report.html is a key/);
  expect(readFileSync(file, 'utf8')).toBe(key);
});

test('a redirected descriptor is written in place', { tags: 'linux' }, () => {
  const fd = openSync(join(temporaryFolder(), 'redirected'), 'w');
  writeOutputFile(`/dev/fd/${fd}`, () => ['a', 'b']);
  expect(fstatSync(fd).size).toBe(2);
  closeSync(fd);
});

test('an error names the file, not its draft', () => {
  const file = join(temporaryFolder(), 'missing', 'out');
  expect(() => writeOutputFile(file, '')).toThrow(`${file} cannot be written: no such directory`);
});
