/**
 * Opens a node's store for writing, with classic-level. **Every byte that was on the disk is kept
 * until this opening has been verified:** it must find the records that the inspection has found
 * (`store-inspection.ts`), or the directory gets its files back (`kept-files.ts`).
 * `store-opening.ts` decides what the node runs with if the store is corrupt or cannot be used.
 */
import { randomBytes } from 'node:crypto';
import type { Store } from '../../actors/io/storage.ts';
import { toStartupPuts } from '../../machines/cluster/member/stored-state.ts';
import type { ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';
import { nextIncarnation } from '../../protocol/cluster/incarnation.ts';
import {
  discardKeptFiles,
  keepFiles,
  nameKeptFolder,
  removeLeftovers,
  restoreKeptFiles,
} from './kept-files.ts';
import { LastConfirmed } from './last-confirmed.ts';
import { loadLevel } from './level-module.ts';
import { parseRecords } from './store-contents.ts';
import { isLocked, StoreInUseError } from './store-errors.ts';
import type { IntactStore } from './store-inspection.ts';
import type { StoreLock } from './store-lock.ts';
import { markStore } from './store-mark.ts';
import { ALL_KEYS, closeFiles, Writer } from './store-writer.ts';

/**
 * LevelDB keeps deleted entries until it has written about five such buffers. With its default of
 * 4 MiB, a store of 2 MB takes 30 MB of disk.
 */
const WRITE_BUFFER_BYTES = 2 ** 20;

/**
 * Generates a random id for a new store. A voter is identified by its node id and its store id.
 *
 * @returns Eight hexadecimal digits.
 */
export const newStoreId = (): string => randomBytes(4).toString('hex');

/**
 * Generates an incarnation number for a node that is starting. The number is based on the wall
 * clock, and exceeds both arguments.
 *
 * @param known The newest incarnation of this node that peers have seen, if any.
 * @param stored The incarnation in the node's store, if it has one.
 * @returns The new incarnation number.
 * @example
 * ```ts
 * const store = volatileStore({ id: newStoreId(), incarnation: newIncarnation() });
 * ```
 */
export const newIncarnation = (known?: number, stored?: number): number =>
  nextIncarnation({ stored, known, wallMs: Date.now(), draw: Math.random() });

/** Receives a message for the operator and, optionally, an alarm to raise. */
export type StoreReporter = (message: string, alarm?: ClusterAlarmKind) => void;

/**
 * Opens or creates the store that an inspection has found under `lock`. Closing the result closes
 * LevelDB, and leaves the lock to the caller.
 *
 * @param onFailure Called once, when a write has failed. The store then writes nothing more.
 * @param known The newest incarnation of this node that is not in the store, if any.
 * @throws `StoreInUseError`, or an error that proves nothing about the store.
 */
export const openStore = async (
  lock: StoreLock,
  { contents, confirmed: last, exists }: IntactStore,
  onFailure: (reason: string) => void,
  known?: number,
): Promise<Store> => {
  const { directory } = lock;
  const Database = await loadLevel();
  const kept = nameKeptFolder(last.write);
  lock.assertWritable();
  await restoreKeptFiles(directory, kept);
  await keepFiles(directory, kept);
  await lock.handOver();
  const db = new Database<string, string>(directory, {
    createIfMissing: !exists,
    writeBufferSize: WRITE_BUFFER_BYTES,
  });
  let confirmed: LastConfirmed | undefined;
  try {
    await db.open();
    const { index } = parseRecords(directory, await db.iterator().all());
    if (index.sum !== contents.index.sum) throw new Error('LevelDB has not read all of its log');
    await discardKeptFiles(directory, kept);
    await removeLeftovers(directory);
    confirmed = await LastConfirmed.open(directory, last);
    // Stores from earlier releases lack the `CONFIRMED` file, which records the last confirmed
    // write. Create the file now. From then on, a missing file indicates data loss.
    if (!contents.hasChecksum) await confirmed.initialise(directory, contents.lastWrite);
    const { meta, recovered } = contents;
    const id = meta?.id ?? newStoreId();
    const incarnation = newIncarnation(known, meta?.incarnation);
    const writer = new Writer({ db, confirmed, onFailure }, { ...contents, index });
    await writer.begin({ id, incarnation }, meta ? [] : toStartupPuts(recovered));
    await markStore(directory);
    return {
      id,
      incarnation,
      recovered,
      write: (batch, done, onFailed) => writer.write(batch, done, onFailed),
      reset: (puts, done) => {
        const newMeta = { id: newStoreId(), incarnation };
        const all = [{ key: 'meta', value: newMeta }, ...puts(newMeta.id)];
        writer.write({ removes: [ALL_KEYS], puts: all }, done);
      },
      close: () => writer.close(),
    };
  } catch (error) {
    await closeFiles({ db, ...(confirmed && { confirmed }) });
    if (isLocked(error)) throw new StoreInUseError(directory);
    // If this fails too, the kept files remain the store, and the next attempt restores them.
    await restoreUnderLock(lock, kept).catch(() => {});
    throw error;
  }
};

const restoreUnderLock = async (lock: StoreLock, kept: string): Promise<void> => {
  await lock.acquire();
  lock.assertWritable();
  await restoreKeptFiles(lock.directory, kept);
};
