/** Checks that no test project is left out by the commands that run the tiers. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projects } from '../vitest.config.ts';
import { ROOT } from './source-text.ts';

test.each([
  ['.ci/run', 'ci:'],
  ['.ci/sweep', 'sweep:'],
])('%s runs every project of its tier', (script, tier) => {
  const named = readFileSync(join(ROOT, script), 'utf8').match(/(?<=--project )[\w:]+/g);
  const names = projects.map((project) => project.test.name);
  expect(new Set(named)).toEqual(new Set(names.filter((name) => name.startsWith(tier))));
});
