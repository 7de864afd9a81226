/** Tests which files an output may replace, and that the replacement keeps what a write in place would keep. */
import {
  closeSync,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeOutputFiles } from '../../../runtime/files/output-file.ts';
import { OutputSpool } from '../../../runtime/files/output-spool.ts';
import { protectInputs } from '../../../runtime/files/protected-inputs.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

const createFile = (text: string): string => {
  const path = join(temporaryFolder(), 'earlier');
  writeFileSync(path, text);
  return path;
};

const isEarlierReport = (head: string) => head.startsWith('one');

test.each([
  [undefined, '', 'one two'],
  [undefined, 'one two', 'one two'],
  ['log', 'one', 'one two'],
  ['report', 'one 2wo', 'one two'],
  ['generated test', 'edited', 'one two'],
] as const)('an output of the kind %s replaces %j with %j', (kind, earlier, contents) => {
  const path = createFile(earlier);
  writeOutputFiles([{ path, contents, kind, isEarlierReport }]);
  expect(readFileSync(path, 'utf8')).toBe(contents);
});

test.each([
  [undefined, 'one 2wo'],
  [undefined, 'one'],
  [undefined, 'one two three'],
  ['log', 'two'],
  ['log', 'one two three'],
] as const)('an output of the kind %s replaces %j only by force', (kind, earlier) => {
  const path = createFile(earlier);
  const other = { path: `${path}.new`, contents: 'new' };
  const files = [other, { path, contents: () => ['one', ' two'], kind }];
  expect(() => writeOutputFiles(files)).toThrow(`${path} exists, and its content would be lost`);
  expect([readFileSync(path, 'utf8'), existsSync(other.path)]).toEqual([earlier, false]);
  writeOutputFiles(files, { force: true });
  expect(readFileSync(path, 'utf8')).toBe('one two');
});

test('a report replaces no file of another kind, even by force', () => {
  const path = createFile('notes');
  const report = { path, contents: 'one', kind: 'report', isEarlierReport } as const;
  expect(() => writeOutputFiles([report], { force: true })).toThrow('is not an earlier report');
  expect(readFileSync(path, 'utf8')).toBe('notes');
});

test.each([undefined, 'report', 'generated test', 'log'] as const)(
  'an output of the kind %s replaces no input, even by force',
  (kind) => {
    const path = createFile('one');
    protectInputs([path]);
    onTestFinished(() => protectInputs([]));
    const output = { path, contents: 'one two', kind, isEarlierReport };
    expect(() => writeOutputFiles([output], { force: true })).toThrow(`${path} is an input`);
    expect(readFileSync(path, 'utf8')).toBe('one');
  },
);

test('a spooled output can be repeated, and is refused as soon as it differs', () => {
  const path = createFile('');
  const blocks = ['é', 'b', 'c'].map((letter) => letter.repeat(200_000));
  for (const _ of ['first', 'again']) {
    const spool = new OutputSpool({ path });
    for (const block of blocks) spool.append(block);
    writeOutputFiles([spool.end()]);
    spool.close();
  }
  const spool = new OutputSpool({ path });
  spool.append('é'.repeat(200_000));
  expect(() => spool.append('x'.repeat(200_000))).toThrow(`${path} exists`);
  spool.close();
  expect(readFileSync(path, 'utf8')).toBe(blocks.join(''));
  expect(readdirSync(dirname(path))).toEqual(['earlier']);
});

test('a symbolic link stays, whether or not its target exists', { tags: 'posix' }, () => {
  const folder = temporaryFolder();
  const link = join(folder, 'link');
  symlinkSync('target', link);
  for (const text of ['first', 'second']) {
    writeOutputFiles([{ path: link, contents: text }], { force: true });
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
  expect(() => writeOutputFiles([{ path: file, contents: 'report', kind: 'report' }])).toThrow(
    /report.html is a key/,
  );
  expect(readFileSync(file, 'utf8')).toBe(key);
});

test('a redirected descriptor is written in place', { tags: 'linux' }, () => {
  const fd = openSync(join(temporaryFolder(), 'redirected'), 'w');
  writeOutputFiles([{ path: `/dev/fd/${fd}`, contents: () => ['a', 'b'] }]);
  expect(fstatSync(fd).size).toBe(2);
  closeSync(fd);
});

test('an error names the file, not its draft', () => {
  const file = join(temporaryFolder(), 'missing', 'out');
  expect(() => writeOutputFiles([{ path: file, contents: '' }])).toThrow(
    `${file} cannot be written: no such directory`,
  );
});
