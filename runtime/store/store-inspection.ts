/**
 * Reads and verifies a store without changing it. LevelDB writes whenever it opens a store, and
 * takes a read error for the end of a log. This module therefore reads the files itself, and lets
 * LevelDB open a copy (`store-copy.ts`). **Only an inspection finds a store corrupt**, and only
 * from bytes that were read without an error.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BACKUP_DRAFT, isStoreFile } from './corrupt-store.ts';
import { nameKeptFolder } from './kept-files.ts';
import { CONFIRMED_FILE, type Confirmed, parseConfirmed } from './last-confirmed.ts';
import { type FindUnknown, NewerStoreError } from './newer-release.ts';
import { assertComplete, parseRecords, type StoreContents } from './store-contents.ts';
import { type Files, readRecords } from './store-copy.ts';
import { CorruptError } from './store-errors.ts';
import { holdsData, isContentFile } from './store-files.ts';
import type { StoreLock } from './store-lock.ts';
import { STORE_MARK } from './store-mark.ts';

interface Finding {
  readonly confirmed: Confirmed;
  /** The size of LevelDB's logs, which an opening rewrites as a table. */
  readonly logBytes: number;
}

/** A store that has lost no confirmed write. It is empty if the directory holds none. */
export interface IntactStore extends Finding {
  readonly contents: StoreContents;
  /** True if LevelDB has created its database. */
  readonly exists: boolean;
}

export interface CorruptStore extends Finding {
  readonly corruption: string;
}

export type Inspection = IntactStore | CorruptStore;

/** False for a directory that shows no sign of a store. Locking it would leave a file in it. */
export const mayHoldStore = async (directory: string): Promise<boolean> =>
  (await readdir(directory)).some((name) => isStoreFile(name) || name === STORE_MARK);

/**
 * Acquires the lock, and inspects the store.
 *
 * @throws `StoreInUseError`, `NewerStoreError`, or an error that proves nothing about the store.
 */
export const inspectStore = async (
  lock: StoreLock,
  findUnknown?: FindUnknown,
): Promise<Inspection> => {
  await lock.acquire();
  const { directory } = lock;
  const names = await readdir(directory);
  const hasConfirmed = names.includes(CONFIRMED_FILE);
  const confirmed = parseConfirmed(
    hasConfirmed ? await readFile(join(directory, CONFIRMED_FILE)) : Buffer.alloc(0),
  );
  const kept = nameKeptFolder(confirmed.write);
  const files = await readFiles(names.includes(kept) ? join(directory, kept) : directory);
  const logBytes = [...files]
    .filter(([name]) => name.endsWith('.log'))
    .reduce((sum, [, bytes]) => sum + bytes.length, 0);
  const exists = files.has('CURRENT');
  try {
    if (names.includes(BACKUP_DRAFT)) throw new CorruptError('its move aside was interrupted');
    if (!exists && (hasConfirmed || [...files.keys()].some(holdsData)))
      throw new CorruptError('the file CURRENT is missing');
    const contents = parseRecords(directory, exists ? await readRecords(lock, files) : []);
    const unknown = findUnknown?.(contents.recovered.log);
    if (unknown !== undefined) throw new NewerStoreError(directory, unknown);
    assertComplete(contents, confirmed);
    const isLost = !contents.meta && names.includes(STORE_MARK);
    const recovered = { ...contents.recovered, ...(isLost && { loss: 'damagedStore' as const }) };
    return { confirmed, logBytes, exists, contents: { ...contents, recovered } };
  } catch (error) {
    if (!(error instanceof CorruptError)) throw error;
    return { confirmed, logBytes, corruption: error.message };
  }
};

const readFiles = async (folder: string): Promise<Files> => {
  const files = new Map<string, Buffer>();
  for (const name of (await readdir(folder)).filter(isContentFile).sort())
    files.set(name, await readFile(join(folder, name)));
  return files;
};
