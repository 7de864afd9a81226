/**
 * Tests the on-disk store: written data is recovered, an interrupted write is dropped, and a
 * corrupt store is never repaired by guessing.
 */
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Batch, emptyStoredState, type Store } from '../../../actors/io/storage.ts';
import { LOG_END, logKey } from '../../../machines/cluster/consensus/log.ts';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { decodeRecord, encodeRecord } from '../../../runtime/store/checksummed-record.ts';
import { removeFolder } from '../../remove-folder.ts';

let folder: string;
let reports: string[];
const directory = () => join(folder, 'store');
const open = () => openLevelStore(directory(), (message) => reports.push(message));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-store-'));
  reports = [];
});
afterEach(() => removeFolder(folder));

const entry = (term: number) => ({ term, command: { kind: 'term.open', leader: `n${term}` } });
const put = (...records: readonly (readonly [string, unknown])[]): Batch => ({
  puts: records.map(([key, value]) => ({ key, value })),
  removes: [],
});
const write = (store: Store, batch: Batch) =>
  new Promise<void>((resolve) => store.write(batch, resolve));

/** Modifies the database directly, bypassing the store. */
const tamper = async (change: (db: ClassicLevel<string, string>) => Promise<unknown>) => {
  const db = new ClassicLevel<string, string>(directory(), { valueEncoding: 'utf8' });
  await change(db);
  await db.close();
};

test('the vote, cluster, snapshot and log are recovered after a restart, with a higher incarnation', async () => {
  const first = await open();
  expect(first.recovered.log.entries).toEqual([]);
  await write(
    first,
    put(['vote', { term: 3, votedFor: 'n2' }], ['group', { group: 'g', voters: [] }]),
  );
  await write(first, put([logKey(1), entry(1)], [logKey(2), entry(3)]));
  await first.close();
  const second = await open();
  expect(second.id).toBe(first.id);
  expect(second.incarnation).toBeGreaterThan(first.incarnation);
  expect(second.recovered).toEqual({
    group: { group: 'g', voters: [] },
    ballot: null,
    settled: null,
    contract: null,
    vote: { term: 3, votedFor: 'n2' },
    log: { base: null, first: 1, entries: [entry(1), entry(3)] },
  });
  await second.close();
  expect(reports).toEqual([]);
});

test('data that a later write in the same batch replaces is removed completely', async () => {
  const store = await open();
  const one = write(
    store,
    put([logKey(1), entry(1)], [logKey(2), entry(1)], [logKey(3), entry(1)]),
  );
  const two = write(store, {
    removes: [{ from: logKey(2), until: LOG_END }],
    puts: [{ key: logKey(2), value: entry(2) }],
  });
  await Promise.all([one, two]);
  await store.close();
  const reopened = await open();
  expect(reopened.recovered.log.entries).toEqual([entry(1), entry(2)]);
  await reopened.close();
});

/** Returns the path of LevelDB's write-ahead log. */
const logFile = () =>
  join(directory(), readdirSync(directory()).find((name) => name.endsWith('.log')) ?? '');
const confirmedFile = () => join(directory(), 'CONFIRMED');
const flipBit = (file: string, offset: number) => {
  const bytes = readFileSync(file);
  bytes[offset] = (bytes[offset] ?? 0) ^ 1;
  writeFileSync(file, bytes);
};

test('an interrupted last write is dropped, and all earlier acknowledged writes are retained', async () => {
  const store = await open();
  await write(store, put(['vote', { term: 1, votedFor: 'n1' }]));
  const confirmed = readFileSync(confirmedFile());
  await write(store, put([logKey(1), entry(1)]));
  await store.close();
  truncateSync(logFile(), readFileSync(logFile()).length - 5);
  writeFileSync(confirmedFile(), confirmed);
  const reopened = await open();
  expect(reopened.id).toBe(store.id);
  expect(reopened.recovered.vote).toEqual({ term: 1, votedFor: 'n1' });
  expect(reopened.recovered.log.entries).toEqual([]);
  expect(reports).toEqual([]);
  await reopened.close();
});

test('a write that reached the disk is retained, even if a crash preceded its confirmation', async () => {
  const store = await open();
  const confirmed = readFileSync(confirmedFile());
  await write(store, put(['vote', { term: 1, votedFor: 'n1' }]));
  await store.close();
  writeFileSync(confirmedFile(), confirmed);
  const reopened = await open();
  expect([reopened.id, reopened.recovered.vote]).toEqual([store.id, { term: 1, votedFor: 'n1' }]);
  expect(reports).toEqual([]);
  await reopened.close();
});

test.each([
  {
    what: 'the last confirmed write',
    damage: () => flipBit(logFile(), readFileSync(logFile()).length - 3),
    reason: /the last stored write is 12, but write 13 was confirmed/,
  },
  {
    what: 'earlier writes but not later ones',
    damage: () => flipBit(logFile(), readFileSync(logFile()).indexOf('votedFor')),
    reason: /records from earlier writes are missing/,
  },
  {
    what: 'both copies of the last confirmed write number',
    damage: () => truncateSync(confirmedFile(), 0),
    reason: /the number of the last confirmed write is missing/,
  },
])('a store that lost $what is corrupt', async ({ damage, reason }) => {
  const store = await open();
  await write(store, put(['vote', { term: 3, votedFor: 'n2' }]));
  // LevelDB writes its log in 32 KiB blocks and skips the rest of a corrupt block.
  for (let k = 0; k < 10; k++) await write(store, put(['settled', 'x'.repeat(5000)]));
  await write(store, put([logKey(1), entry(1)]));
  await store.close();
  damage();
  const replacement = await open();
  expect(replacement.id).not.toBe(store.id);
  expect(replacement.recovered).toEqual({ ...emptyStoredState, loss: 'damagedStore' });
  expect(reports).toEqual([expect.stringMatching(reason)]);
  await replacement.close();
});

test('a store with a table on which LevelDB would abort is corrupt', async () => {
  // The second opening moves the first value into a table.
  for (const value of ['first', 'again']) {
    const db = new ClassicLevel(directory(), { compression: false });
    await db.put('a', value);
    await db.close();
  }
  const table = join(directory(), readdirSync(directory()).find((n) => n.endsWith('.ldb')) ?? '');
  const bytes = readFileSync(table);
  // The first key becomes shorter than the sequence number that every key ends with.
  bytes.set([3, 11], 1);
  writeFileSync(table, bytes);
  const replacement = await open();
  await replacement.close();
  expect(replacement.recovered.loss).toBe('damagedStore');
  expect(reports).toEqual([expect.stringMatching(/the table \d+\.ldb .* fails its checksum/)]);
});

test('the interrupted openings that release 0.5.0 has counted prove nothing', async () => {
  const store = await open();
  await store.close();
  writeFileSync(join(directory(), 'OPENING'), '...');
  const reopened = await open();
  await reopened.close();
  expect([reopened.id, reports]).toEqual([store.id, []]);
  expect(readdirSync(directory())).not.toContain('OPENING');
});

test('one corrupt copy of the last confirmed write number is tolerated', async () => {
  const store = await open();
  await write(store, put(['vote', { term: 3, votedFor: 'n2' }]));
  await store.close();
  for (const offset of [0, 4096]) {
    flipBit(confirmedFile(), offset);
    const reopened = await open();
    expect([reopened.id, reopened.recovered.vote.term]).toEqual([store.id, 3]);
    await reopened.close();
  }
  expect(reports).toEqual([]);
});

test.each([
  {
    what: 'a record whose checksum does not match',
    change: (db: ClassicLevel<string, string>) => db.put('vote', '00000000 1 {"term":9}'),
    reason: /vote does not match its checksum/,
  },
  {
    what: 'a log with a gap',
    change: (db: ClassicLevel<string, string>) => db.del(logKey(1)),
    reason: /log entries are missing/,
  },
  {
    what: 'a record that is newer than the last write',
    change: (db: ClassicLevel<string, string>) =>
      db.put('vote', encodeRecord({ write: 99, value: {} })),
    reason: /the head record does not match the last write \(99\)/,
  },
])(
  '$what makes the store corrupt: the store is moved aside, and the node becomes a new voter',
  async ({ change, reason }) => {
    const store = await open();
    await write(store, put([logKey(1), entry(1)], [logKey(2), entry(1)]));
    await store.close();
    await tamper(change);
    const replacement = await open();
    expect(replacement.id).not.toBe(store.id);
    expect(replacement.recovered.log.entries).toEqual([]);
    expect(reports).toHaveLength(1);
    expect(reports[0]).toMatch(reason);
    expect(readdirSync(folder).some((name) => name.startsWith('store.corrupt-'))).toBe(true);
    await replacement.close();
  },
);

test.each([
  ['a trailing slash', () => `${directory()}/`],
  ['a final dot', () => `${directory()}/.`],
])('a corrupt store whose path has %s is replaced, and other files stay', async (_, path) => {
  await (await open()).close();
  await tamper((db) => db.put('vote', 'damaged'));
  writeFileSync(join(directory(), 'x1.latch'), 'a fault');
  const replacement = await openLevelStore(path(), (message) => reports.push(message));
  await replacement.close();
  expect(replacement.isVolatile).toBeFalsy();
  expect(reports).toEqual([expect.stringContaining(`moved to ${directory()}.corrupt-`)]);
  expect(readFileSync(join(directory(), 'x1.latch'), 'utf8')).toBe('a fault');
});

test('a corrupt store with no room beside it is moved into its own directory', {
  tags: 'posix',
}, async () => {
  // No name is longer, so no sibling can be named after this directory.
  const path = join(folder, 'x'.repeat(255));
  await (await openLevelStore(path, () => {})).close();
  rmSync(join(path, 'CONFIRMED'));
  const replacement = await openLevelStore(path, (message) => reports.push(message));
  await replacement.close();
  expect(replacement.isVolatile).toBeFalsy();
  expect(reports).toEqual([expect.stringContaining(`moved to ${join(path, 'corrupt-')}`)]);
});

test('a reset atomically gives the store a new id and leaves only the new cluster in it', async () => {
  const store = await open();
  await write(store, put([logKey(1), entry(1)], ['vote', { term: 3, votedFor: 'n2' }]));
  const group = { group: '1.5.n1.00000000', voters: [] };
  await new Promise<void>((resolve) =>
    store.reset(() => [{ key: 'group', value: group }], resolve),
  );
  await store.close();
  const replacement = await open();
  expect(replacement.id).not.toBe(store.id);
  expect(replacement.incarnation).toBeGreaterThan(store.incarnation);
  expect(replacement.recovered).toEqual({ ...emptyStoredState, group });
  expect(reports).toEqual([]);
  await replacement.close();
});

test('an unusable directory is reported, and the node continues without a store', async () => {
  const file = join(folder, 'file');
  writeFileSync(file, '');
  const store = await openLevelStore(join(file, 'store'), (message) => reports.push(message));
  expect(reports[0]).toMatch(/cannot be used as a store.*runs its lamps but persists nothing/);
  await write(store, put(['vote', { term: 1, votedFor: null }]));
  await store.close();
});

test('a store that another process is using is rejected', async () => {
  const store = await open();
  await expect(open()).rejects.toThrow(OperatorError);
  await expect(open()).rejects.toThrow(/another process is using it/);
  await store.close();
});

test('a record is rejected if any of its characters was changed', () => {
  const text = encodeRecord({ write: 7, value: { a: 'b c' } });
  expect(decodeRecord(text)).toEqual({ write: 7, value: { a: 'b c' } });
  for (let offset = 0; offset < text.length; offset++) {
    const flipped =
      text.slice(0, offset) + (text[offset] === 'x' ? 'y' : 'x') + text.slice(offset + 1);
    expect(decodeRecord(flipped)).toBeUndefined();
  }
});
