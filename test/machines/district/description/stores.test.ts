/** Tests the refusal of a newer release's store, and the in-memory store that survives a change. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Store } from '../../../../actors/district/io/store.ts';
import { toDistrictStore } from '../../../../actors/district/io/store.ts';
import type { Batch } from '../../../../actors/io/storage.ts';
import { LOG_END, logKey } from '../../../../machines/cluster/consensus/log.ts';
import { openLevelStore } from '../../../../runtime/district/store/district-store.ts';
import { readExistingStore } from '../../../../runtime/district/store/existing-store.ts';
import { createStoreOpener } from '../../../../runtime/incarnations.ts';
import { temporaryFolder } from '../../../cabinet/quick-district.ts';

const write = (store: Store, puts: Batch['puts'], removes: Batch['removes'] = []) =>
  new Promise<void>((done) => store.write({ puts, removes }, done));
const entry = (index: number, command: object) => ({
  key: logKey(index),
  value: { term: 1, command },
});
const state = { voters: [], members: [], orders: [{ intersection: 'x1', order: 'purple' }] };

test.each([
  ['unknown command tram.call', entry(1, { kind: 'tram.call' })],
  [
    'unknown override purple',
    entry(1, { kind: 'order.give', intersection: 'x1', order: 'purple' }),
  ],
  ['unknown override purple', { key: 'base', value: { index: 5, term: 1, state } }],
  ['format 2', { key: 'meta', value: { id: 'a', incarnation: 1, format: 2 } }],
])('a store of a newer release is refused and stays in place: %s', async (finding, put) => {
  const folder = temporaryFolder();
  const directory = join(folder, 'store');
  const reports: string[] = [];
  const report = (message: string) => reports.push(message);
  const store = await openLevelStore(directory, report);
  await write(store, [put]);
  await store.close();
  for (const open of [openLevelStore, readExistingStore, openLevelStore]) {
    await expect(open(directory, report)).rejects.toThrow(
      `a newer release of Greenwave (${finding})`,
    );
  }
  expect([readdirSync(folder), reports]).toEqual([['store'], []]);
});

test('a node without a data directory keeps its vote and log when its description changes', async () => {
  const open = createStoreOpener(undefined, () => {});
  const store = toDistrictStore(await open());
  const vote = { term: 3, votedFor: 'n2' };
  const entries = [1, 2, 3].map((index) =>
    entry(index, { kind: 'term.open', leader: `n${index}` }),
  );
  await write(store, [{ key: 'vote', value: vote }, ...entries]);
  await write(store, [], [{ from: logKey(3), until: LOG_END }]);
  await store.close();
  const next = await open({ store, isRedescribed: true });
  const log = { first: 1, entries: entries.slice(0, 2).map(({ value }) => value) };
  expect(next).toMatchObject({ id: store.id, recovered: { vote, log } });
  expect(next.incarnation).toBeGreaterThan(store.incarnation);
});
