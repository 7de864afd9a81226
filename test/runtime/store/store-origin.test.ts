/** Tests how a copied store is recognised, and how its commit index is recorded. */
import {
  cpSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';
import { ORIGIN_FILE, openStoreOrigin } from '../../../runtime/store/store-origin.ts';

const COMMIT = { index: 7, term: 2 };

/** Opens a store, records a commit, and returns what its origin said at the start. */
const run = async (directory: string, { adopts = false } = {}) => {
  const store = await openLevelStore(directory, () => {});
  const origin = openStoreOrigin(directory, store.id);
  origin.recordCommit(COMMIT);
  if (adopts) origin.adopt();
  await origin.close();
  await store.close();
  return { isCopy: origin.isCopy, commit: origin.commit };
};

const createStore = async () => {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'greenwave-origin-'));
  onTestFinished(folder.remove);
  const [data, other] = [join(folder.path, 'data'), join(folder.path, 'other')];
  expect(await run(data)).toEqual({ isCopy: false, commit: undefined });
  return { data, other };
};

test('a store that is opened again or renamed is the original, and knows its commit', async () => {
  const { data, other } = await createStore();
  expect(await run(data)).toEqual({ isCopy: false, commit: COMMIT });
  renameSync(data, other);
  expect(await run(other)).toEqual({ isCopy: false, commit: COMMIT });
});

test('a restored backup is a copy at each start, until it is adopted', async () => {
  const { data, other } = await createStore();
  cpSync(data, other, { recursive: true, preserveTimestamps: true });
  rmSync(data, { recursive: true });
  cpSync(other, data, { recursive: true, preserveTimestamps: true });
  expect(await run(data)).toEqual({ isCopy: true, commit: COMMIT });
  expect(await run(data, { adopts: true })).toMatchObject({ isCopy: true });
  expect(await run(data)).toMatchObject({ isCopy: false });
});

test('a backup that overwrites the files in place is a copy too, until it is adopted', async () => {
  const { data } = await createStore();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 60_000);
  await run(data);
  clock.mockRestore();
  const path = join(data, ORIGIN_FILE);
  writeFileSync(path, readFileSync(path));
  expect(await run(data)).toEqual({ isCopy: true, commit: COMMIT });
  expect(await run(data, { adopts: true })).toMatchObject({ isCopy: true });
  expect(await run(data)).toMatchObject({ isCopy: false });
});

test('a damaged record counts as that of a copy, and a deleted one as that of the original', async () => {
  const { data } = await createStore();
  writeFileSync(join(data, ORIGIN_FILE), 'damaged');
  expect(await run(data)).toMatchObject({ isCopy: true });
  rmSync(join(data, ORIGIN_FILE));
  expect(await run(data)).toMatchObject({ isCopy: false });
});
