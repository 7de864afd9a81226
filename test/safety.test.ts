/**
 * Checks that safety-index.md lists tests for every step of docs/design/safety.md, and that those
 * tests exist.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './source-text.ts';

/** Matches a row of the index, and captures the step, the file and the test name. */
const ROW = /^\| (\d+) \| `(test\/[^`]+\.test\.ts)` \| "([^"]+)" \|$/gm;

const page = readFileSync(join(ROOT, 'docs/design/safety.md'), 'utf8');
const testIndex = readFileSync(join(ROOT, 'test/safety-index.md'), 'utf8');
const listedTests = [...testIndex.matchAll(ROW)].map(([, step = '', file = '', name = '']) => ({
  step: Number(step),
  file,
  name,
}));

test('every step of the safety argument lists its tests', () => {
  const steps = [...page.matchAll(/^(\d+)\. /gm)].map(([, step]) => Number(step));
  expect(steps).toEqual(Array.from({ length: 56 }, (_, index) => index + 1));
  expect([...new Set(listedTests.map(({ step }) => step))]).toEqual(steps);
  expect(listedTests.length).toBeGreaterThanOrEqual(159);
});

test.each(listedTests)('$file has the test "$name"', ({ file, name }) => {
  const path = join(ROOT, file);
  expect(existsSync(path)).toBe(true);
  // Search for the test name as a string literal with any kind of quotes.
  const text = readFileSync(path, 'utf8').replaceAll("\\'", "'");
  expect(["'", '"', '`'].some((quote) => text.includes(`${quote}${name}${quote}`))).toBe(true);
});

test('every test file mentioned in the argument or the index has a well-formed row', () => {
  const mentioned = [...(page + testIndex).matchAll(/`(test\/[^`]+)(?<!\.md)`/g)].map(
    ([, file]) => file,
  );
  expect(mentioned.filter((file) => !listedTests.some((one) => one.file === file))).toEqual([]);
});
