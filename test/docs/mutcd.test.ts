/** Checks that test/mutcd-index.md covers docs/reference/mutcd.md, and names tests that exist. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../source-text.ts';

const readRows = (page: string): string[][] =>
  readFileSync(join(ROOT, page), 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('| 4'))
    .map((line) => line.slice(2, -2).split(' | '));
const rows = readRows('test/mutcd-index.md');

test('the index has a row for each rule of the manual', () => {
  const rules = readRows('docs/reference/mutcd.md');
  expect(rows.map(([section]) => section)).toEqual(rules.map(([section]) => section));
});

test('the table covers the three chapters', () => {
  expect(new Set(rows.map(([section = '']) => section.slice(0, 2)))).toEqual(
    new Set(['4F', '4G', '4I']),
  );
});

test.each(rows.filter((row) => row[1] !== 'None'))('%s has its test', (...row) => {
  const [, file, name] = /^`(.+)`: "(.+)"$/.exec(row[1] ?? '') ?? [];
  const texts = ['', '.ci']
    .map((suffix) => join(ROOT, `test/${file}${suffix}.test.ts`))
    .filter((path) => existsSync(path))
    .map((path) => readFileSync(path, 'utf8'));
  expect(texts.some((text) => text.includes(`'${name}'`))).toBe(true);
});
