/** Checks that the page on compatibility names the releases and the features that exist. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NODE_FEATURES } from '../../protocol/cluster/features.ts';
import { RELEASES } from '../../tools/releases/releases.ts';
import { ROOT } from '../source-text.ts';

const page = readFileSync(join(ROOT, 'docs/reference/compatibility.md'), 'utf8');

test('the page has a row for every release, and names every feature of a node', () => {
  expect(Object.keys(RELEASES).filter((release) => !page.includes(`\n| ${release} |`))).toEqual([]);
  expect(NODE_FEATURES.filter((feature) => !page.includes(`\`${feature}\``))).toEqual([]);
});
