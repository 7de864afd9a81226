/**
 * Corrupts each file of a small store, by flipping a bit and by truncating the file. The node must
 * either recover all confirmed writes or start with an empty store as a new voter.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { Batch, Store } from '../../../actors/io/storage.ts';
import { LOG_END, logKey } from '../../../machines/cluster/consensus/log.ts';
import { openLevelStore } from '../../../runtime/district/store/district-store.ts';
import { removeFolder } from '../../remove-folder.ts';

type Files = ReadonlyMap<string, Buffer>;

/** One opening takes milliseconds, so only a hang reaches this limit. */
const OPENING_TIMEOUT_MS = 60_000;

const entry = (term: number) => ({ term, command: { kind: 'term.open', leader: `n${term}` } });
const BATCHES: readonly Batch[] = [
  { puts: [{ key: 'vote', value: { term: 3, votedFor: 'n2' } }], removes: [] },
  { puts: [1, 2, 3].map((k) => ({ key: logKey(k), value: entry(k) })), removes: [] },
  {
    puts: [{ key: logKey(3), value: entry(4) }],
    removes: [{ from: logKey(3), until: LOG_END }],
  },
  { puts: [{ key: 'vote', value: { term: 5, votedFor: 'n1' } }], removes: [] },
];

const filesIn = (directory: string): Files =>
  new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]));

const restore = (directory: string, files: Files): void => {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  for (const [name, bytes] of files) writeFileSync(join(directory, name), bytes);
};

const open = async (directory: string) => {
  const reports: string[] = [];
  const store = await openLevelStore(directory, (message) => reports.push(message));
  return { store, reports };
};

const write = (store: Store, batch: Batch) =>
  new Promise<void>((resolve) => store.write(batch, resolve));

/**
 * Builds a store by opening and writing it `runs` times. From the second run on, LevelDB keeps some
 * of the data in a table file.
 */
const storeAfter = async (directory: string, runs: number) => {
  rmSync(directory, { recursive: true, force: true });
  for (let run = 1; run < runs; run += 1) {
    const { store } = await open(directory);
    for (const batch of BATCHES) await write(store, batch);
    await store.close();
  }
  const { store } = await open(directory);
  for (const batch of BATCHES) await write(store, batch);
  // Copy the files before closing the store, to simulate a power failure.
  const files = filesIn(directory);
  await store.close();
  restore(directory, files);
  const whole = (await open(directory)).store;
  await whole.close();
  expect(whole.id).toBe(store.id);
  expect(whole.recovered.vote).toEqual({ term: 5, votedFor: 'n1' });
  return { files, id: store.id, recovered: whole.recovered };
};

const generateCorruptions = (bytes: Buffer, stride: number) =>
  [...bytes.keys()].flatMap((offset) => {
    if (offset % stride !== 0) return [];
    if (bytes[offset] === PADDING && bytes[offset - 1] === PADDING) return [];
    const flipped = Buffer.from(bytes);
    flipped[offset] = (bytes[offset] ?? 0) ^ (1 << (offset % 8));
    return [
      { what: `a flipped bit at ${offset}`, damaged: flipped },
      { what: `truncated at ${offset}`, damaged: bytes.subarray(0, offset) },
    ];
  });

/** The byte that pads the fixed-size records in the store's `CONFIRMED` file. */
const PADDING = ' '.charCodeAt(0);

/** LevelDB never reads the contents of its lock file or its info logs. */
const UNREAD = ['LOCK', 'LOG', 'LOG.old'];

const openAndClose = async (directory: string, damage: string) => {
  let timer: NodeJS.Timeout | undefined;
  const hang = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, OPENING_TIMEOUT_MS, new Error(`the store hangs with ${damage}`));
  });
  try {
    const opened = await Promise.race([open(directory), hang]);
    await Promise.race([opened.store.close(), hang]);
    return opened;
  } finally {
    clearTimeout(timer);
  }
};

/** Damages every `stride`th byte of a store that has been opened `runs` times. */
export const expectNoSilentLoss = async (runs: number, stride: number): Promise<void> => {
  // On a disk, the thousands of synchronous writes take minutes.
  const parent = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
  const folder = mkdtempSync(join(parent, 'greenwave-damage-'));
  onTestFinished(() => removeFolder(folder));
  const directory = join(folder, 'store');
  const { files, id, recovered } = await storeAfter(directory, runs);
  const wrong: string[] = [];
  for (const [name, bytes] of files) {
    if (UNREAD.includes(name)) continue;
    for (const { what, damaged } of generateCorruptions(bytes, stride)) {
      restore(directory, new Map([...files, [name, damaged]]));
      const { store, reports } = await openAndClose(directory, `${name}: ${what}`);
      const isSame = store.id === id;
      const isWhole = JSON.stringify(store.recovered) === JSON.stringify(recovered);
      const isKnownLoss = reports.length > 0 && store.recovered.loss !== undefined;
      if (isSame ? !isWhole : !isKnownLoss) wrong.push(`${name}: ${what}`);
      for (const aside of readdirSync(folder)) rmSync(join(folder, aside), { recursive: true });
    }
  }
  expect(wrong).toEqual([]);
};
