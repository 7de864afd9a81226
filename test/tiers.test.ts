/** Checks that no test project and no test file is left out by the commands that run the tiers. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projects } from '../vitest.config.ts';
import { LAYERS } from './layers.ts';
import { ROOT } from './source-text.ts';

test.each([
  ['.ci/run', 'ci:'],
  ['.ci/sweep', 'sweep:'],
])('%s runs every project of its tier', (script, tier) => {
  const named = readFileSync(join(ROOT, script), 'utf8').match(/(?<=--project )[\w:]+/g);
  const names = projects.map((project) => project.test.name);
  const isInTier = (name: string) => name.startsWith(tier);
  expect(new Set(named?.filter(isInTier))).toEqual(new Set(names.filter(isInTier)));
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
