/** Checks that the tests which docs/reference/mutcd.md names exist. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../source-text.ts';

const rows = readFileSync(join(ROOT, 'docs/reference/mutcd.md'), 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('| 4'))
  .map((line) => line.slice(2, -2).split(' | '));

test('the table covers the three chapters', () => {
  expect(new Set(rows.map(([section = '']) => section.slice(0, 2)))).toEqual(
    new Set(['4F', '4G', '4I']),
  );
});

test.each(rows.filter((row) => row[3] !== 'None'))('%s has its test', (...row) => {
  const [, file, name] = /^`(.+)`: "(.+)"$/.exec(row[3] ?? '') ?? [];
  const texts = ['', '.ci', '.sweep']
    .map((tier) => join(ROOT, `test/${file}${tier}.test.ts`))
    .filter((path) => existsSync(path))
    .map((path) => readFileSync(path, 'utf8'));
  expect(texts.some((text) => text.includes(`'${name}'`))).toBe(true);
});
