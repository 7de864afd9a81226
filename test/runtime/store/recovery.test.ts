/** Tests `greenwave recover` on a real store: its summary, its changes and its errors. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { emptyStoredState, type Store } from '../../../actors/io/storage.ts';
import { logKey } from '../../../machines/cluster/consensus/log.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';
import { buildRecoveredStore } from '../../../runtime/district/store/new-cluster.ts';
import { recoverStore } from '../../../runtime/district/store/recovery.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { voter } from '../../machines/cluster/consensus/replica-fixtures.ts';
import { removeFolder } from '../../remove-folder.ts';

let folder: string;
const data = () => join(folder, 'store');
const open = () => openLevelStore(data(), (message) => expect.fail(message));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-recover-'));
});
afterEach(() => removeFolder(folder));

const voters = ['a', 'b', 'c'].map((node) => voter(node));
const member = (node: string) => ({ node, store: `s${node}`, links: [] });
const put = (store: Store, records: Record<string, unknown>) =>
  new Promise<void>((resolve) => {
    const puts = Object.entries(records).map(([key, value]) => ({ key, value }));
    store.write({ puts, removes: [] }, resolve);
  });

/** Creates a store for node b whose log ends at index 12 in term 4. */
const fill = async () => {
  const store = await open();
  await put(store, {
    group: { group: '1.3.a.0a1b2c3d', voters },
    vote: { term: 5, votedFor: 'a' },
    base: { index: 10, term: 3, state: { voters, members: [member('a')] } },
    [logKey(11)]: { term: 4, command: { kind: 'term.open', leader: 'a' } },
    [logKey(12)]: { term: 4, command: { kind: 'district.admit', ...member('b') } },
  });
  await store.close();
  return store.id;
};

const summary = {
  group: '1.3.a.0a1b2c3d',
  generation: 1,
  lastTerm: 4,
  lastIndex: 12,
  snapshotIndex: 10,
  voters,
  members: ['a', 'b'],
  plan: null,
};

test('without --yes, recovery summarises the store and changes nothing', async () => {
  const id = await fill();
  expect(await recoverStore('b', { data: data() })).toEqual({ ...summary, store: id });
  const after = await open();
  expect(after.id).toBe(id);
  expect(after.recovered.group).toEqual({ group: summary.group, voters });
  expect(after.recovered.log.entries).toHaveLength(2);
  await after.close();
});

const receiptAt = (index: number, term: number) =>
  expect.objectContaining({
    receipts: [expect.objectContaining({ group: '1.3.a.0a1b2c3d', index, term })],
  });

test('with --yes, the node keeps its state and becomes the only voter of a next-generation cluster', async () => {
  const id = await fill();
  const { recovered } = await recoverStore('b', { data: data(), yes: true });
  expect(recovered?.group).toMatch(/^2\.1\.b\.[0-9a-f]{8}$/);
  expect(recovered?.store).not.toBe(id);
  const after = await open();
  const self = { node: 'b', store: after.id };
  expect(after.id).toBe(recovered?.store);
  expect(after.recovered).toEqual({
    group: { group: recovered?.group, voters: [self] },
    ballot: null,
    isSupplied: true,
    settled: null,
    contract: null,
    vote: { term: 5, votedFor: null },
    log: {
      base: {
        index: 12,
        term: 4,
        state: { voters: [self], members: [member('a'), member('b')], merges: receiptAt(12, 4) },
      },
      first: 1,
      entries: [],
    },
  });
  await after.close();
});

test('a second recovery creates another generation', async () => {
  await fill();
  await recoverStore('b', { data: data(), yes: true });
  const { generation, recovered } = await recoverStore('b', { data: data(), yes: true });
  expect(generation).toBe(2);
  expect(recovered?.group).toMatch(/^3\.1\.b\./);
});

test('the store of a retired node cannot be recovered', async () => {
  await fill();
  const store = await open();
  await put(store, { retired: true });
  await store.close();
  await expect(recoverStore('b', { data: data(), yes: true })).rejects.toThrow(/b was retired/);
});

test('a store with an unfinished bootstrap ballot can be recovered, but an empty store cannot', async () => {
  const store = await open();
  await store.close();
  await expect(recoverStore('b', { data: data() })).rejects.toThrow(
    /belongs to no cluster.*start b/,
  );
  const reopened = await open();
  const ballot = { round: 1, node: 'a', store: 'sa' };
  const accepted = { ballot, genesis: '1.3.a.0a1b2c3d', voters, quorum: 2 };
  await put(reopened, { genesis: { promised: ballot, accepted } });
  await reopened.close();
  const { recovered } = await recoverStore('b', { data: data(), yes: true });
  expect(recovered?.group).toMatch(/^2\.1\.b\./);
});

test('a store that is in use and a directory without a store are rejected with the reason', async () => {
  const store = await open();
  const refused = recoverStore('b', { data: data() });
  await expect(refused).rejects.toThrow(OperatorError);
  await expect(refused).rejects.toThrow(/another process is using it/);
  await store.close();
  await expect(recoverStore('b', { data: join(folder, 'none') })).rejects.toThrow(
    /does not contain a store/,
  );
});

test('the new cluster keeps the active cluster configuration, unless it is to use the district file’s', () => {
  const timing = lan();
  const contract = { version: 2, timing, former: [], longest: timing };
  const state = { voters: [...voters], members: [], contract };
  const log = { base: { index: 3, term: 1, state }, first: 4, entries: [] };
  const stored = { ...emptyStoredState, group: { group: summary.group, voters }, log };
  const self = { node: 'b', store: 'anew' };
  const under = (key: string, isByFile?: boolean) =>
    buildRecoveredStore(stored, self, isByFile).puts.find((put) => put.key === key)?.value;
  const { group } = buildRecoveredStore(stored, self);
  expect(under('contract')).toEqual({ group, contract });
  expect(under('base')).toMatchObject({ state: { contract } });
  expect(under('contract', true)).toBeUndefined();
  expect(under('base', true)).toEqual({
    index: 3,
    term: 1,
    state: { voters: [self], members: [], merges: receiptAt(3, 1) },
  });
});

test('a recovery keeps a dark order that a repair has added ahead of the log', async () => {
  await fill();
  const dark = { intersection: 'x2', order: 'dark', requestId: 'r1' };
  const store = await open();
  await put(store, { added: { index: 15, term: 4, orders: [dark] } });
  await store.close();
  await recoverStore('b', { data: data(), yes: true });
  const after = await open();
  await after.close();
  expect(after.recovered.log.base?.state.orders).toMatchObject([dark]);
});
