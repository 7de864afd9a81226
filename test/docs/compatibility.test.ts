/** Checks that the page and the guide on compatibility name the code and the features that exist. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NODE_FEATURES } from '../../protocol/cluster/features.ts';
import { RELEASES } from '../../tools/releases/releases.ts';
import { LAYERS } from '../layers.ts';
import { ROOT } from '../source-text.ts';
import { listFiles } from './pages.ts';

const page = readFileSync(join(ROOT, 'docs/reference/compatibility.md'), 'utf8');
const guide = readFileSync(join(ROOT, 'machines/compatibility/README.md'), 'utf8');
const paths: readonly string[] = (page + guide).match(/(?<=`)[\w-]+\/[\w/.-]+(?=`)/g) ?? [];

test('the guide lists every file in a compatibility folder, and no path that is gone', () => {
  const files = Object.keys(LAYERS)
    .flatMap(listFiles)
    .filter((file) => file.includes('/compatibility/'));
  expect(files.length).toBeGreaterThan(10);
  expect(files.filter((file) => !paths.includes(file))).toEqual([]);
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test('the page has a row for every release, and names every feature of a node', () => {
  expect(Object.keys(RELEASES).filter((release) => !page.includes(`\n| ${release} |`))).toEqual([]);
  expect(NODE_FEATURES.filter((feature) => !page.includes(`\`${feature}\``))).toEqual([]);
});
