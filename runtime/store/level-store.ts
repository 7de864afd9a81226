/**
 * Persists a node's vote, log and snapshot on disk with classic-level.
 * Writes are numbered, checksummed and synced. Requests that arrive during a write go into the next
 * batch. A write is confirmed once LevelDB has synced it and its sequence number is stored in a
 * separate file (`last-confirmed.ts`). A write that was interrupted by a crash was never confirmed,
 * and LevelDB drops it. Any other missing or altered data means that the store is corrupt.
 * `store-opening.ts` decides what the node then runs with.
 * Two alternatives were rejected. The first is to record the sequence number while LevelDB is still
 * writing. A power cut would then look like data loss, and a district-wide outage would invalidate
 * the stores of most voters. The second is to confirm one write while the next is in progress,
 * which is slower because both wait for the same disk.
 */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import type { Batch, Store } from '../../actors/storage.ts';
import { logKey } from '../../machines/consensus/log.ts';
import { toStartupPuts } from '../../machines/description/startup-status.ts';
import { type Stored, toStored } from '../../machines/stored-state.ts';
import type { AlarmKind } from '../../protocol/alarms.ts';
import { nextIncarnation } from '../../protocol/cluster/incarnation.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import { OperatorError } from '../files/operator-error.ts';
import { describeCause, makeFolder } from '../files/system-errors.ts';
import { decodeRecord, encodeRecord, type StoredRecord } from './checksummed-record.ts';
import { LastConfirmed } from './last-confirmed.ts';
import { loadLevel } from './level-module.ts';
import { assertKnownFormat, assertKnownLog, NewerStoreError } from './newer-release.ts';
import { OpeningAttempt } from './opening-attempt.ts';
import { RecordIndex } from './record-index.ts';
import { assertReadable, holdsData, listStoreFiles } from './store-files.ts';
import { hasHeldStore, markStore } from './store-mark.ts';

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

type Level = ClassicLevel<string, string>;
/** Receives a message for the operator and, optionally, an alarm to raise. */
export type StoreReporter = (message: string, alarm?: AlarmKind) => void;

/** Thrown when another process has the store open. */
export class StoreInUseError extends OperatorError {
  override readonly name = 'StoreInUseError';
}

/** Thrown when the contents of the store differ from what was written. */
class CorruptError extends Error {
  override readonly name = 'CorruptError';
}

/** Returns true if the directory contains a store. */
export const hasStore = (directory: string): boolean => existsSync(join(directory, 'CURRENT'));

/**
 * Opens an existing store for an operator command. Throws an `OperatorError` if the store is
 * missing, corrupt or otherwise unusable.
 */
export const openExistingStore = async (
  directory: string,
  report: StoreReporter,
): Promise<Store> => {
  if (!hasStore(directory)) throw new OperatorError(`${directory} does not contain a store`);
  await loadLevel();
  try {
    return await openStore(directory, report);
  } catch (error) {
    if (error instanceof NewerStoreError) throw error;
    throw new OperatorError(`${directory} cannot be used: ${describeStoreError(error)}`);
  }
};

/** Opens or creates a store. Throws if it is corrupt (`isCorruption`) or cannot be used. */
export const openStore = async (
  directory: string,
  report: StoreReporter,
  known?: number,
): Promise<Store> => {
  const Database = await loadLevel();
  makeFolder(directory);
  assertReadable(directory);
  if (!hasStore(directory) && listStoreFiles(directory).some(holdsData))
    throw new CorruptError('the file CURRENT is missing');
  const attempt = new OpeningAttempt(directory);
  if (attempt.hasCrashedTooOften)
    throw new CorruptError('LevelDB crashed repeatedly while opening the store');
  const db: Level = new Database(directory, { valueEncoding: 'utf8' });
  let confirmed: LastConfirmed | undefined;
  try {
    await db.open();
    assertKnownFormat(directory, decodeRecord((await db.get('meta')) ?? '')?.value);
    const contents = await readStore(db);
    attempt.end();
    assertKnownLog(directory, contents.recovered.log);
    confirmed = await LastConfirmed.open(directory);
    assertComplete(contents, confirmed);
    // Stores from earlier releases lack the `CONFIRMED` file, which records the last confirmed
    // write. Create the file now. From then on, a missing file indicates data loss.
    if (!contents.hasChecksum) await confirmed.initialise(directory, contents.lastWrite);
    const id = contents.meta?.id ?? newStoreId();
    const incarnation = newIncarnation(known, contents.meta?.incarnation);
    const writer = new Writer({ db, confirmed, report }, contents);
    const loss = !contents.meta && hasHeldStore(directory) && { loss: 'damagedStore' as const };
    await writer.begin({ id, incarnation }, toStartupPuts(loss || {}));
    await markStore(directory);
    return {
      id,
      incarnation,
      recovered: { ...contents.recovered, ...loss },
      write: (batch, done, onFailed) => writer.write(batch, done, onFailed),
      reset: (puts, done) => {
        const newMeta = { id: newStoreId(), incarnation };
        const all = [{ key: 'meta', value: newMeta }, ...puts(newMeta.id)];
        writer.write({ removes: [ALL_KEYS], puts: all }, done);
      },
      close: () => writer.close(),
    };
  } catch (error) {
    attempt.end();
    await confirmed?.close();
    await db.close();
    throw error;
  }
};

/** The values that the store itself reads, by key. */
interface StoredValues {
  meta?: { id: string; incarnation: number };
  head?: number;
  base?: NonNullable<Stored['log']['base']>;
}

interface StoreContents {
  readonly meta: StoredValues['meta'];
  readonly recovered: Stored;
  readonly index: RecordIndex;
  readonly lastWrite: number;
  /** True if the store has a checksum over all records. Stores from earlier releases have none. */
  readonly hasChecksum: boolean;
}

/** The database key under which the checksum of all other records is stored. */
const CHECKSUM_KEY = 'sum';

/** Reads and verifies all records. Throws a `CorruptError` if any record is missing or altered. */
const readStore = async (db: Level): Promise<StoreContents> => {
  const values: Record<string, unknown> = {};
  const [keys, entries]: [string[], Entry[]] = [[], []];
  const index = new RecordIndex();
  let lastWrite = 0;
  let sum: StoredRecord | undefined;
  for (const [key, text] of await db.iterator().all()) {
    const record = decodeRecord(text);
    if (!record) throw new CorruptError(`the record ${key} does not match its checksum`);
    lastWrite = Math.max(lastWrite, record.write);
    if (key === CHECKSUM_KEY) {
      sum = record;
      continue;
    }
    index.put(key, text);
    if (!key.startsWith('log/')) values[key] = record.value;
    else {
      keys.push(key);
      entries.push(record.value as Entry);
    }
  }
  const { meta, base, head }: StoredValues = values;
  const first = Number((keys[0] ?? logKey(1)).slice('log/'.length));
  if ((head ?? 0) !== lastWrite)
    throw new CorruptError(`the head record does not match the last write (${lastWrite})`);
  if (keys.some((key, k) => key !== logKey(first + k)) || first > (base?.index ?? 0) + 1) {
    throw new CorruptError('log entries are missing');
  }
  // Verify the whole-store checksum only if it is up to date. Earlier Greenwave releases write to
  // the store without updating it.
  if (sum?.write === lastWrite && sum.value !== index.sum) {
    throw new CorruptError('records from earlier writes are missing');
  }
  const recovered = toStored((key) => values[key], { base: base ?? null, first, entries });
  return { meta, recovered, index, lastWrite, hasChecksum: sum !== undefined };
};

/**
 * Throws a `CorruptError` if a confirmed write is missing from the store, or if the last confirmed
 * write is unknown. The store may contain later, unconfirmed writes, because a crash can occur
 * between a write and its confirmation.
 */
const assertComplete = (
  { lastWrite, hasChecksum }: StoreContents,
  { initialValue: confirmed, isBlank }: LastConfirmed,
): void => {
  if (confirmed === undefined) {
    if (hasChecksum || !isBlank)
      throw new CorruptError('the number of the last confirmed write is missing');
  } else if (confirmed > lastWrite) {
    throw new CorruptError(
      `the last stored write is ${lastWrite}, but write ${confirmed} was confirmed`,
    );
  }
};

/** A key range that covers every key in the store. */
const ALL_KEYS = { from: '', until: '~' };

interface Disk {
  readonly db: Level;
  readonly confirmed: LastConfirmed;
  readonly report: StoreReporter;
}

interface QueuedWrite {
  readonly batch: Batch;
  readonly done: () => void;
  readonly onFailed: ((reason: string) => void) | undefined;
}

class Writer {
  readonly #disk: Disk;
  readonly #index: RecordIndex;
  #lastWrite: number;
  #queue: QueuedWrite[] = [];
  /** The message about the write that failed, if one has. */
  #failure: string | undefined;
  #isWriting = false;
  #isClosed = false;

  constructor(disk: Disk, { index, lastWrite }: StoreContents) {
    this.#disk = disk;
    this.#index = index;
    this.#lastWrite = lastWrite;
  }

  /**
   * Persists the new incarnation number before the node can send any vote or acknowledgement to its
   * peers.
   */
  begin(meta: { id: string; incarnation: number }, puts: Batch['puts']): Promise<void> {
    return this.#put([{ puts: [{ key: 'meta', value: meta }, ...puts], removes: [] }]);
  }

  write(batch: Batch, done: () => void, onFailed?: (reason: string) => void): void {
    if (this.#failure !== undefined) {
      onFailed?.(this.#failure);
      return;
    }
    this.#queue.push({ batch, done, onFailed });
    if (!this.#isWriting) void this.#drain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#queue = [];
    await this.#disk.db.close();
    await this.#disk.confirmed.close();
  }

  async #drain(): Promise<void> {
    this.#isWriting = true;
    // Yield once, so that requests from the same event loop turn go into the same batch.
    await Promise.resolve();
    while (this.#queue.length > 0 && !this.#isClosed) {
      const pending = this.#queue;
      this.#queue = [];
      try {
        await this.#put(pending.map(({ batch }) => batch));
        for (const { done } of pending) if (!this.#isClosed) done();
      } catch (error) {
        if (!this.#isClosed) this.#fail(error, [...pending, ...this.#queue]);
      }
    }
    this.#isWriting = false;
  }

  /**
   * Stops all writing after a failure, so that nothing is acknowledged without being durable and no
   * later write follows the failed one. Pending writes never complete, so the node stops voting and
   * acknowledging entries.
   */
  #fail(error: unknown, writes: readonly QueuedWrite[]): void {
    this.#isClosed = true;
    const reason =
      `the store cannot be written, so this node has stopped voting: ${describeStoreError(error)}; ` +
      'free up space or repair the disk, then restart the node';
    this.#failure = reason;
    this.#disk.report(reason, 'storeFailed');
    for (const { onFailed } of writes) onFailed?.(reason);
  }

  async #put(batches: readonly Batch[]): Promise<void> {
    const write = this.#lastWrite + 1;
    const head = { puts: [{ key: 'head', value: write }], removes: [] };
    // A chained batch is as atomic as an array of operations, and avoids the copy that
    // classic-level makes of each array element.
    const operations = this.#disk.db.batch();
    for (const { puts, removes } of [...batches, head]) {
      for (const { from, until } of removes) {
        for (const key of this.#index.removeRange(from, until)) operations.del(key);
      }
      for (const { key, value } of puts) {
        const text = encodeRecord({ write, value });
        this.#index.put(key, text);
        operations.put(key, text);
      }
    }
    await operations
      .put(CHECKSUM_KEY, encodeRecord({ write, value: this.#index.sum }))
      .write({ sync: true });
    await this.#disk.confirmed.record(write);
    this.#lastWrite = write;
  }
}

/**
 * Returns true if the error means that another process has the store open. LevelDB allows only one.
 */
export const isLocked = (error: unknown): boolean => {
  const { code, cause } = error as NodeJS.ErrnoException;
  return code === 'LEVEL_LOCKED' || (cause !== undefined && isLocked(cause));
};

export const isCorruption = (error: unknown): boolean => {
  if (error instanceof CorruptError) return true;
  const { code, cause, message } = error as { code?: string; cause?: unknown; message: string };
  // LevelDB's files refer to each other by name and offset, so a corrupt reference surfaces as an
  // I/O error.
  const isBrokenReference =
    code === 'LEVEL_IO_ERROR' && /No such file|Invalid argument/.test(message);
  return (
    code === 'LEVEL_CORRUPTION' || isBrokenReference || (cause !== undefined && isCorruption(cause))
  );
};

/** Describes the cause of a store failure for the operator. */
export const describeStoreError = (error: unknown): string => {
  const { code, cause, message, syscall } = error as NodeJS.ErrnoException;
  if (code === 'LEVEL_LOCKED') return 'another process is using it';
  if (code === 'ENOSPC' || message.includes('No space left')) return 'the disk is full';
  if (cause !== undefined) return describeStoreError(cause);
  return syscall === undefined ? message : describeCause(error);
};
