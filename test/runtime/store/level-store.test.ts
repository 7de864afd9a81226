/**
 * Tests the on-disk store: written data is recovered, an interrupted write is dropped, and a
 * corrupt store is never repaired by guessing.
 */
import {
  appendFileSync,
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
import { type Batch, nothingStored, type Store } from '../../../actors/storage.ts';
import { LOG_END, logKey } from '../../../machines/consensus/log.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { readRecord, recordText } from '../../../runtime/store/checksummed-record.ts';
import { openLevelStore } from '../../../runtime/store/level-store.ts';

let folder: string;
let told: string[];
const directory = () => join(folder, 'store');
const open = () => openLevelStore(directory(), (message) => told.push(message));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-store-'));
  told = [];
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const entry = (term: number) => ({ term, command: { kind: 'term.open', leader: `n${term}` } });
const put = (...records: readonly (readonly [string, unknown])[]): Batch => ({
  puts: records.map(([key, value]) => ({ key, value })),
  removes: [],
});
const written = (store: Store, batch: Batch) =>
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
  await written(
    first,
    put(['vote', { term: 3, votedFor: 'n2' }], ['group', { group: 'g', voters: [] }]),
  );
  await written(first, put([logKey(1), entry(1)], [logKey(2), entry(3)]));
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
  expect(told).toEqual([]);
});

test('data that a later write in the same batch replaces is removed completely', async () => {
  const store = await open();
  const one = written(
    store,
    put([logKey(1), entry(1)], [logKey(2), entry(1)], [logKey(3), entry(1)]),
  );
  const two = written(store, {
    removes: [{ from: logKey(2), until: LOG_END }],
    puts: [{ key: logKey(2), value: entry(2) }],
  });
  await Promise.all([one, two]);
  await store.close();
  const again = await open();
  expect(again.recovered.log.entries).toEqual([entry(1), entry(2)]);
  await again.close();
});

/** Returns the path of LevelDB's write-ahead log. */
const logFile = () =>
  join(directory(), readdirSync(directory()).find((name) => name.endsWith('.log')) ?? '');
const confirmedFile = () => join(directory(), 'CONFIRMED');
const flipBit = (file: string, place: number) => {
  const bytes = readFileSync(file);
  bytes[place] = (bytes[place] ?? 0) ^ 1;
  writeFileSync(file, bytes);
};

test('an interrupted last write is dropped, and all earlier acknowledged writes are retained', async () => {
  const store = await open();
  await written(store, put(['vote', { term: 1, votedFor: 'n1' }]));
  const confirmed = readFileSync(confirmedFile());
  await written(store, put([logKey(1), entry(1)]));
  await store.close();
  truncateSync(logFile(), readFileSync(logFile()).length - 5);
  writeFileSync(confirmedFile(), confirmed);
  const again = await open();
  expect(again.id).toBe(store.id);
  expect(again.recovered.vote).toEqual({ term: 1, votedFor: 'n1' });
  expect(again.recovered.log.entries).toEqual([]);
  expect(told).toEqual([]);
  await again.close();
});

test('a write that reached the disk is retained, even if a crash preceded its confirmation', async () => {
  const store = await open();
  const confirmed = readFileSync(confirmedFile());
  await written(store, put(['vote', { term: 1, votedFor: 'n1' }]));
  await store.close();
  writeFileSync(confirmedFile(), confirmed);
  const again = await open();
  expect([again.id, again.recovered.vote]).toEqual([store.id, { term: 1, votedFor: 'n1' }]);
  expect(told).toEqual([]);
  await again.close();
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
  await written(store, put(['vote', { term: 3, votedFor: 'n2' }]));
  // LevelDB writes its log in 32 KiB blocks and skips the rest of a corrupt block.
  for (let k = 0; k < 10; k++) await written(store, put(['settled', 'x'.repeat(5000)]));
  await written(store, put([logKey(1), entry(1)]));
  await store.close();
  damage();
  const anew = await open();
  expect(anew.id).not.toBe(store.id);
  expect(anew.recovered).toEqual(nothingStored);
  expect(told).toEqual([expect.stringMatching(reason)]);
  await anew.close();
});

test('a store is treated as corrupt after LevelDB has crashed twice while opening it, but not after one crash', async () => {
  const store = await open();
  await store.close();
  const crash = () => appendFileSync(join(directory(), 'OPENING'), '.');
  crash();
  const again = await open();
  await again.close();
  expect(again.id).toBe(store.id);
  crash();
  crash();
  const anew = await open();
  await anew.close();
  expect(anew.id).not.toBe(store.id);
  expect(told).toEqual([
    expect.stringMatching(/LevelDB crashed repeatedly while opening the store/),
  ]);
});

test('one corrupt copy of the last confirmed write number is tolerated', async () => {
  const store = await open();
  await written(store, put(['vote', { term: 3, votedFor: 'n2' }]));
  await store.close();
  for (const place of [0, 4096]) {
    flipBit(confirmedFile(), place);
    const again = await open();
    expect([again.id, again.recovered.vote.term]).toEqual([store.id, 3]);
    await again.close();
  }
  expect(told).toEqual([]);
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
      db.put('vote', recordText({ write: 99, value: {} })),
    reason: /the head record does not match the last write \(99\)/,
  },
])(
  '$what makes the store corrupt: the store is moved aside, and the node becomes a new voter',
  async ({ change, reason }) => {
    const store = await open();
    await written(store, put([logKey(1), entry(1)], [logKey(2), entry(1)]));
    await store.close();
    await tamper(change);
    const anew = await open();
    expect(anew.id).not.toBe(store.id);
    expect(anew.recovered.log.entries).toEqual([]);
    expect(told).toHaveLength(1);
    expect(told[0]).toMatch(reason);
    expect(readdirSync(folder).some((name) => name.startsWith('store.corrupt-'))).toBe(true);
    await anew.close();
  },
);

test('a reset atomically gives the store a new id and leaves only the new cluster in it', async () => {
  const store = await open();
  await written(store, put([logKey(1), entry(1)], ['vote', { term: 3, votedFor: 'n2' }]));
  const group = { group: '1.5.n1.00000000', voters: [] };
  await new Promise<void>((resolve) =>
    store.reset(() => [{ key: 'group', value: group }], resolve),
  );
  await store.close();
  const anew = await open();
  expect(anew.id).not.toBe(store.id);
  expect(anew.incarnation).toBeGreaterThan(store.incarnation);
  expect(anew.recovered).toEqual({ ...nothingStored, group });
  expect(told).toEqual([]);
  await anew.close();
});

test('an unusable directory is reported, and the node continues without a store', async () => {
  const file = join(folder, 'file');
  writeFileSync(file, '');
  const store = await openLevelStore(join(file, 'store'), (message) => told.push(message));
  expect(told[0]).toMatch(/cannot be used as a store.*runs its lamps but persists nothing/);
  await written(store, put(['vote', { term: 1, votedFor: null }]));
  await store.close();
});

test('a store that another process is using is rejected', async () => {
  const store = await open();
  await expect(open()).rejects.toThrow(OperatorError);
  await expect(open()).rejects.toThrow(/another process is using it/);
  await store.close();
});

test('a record is rejected if any of its characters was changed', () => {
  const text = recordText({ write: 7, value: { a: 'b c' } });
  expect(readRecord(text)).toEqual({ write: 7, value: { a: 'b c' } });
  for (let place = 0; place < text.length; place++) {
    const flipped =
      text.slice(0, place) + (text[place] === 'x' ? 'y' : 'x') + text.slice(place + 1);
    expect(readRecord(flipped)).toBeUndefined();
  }
});
