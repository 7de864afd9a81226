/** Checks that CI leaves out no test file. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LAYERS } from './layers.ts';
import { ROOT } from './source-text.ts';

test('at most ten files are rotated, and they exist', () => {
  const rotated = readFileSync(join(ROOT, '.ci/rotated'), 'utf8').trim().split(/\s+/);
  expect(rotated.length).toBeLessThanOrEqual(10);
  expect(rotated.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  expect(rotated.filter((path) => !path.endsWith('.ci.test.ts'))).toEqual([]);
});

test('every test file lies under test/ and ends in .test.ts, because no other is run', () => {
  const folders = ['test', ...Object.keys(LAYERS)];
  const paths = folders.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${folder}/${path}`,
    ),
  );
  const tests = [...readdirSync(ROOT), ...paths].filter((path) =>
    /\.(test|spec)\.[cm]?[jt]sx?$/.test(path),
  );
  expect(tests.filter((path) => !/^test\/.*\.test\.ts$/.test(path))).toEqual([]);
});
