/** Checks that the page on compatibility names the previous release and the features that exist. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NODE_FEATURES } from '../../protocol/cluster/features.ts';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { ROOT } from '../source-text.ts';

const page = readFileSync(join(ROOT, 'docs/reference/compatibility.md'), 'utf8');

test('the page names the previous release, and every feature of a node', () => {
  expect(page).toContain(PREVIOUS_RELEASE.version);
  expect(NODE_FEATURES.filter((feature) => !page.includes(`\`${feature}\``))).toEqual([]);
});
