/**
 * Keeps the file `ORIGIN` beside a store, which limits the harm of a restored backup. Raft assumes that
 * no voter forgets a vote or an entry, and a backup has forgotten both.
 *
 * - The file names the inode and the birth time of the store's file `CONFIRMED`, which differ in a
 *   copy. It also states when it was written, because a restore in place keeps those two, but sets the
 *   file's change time. A copy is recognised until it is adopted. A snapshot of a whole volume keeps
 *   all three, and is not recognised.
 * - The file has the last commit index that the member knew, so that the member recognises a leader
 *   without those entries also after a restart.
 *
 * It is never synced, so it adds no wait to a commit. After a crash it may be outdated, which at
 * worst repeats a suspicion or lowers the index. A store without the file counts as the original.
 */
import { constants, readFileSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { StoreOrigin } from '../../actors/io/storage.ts';
import { decodeRecord, encodeRecord } from './checksummed-record.ts';
import { CONFIRMED_FILE } from './last-confirmed.ts';

export const ORIGIN_FILE = 'ORIGIN';
/** Each record overwrites the last one, and fits the smallest sector of a disk. */
const RECORD_BYTES = 256;
/** The commits within this time after a write share the next one. */
const WRITE_INTERVAL_MS = 10;
/** Allows for a write that waits for a thread, and for the clock of a file server. */
const CHANGE_TIME_TOLERANCE_MS = 2000;

interface OriginRecord extends Pick<StoreOrigin, 'commit'> {
  readonly store: string;
  /** Identifies the file `CONFIRMED` of the original. It is absent if that is unknown. */
  readonly file?: string | undefined;
  readonly writtenAtMs?: number;
}

const identifyFile = (directory: string): string | undefined => {
  try {
    const { ino, birthtimeNs } = statSync(join(directory, CONFIRMED_FILE), { bigint: true });
    return `${ino} ${birthtimeNs}`;
  } catch {
    return undefined;
  }
};

/**
 * Returns undefined if the store has no record. One that is unreadable, or that another program has
 * written, names no file, like that of a copy.
 */
const readRecord = (path: string, store: string): OriginRecord | undefined => {
  try {
    const text = readFileSync(path, 'utf8').trimEnd();
    if (text === '') return undefined;
    // The checksum shows that this module has written the value.
    const record = (decodeRecord(text)?.value as OriginRecord | undefined) ?? { store };
    if (record.store !== store) return undefined;
    const lateMs = statSync(path).ctimeMs - (record.writtenAtMs ?? 0);
    return lateMs > CHANGE_TIME_TOLERANCE_MS ? { ...record, file: undefined } : record;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : { store };
  }
};

/** Opens the record of the open store with the id `store`. The first change creates it. */
export const openStoreOrigin = (directory: string, store: string): StoreOrigin => {
  const path = join(directory, ORIGIN_FILE);
  const file = identifyFile(directory);
  let record = readRecord(path, store) ?? { store, file };
  // The store itself reports a disk that cannot be written.
  const ignore = () => undefined;
  let handle: FileHandle | undefined;
  let writing = Promise.resolve();
  let isQueued = false;
  let isClosed = false;
  const write = async () => {
    isQueued = false;
    handle ??= await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    const value = { ...record, writtenAtMs: Date.now() };
    await handle.write(encodeRecord({ write: 0, value }).padEnd(RECORD_BYTES), 0);
    if (!isClosed) await wait(WRITE_INTERVAL_MS);
  };
  const update = (changes: Partial<OriginRecord>) => {
    record = { ...record, ...changes };
    if (isQueued || isClosed) return;
    isQueued = true;
    writing = writing.then(write).catch(ignore);
  };
  return {
    isCopy: record.file !== file,
    commit: record.commit,
    adopt: () => update({ file }),
    recordCommit: (commit) => update({ commit }),
    close: async () => {
      isClosed = true;
      await writing;
      await handle?.close().catch(ignore);
    },
  };
};
