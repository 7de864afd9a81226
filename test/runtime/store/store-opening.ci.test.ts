/** Tests which store a node gets from a data directory with a problem, and what it then knows. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { logKey } from '../../../machines/cluster/consensus/log.ts';
import { withExistingStore } from '../../../runtime/district/store/existing-store.ts';
import { recoverStore } from '../../../runtime/district/store/recovery.ts';
import { moveCorruptStore } from '../../../runtime/store/corrupt-store.ts';
import { nameKeptFolder } from '../../../runtime/store/kept-files.ts';
import { parseConfirmed } from '../../../runtime/store/last-confirmed.ts';
import type { DirectoryStore } from '../../../runtime/store/store-opening.ts';
import { openStoreDirectory } from '../../../runtime/store/store-opening.ts';
import { removeFolder } from '../../remove-folder.ts';

let folder: string;
let data: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-store-'));
  data = join(folder, 'store');
});
afterEach(() => {
  vi.restoreAllMocks();
  return removeFolder(folder);
});

const entry = { term: 1, command: { kind: 'term.open', leader: 'n1' } };
const readStore = async (directory = data) => {
  const store = await openStoreDirectory(directory, () => {});
  await store.close();
  return store;
};
const createStore = async () => {
  const store = await openStoreDirectory(data, () => {});
  const batch = { puts: [{ key: logKey(1), value: entry }], removes: [] };
  await new Promise<void>((resolve) => store.write(batch, resolve));
  await store.close();
  // The second opening moves the entry from LevelDB's log to a table.
  return readStore();
};
const open = async (directory = data) =>
  (await openStoreDirectory(directory, () => {})) as DirectoryStore;
const isRepaired = async (store: DirectoryStore) => {
  const repaired = await store.repair(store.incarnation, () => true);
  await repaired?.close();
  return repaired !== undefined;
};
const readFiles = (directory = data) =>
  Object.fromEntries(
    readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'hex')]),
  );
const change = (pattern: RegExp, edit: (file: string) => void) => {
  for (const name of readdirSync(data).filter((one) => pattern.test(one))) edit(join(data, name));
};
const zero = (file: string) => writeFileSync(file, Buffer.alloc(50));
const overwriteTable = async () => {
  const other = join(folder, 'other');
  await readStore(other);
  await readStore(other);
  const table = readdirSync(other).find((name) => name.endsWith('.ldb')) ?? '';
  change(/\.ldb$/, (file) => cpSync(join(other, table), file));
};

test.each<[string, () => unknown]>([
  ['half a table that it does not use', () => writeFileSync(join(data, '000099.ldb'), 'half')],
  ['zeros after a table', () => change(/\.ldb$/, (file) => appendFileSync(file, Buffer.alloc(9)))],
])('a store with %s is intact', async (_, edit) => {
  const { id } = await createStore();
  edit();
  const store = await readStore();
  expect([store.id, store.isSubstitute, store.recovered.log.entries]).toEqual([
    id,
    undefined,
    [entry],
  ]);
});

test.each<[string, () => unknown]>([
  ['a manifest of zeros', () => change(/^MANIFEST/, zero)],
  ['a missing manifest', () => change(/^MANIFEST/, rmSync)],
  ['an empty table', () => change(/\.ldb$/, (file) => writeFileSync(file, ''))],
  ['half a table', () => change(/\.ldb$/, (file) => truncateSync(file, 100))],
  ['a shorter table in the place of its own', overwriteTable],
  ['a missing table', () => change(/\.ldb$/, rmSync)],
  ['only a table', () => change(/^(?!.*\.ldb$)/, rmSync)],
  ['only the number of its last write', () => change(/^(?!CONFIRMED)/, rmSync)],
  ['only empty files', () => change(/./, (file) => writeFileSync(file, ''))],
  ['none of its files', () => change(/^(?!CREATED)/, rmSync)],
  ['a power cut just after it was moved aside', () => moveCorruptStore(data)],
])('a store with %s counts as damaged, also at the next start', async (_, damage) => {
  await createStore();
  await damage();
  const [first, second] = [await readStore(), await readStore()];
  expect([first.recovered.loss, second.recovered.loss]).toEqual(['damagedStore', 'damagedStore']);
  expect(second.id).toBe(first.id);
  await expect(recoverStore('n1', { data, yes: true })).rejects.toThrow(/may have lost an order/);
});

test('a store whose only log and last confirmed write were both truncated counts as damaged', async () => {
  await readStore();
  change(/^CONFIRMED|\.log$/, (file) => writeFileSync(file, ''));
  expect((await readStore()).recovered.loss).toBe('damagedStore');
});

test('a directory that never held a store is no evidence of a loss, even if it is unusable', async () => {
  writeFileSync(join(folder, 'file'), '');
  mkdirSync(data);
  writeFileSync(join(data, 'x1.latch'), 'a fault');
  for (const path of [data, join(folder, 'new', 'store'), join(folder, 'file', 'store')])
    expect((await readStore(path)).recovered.loss).toBeUndefined();
});

test('a file in the place of the directory may have been a store', async () => {
  writeFileSync(data, '');
  expect((await readStore()).recovered.loss).toBe('unreadableStore');
});

test('a store on a disk that is late is unreadable, and opens whole afterwards', {
  tags: 'posix',
}, async () => {
  const { id } = await createStore();
  symlinkSync(join(folder, 'disk'), join(folder, 'link'));
  const path = join(folder, 'link', 'store');
  const substitute = await open(path);
  expect(substitute.recovered.loss).toBe('unreadableStore');
  mkdirSync(path.replace('link', 'disk'), { recursive: true });
  expect(await isRepaired(substitute)).toBe(false);
  renameSync(data, path);
  expect(await isRepaired(substitute)).toBe(true);
  await substitute.close();
  const store = await readStore(path);
  expect([store.id, store.recovered.loss, store.recovered.log.entries]).toEqual([
    id,
    undefined,
    [entry],
  ]);
});

test('a store that can be read but not written is intact, and confirms no write', async () => {
  const { id } = await createStore();
  // Permissions would not stop root.
  rmSync(join(data, 'LOCK'));
  mkdirSync(join(data, 'LOCK'));
  const store = await open();
  expect([store.id, store.recovered.loss, store.recovered.log.entries]).toEqual([
    id,
    undefined,
    [entry],
  ]);
  const outcome = await new Promise((resolve) =>
    store.write({ puts: [], removes: [] }, () => resolve('done'), resolve),
  );
  expect(outcome).toMatch(/cannot be written/);
  await expect(open()).rejects.toThrow(/another process is using it/);
  expect(await isRepaired(store)).toBe(false);
  rmSync(join(data, 'LOCK'), { recursive: true });
  expect(await isRepaired(store)).toBe(true);
  await store.close();
});

test.each<[string, () => unknown]>([
  ['was running', () => {}],
  ['could not be written', () => change(/^LOCK/, (lock) => [rmSync(lock), mkdirSync(lock)])],
])(
  'a store that %s confirms no write once it has vanished, and is not created anew',
  async (_, fault) => {
    await createStore();
    fault();
    const reports: string[] = [];
    const store = (await openStoreDirectory(data, (message) =>
      reports.push(message),
    )) as DirectoryStore;
    renameSync(data, join(folder, 'elsewhere'));
    const outcome = await new Promise((resolve) =>
      store.write({ puts: [], removes: [] }, () => resolve('done'), resolve),
    );
    expect(outcome).toMatch(/cannot be written/);
    expect([await isRepaired(store), await isRepaired(store)]).toEqual([false, false]);
    expect(readdirSync(folder)).toEqual(['elsewhere']);
    expect(reports.slice(1)).toEqual([expect.stringContaining('has vanished')]);
    await store.close();
  },
);

test.each<[string, () => unknown]>([
  ['an intact', () => {}],
  ['a corrupt', () => change(/^MANIFEST/, zero)],
])('a command that inspects %s store changes none of its bytes', async (_, damage) => {
  await createStore();
  damage();
  const before = readFiles();
  await recoverStore('n1', { data }).catch(() => {});
  expect(readFiles()).toEqual(before);
});

test('a store that an earlier release has open is refused, and is not judged', async () => {
  await createStore();
  const holder = spawn(process.execPath, [
    '--eval',
    `new (require('classic-level').ClassicLevel)(process.argv[1]).open().then(() => console.log());
     process.stdin.resume();`,
    data,
  ]);
  await once(holder.stdout, 'data');
  rmSync(join(data, 'CONFIRMED'));
  const before = readdirSync(data);
  await expect(open()).rejects.toThrow(/another process is using it/);
  await expect(recoverStore('n1', { data })).rejects.toThrow(/another process is using it/);
  expect([readdirSync(folder), readdirSync(data)]).toEqual([['store'], before]);
  holder.stdin.end();
  await once(holder, 'close');
});

test('an earlier release cannot open a store while a command inspects it', async () => {
  await createStore();
  const program = `new (require('classic-level').ClassicLevel)(process.argv[1]).open()
    .catch(({ cause }) => console.log(cause.code))`;
  const { stdout } = await withExistingStore(data, async () =>
    spawnSync(process.execPath, ['--eval', program, data], { encoding: 'utf8' }),
  );
  expect(stdout).toContain('LEVEL_LOCKED');
});

test('the kept files of an interrupted opening are obsolete once an earlier release has written', async () => {
  const { id } = await createStore();
  const kept = join(folder, 'kept');
  cpSync(data, kept, { recursive: true });
  const name = nameKeptFolder(parseConfirmed(readFileSync(join(data, 'CONFIRMED'))).write);
  await readStore();
  renameSync(kept, join(data, name));
  const store = await readStore();
  expect([store.id, store.recovered.loss]).toEqual([id, undefined]);
  expect(readdirSync(data)).not.toContain(name);
});

test('the first and the two latest backups stay, each with the bytes that were on the disk', async () => {
  const damaged: unknown[] = [];
  for (let count = 0; count < 5; count += 1) {
    await readStore();
    change(/^CONFIRMED/, zero);
    const { LOCK: _, CREATED: __, ...files } = readFiles();
    damaged.push(files);
    // The clock of a board without a battery runs backwards across power cuts.
    vi.spyOn(Date, 'now').mockReturnValue(2_000_000 - count);
    await readStore();
  }
  const backups = readdirSync(folder).filter((name) => name.startsWith('store.corrupt-'));
  expect(backups.sort().map((name) => readFiles(join(folder, name)))).toEqual(
    [0, 3, 4].map((k) => damaged[k]),
  );
});
