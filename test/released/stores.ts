/** Opens the stores that releases have written. `fixtures/README.md` says what each one holds. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { Store } from '../../actors/district/io/store.ts';
import { openLevelStore } from '../../runtime/district/store/district-store.ts';
import { removeFolder } from '../remove-folder.ts';
import { RELEASES, releasedFile } from './releases.ts';

/** The folders of `fixtures` that have a `store.tgz`. */
export const STORE_FIXTURES = [
  ...RELEASES.map(({ release }) => release),
  ...['fresh', 'upgraded', 'suspended', 'merged'].flatMap((name) => [
    `3d23667/${name}`,
    `3d23667/${name}-snapshot`,
  ]),
  '3d23667/maintained',
];

/** Unpacks the stores of a fixture for one test, and returns the directory of each node. */
export const unpackStores = (fixture: string): Map<string, string> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-released-'));
  onTestFinished(() => removeFolder(folder));
  execFileSync('tar', ['xzf', releasedFile(fixture, 'store.tgz'), '-C', folder]);
  const nodes = readdirSync(join(folder, 'store')).filter((name) =>
    existsSync(join(folder, 'store', name, 'CURRENT')),
  );
  return new Map(nodes.map((node) => [node, join(folder, 'store', node)]));
};

/** Opens a store, expects no complaint, and closes it again. */
export const readStore = async (directory: string): Promise<Store> => {
  const errors: string[] = [];
  const store = await openLevelStore(directory, (message) => errors.push(message));
  await store.close();
  expect(errors).toEqual([]);
  return store;
};
