/**
 * Keeps a node's store on disk with classic-level: vote, log and snapshot survive the process.
 *
 * Writes are numbered, checksummed and synchronous. Requests that arrive during a write go into the
 * next batch. A write is confirmed when LevelDB has it on disk and its number is in the file of
 * `last-confirmed.ts`. A write that a crash interrupted was not confirmed to anybody, and LevelDB
 * drops it. Anything else that is missing or differs from what was written makes the store corrupt:
 * it is put aside, never repaired by guessing, and the node starts again with a new store id, as
 * another voter.
 *
 * Rejected: putting the number into the file while LevelDB still writes, because then a power cut
 * would look like a loss, and a district that loses its power would lose most of its voters; and
 * confirming one write during the next, which is slower, because the two wait for the same disk.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { type Batch, nothingStored, type Store, volatileStore } from '../../actors/storage.ts';
import { logKey } from '../../machines/consensus/log.ts';
import type { Stored } from '../../machines/stored-state.ts';
import type { AlarmKind } from '../../protocol/alarms.ts';
import { nextIncarnation } from '../../protocol/cluster/incarnation.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import { OperatorError } from '../files/operator-error.ts';
import { causeOf, makeFolder } from '../files/system-errors.ts';
import { readRecord, recordText, type StoredRecord } from './checksummed-record.ts';
import { LastConfirmed } from './last-confirmed.ts';
import { OpeningAttempt } from './opening-attempt.ts';
import { RecordIndex } from './record-index.ts';

/** Creates a new store id. */
export const newStoreId = (): string => randomBytes(4).toString('hex');

/**
 * The next incarnation on a store, or without one: later than the one that is `stored` and the one
 * that is `known` to others.
 */
export const newIncarnation = (known?: number, stored?: number): number =>
  nextIncarnation({ stored, known, wallMs: Date.now(), draw: Math.random() });

type Level = ClassicLevel<string, string>;
/** Receives what an operator should know, and the alarm that stands from then on, if there is one. */
type Tell = (message: string, alarm?: AlarmKind) => void;

/** Another process uses the store. */
export class StoreInUseError extends OperatorError {
  override readonly name = 'StoreInUseError';
}

/** The contents of the store are not what was written. */
class CorruptError extends Error {
  override readonly name = 'CorruptError';
}

/**
 * Opens the store in `directory`, and creates it when there is none. A corrupt store is put aside,
 * and without a usable directory the node works in memory. Both are reported, and the node runs all
 * the same, because its lamps must. Throws `StoreInUseError` when another process uses the store. The
 * new incarnation is later than one that is `known` to others.
 */
export const openLevelStore = async (directory: string, trouble: Tell, known?: number) => {
  try {
    return await open(directory, trouble, known);
  } catch (error) {
    const reason = reasonOf(error);
    if (isLocked(error)) throw new StoreInUseError(`${directory} cannot be used: ${reason}`);
    if (error instanceof CorruptError || isCorruption(error)) {
      const aside = `${directory}.corrupt-${Date.now()}`;
      renameSync(directory, aside);
      trouble(
        `the store ${directory} is corrupt (${reason}) and was put aside as ${aside}; ` +
          'this node begins anew, as another voter',
      );
      return open(directory, trouble, known);
    }
    trouble(
      `${directory} cannot be used as a store: ${reason}; this node runs its lamps, but keeps ` +
        'nothing and will be another voter after its next start',
    );
    return volatileStore({ id: newStoreId(), incarnation: newIncarnation(known) });
  }
};

/** Whether there is a store in this folder. */
export const hasStore = (directory: string): boolean => existsSync(join(directory, 'CURRENT'));

/**
 * Opens an existing store for an operator. Throws `OperatorError` when there is none that can be
 * trusted.
 */
export const openStoreThatIs = async (directory: string, trouble: Tell): Promise<Store> => {
  if (!hasStore(directory)) throw new OperatorError(`${directory} is no store`);
  try {
    return await open(directory, trouble);
  } catch (error) {
    throw new OperatorError(`${directory} cannot be used: ${reasonOf(error)}`);
  }
};

const open = async (directory: string, trouble: Tell, known?: number): Promise<Store> => {
  makeFolder(directory);
  const attempt = new OpeningAttempt(directory);
  if (attempt.isHopeless) throw new CorruptError('LevelDB crashed whenever it opened the store');
  const db: Level = new ClassicLevel(directory, { valueEncoding: 'utf8' });
  let confirmed: LastConfirmed | undefined;
  try {
    await db.open();
    const found = await recover(db);
    attempt.end();
    confirmed = await LastConfirmed.open(directory);
    assertComplete(found, confirmed);
    // A store of an earlier release has no such file. From now on a missing one is a loss.
    if (!found.isSummed) await confirmed.begin(directory, found.lastWrite);
    const id = found.meta?.id ?? newStoreId();
    const incarnation = newIncarnation(known, found.meta?.incarnation);
    const writer = new Writer({ db, confirmed, trouble }, found);
    await writer.begin({ id, incarnation });
    return {
      id,
      incarnation,
      recovered: found.recovered,
      write: (batch, done) => writer.write(batch, done),
      reset: (puts, done) => {
        const anew = { id: newStoreId(), incarnation };
        const all = [{ key: 'meta', value: anew }, ...puts(anew.id)];
        writer.write({ removes: [EVERYTHING], puts: all }, done);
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

/** What this program stores under each key. */
interface Kept {
  meta?: { id: string; incarnation: number };
  group?: NonNullable<Stored['group']>;
  genesis?: NonNullable<Stored['ballot']>;
  settled?: NonNullable<Stored['settled']>;
  contract?: NonNullable<Stored['contract']>;
  vote?: Stored['vote'];
  base?: NonNullable<Stored['log']['base']>;
}

interface Found {
  readonly meta: Kept['meta'];
  readonly recovered: Stored;
  readonly index: RecordIndex;
  readonly lastWrite: number;
  /** The store has a checksum over all records. Those of earlier releases have none. */
  readonly isSummed: boolean;
}

/** The key of the checksum over all other records. */
const SUM = 'sum';

/** Reads everything. Throws `CorruptError` unless all of it is as it was written. */
const recover = async (db: Level): Promise<Found> => {
  const kept: Record<string, unknown> = {};
  const [keys, entries]: [string[], Entry[]] = [[], []];
  const index = new RecordIndex();
  let lastWrite = 0;
  let sum: StoredRecord | undefined;
  for (const [key, text] of await db.iterator().all()) {
    const record = readRecord(text);
    if (!record) throw new CorruptError(`the record ${key} does not match its checksum`);
    lastWrite = Math.max(lastWrite, record.write);
    if (key === SUM) {
      sum = record;
      continue;
    }
    index.put(key, text);
    if (!key.startsWith('log/')) kept[key] = record.value;
    else {
      keys.push(key);
      entries.push(record.value as Entry);
    }
  }
  const { meta, group, genesis, settled, contract, vote, base, head } = kept as Kept & {
    head?: number;
  };
  const first = Number((keys[0] ?? logKey(1)).slice('log/'.length));
  if ((head ?? 0) !== lastWrite) throw new CorruptError(`write ${lastWrite} is not the last`);
  if (keys.some((key, k) => key !== logKey(first + k)) || first > (base?.index ?? 0) + 1) {
    throw new CorruptError('entries of the log are missing');
  }
  // An earlier release that has used the store since did not renew the checksum.
  if (sum?.write === lastWrite && sum.value !== index.sum) {
    throw new CorruptError('records of earlier writes are missing');
  }
  const log = { base: base ?? null, first, entries };
  const recovered = {
    group: group ?? null,
    ballot: genesis ?? null,
    settled: settled ?? null,
    contract: contract ?? null,
    vote: vote ?? nothingStored.vote,
    log,
  };
  return { meta, recovered, index, lastWrite, isSummed: sum !== undefined };
};

/**
 * Throws `CorruptError` when the store lacks a confirmed write, or when that cannot be told.
 * Further writes may follow the last confirmed one, if a crash came between.
 */
const assertComplete = (
  { lastWrite, isSummed }: Found,
  { found: confirmed }: LastConfirmed,
): void => {
  if (confirmed === undefined) {
    if (isSummed) throw new CorruptError('the number of its last confirmed write is lost');
  } else if (confirmed > lastWrite) {
    throw new CorruptError(`it ends with write ${lastWrite}, but ${confirmed} were confirmed`);
  }
};

/** The range of all keys that this program writes. */
const EVERYTHING = { from: '', until: '~' };

interface Disk {
  readonly db: Level;
  readonly confirmed: LastConfirmed;
  readonly trouble: Tell;
}

class Writer {
  readonly #disk: Disk;
  readonly #index: RecordIndex;
  #lastWrite: number;
  #waiting: { batch: Batch; done: () => void }[] = [];
  #isWriting = false;
  #isClosed = false;

  constructor(disk: Disk, { index, lastWrite }: Found) {
    this.#disk = disk;
    this.#index = index;
    this.#lastWrite = lastWrite;
  }

  /** Stores this incarnation before it promises anything. */
  begin(meta: { id: string; incarnation: number }): Promise<void> {
    return this.#put([{ puts: [{ key: 'meta', value: meta }], removes: [] }]);
  }

  write(batch: Batch, done: () => void): void {
    this.#waiting.push({ batch, done });
    if (!this.#isWriting) void this.#drain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#waiting = [];
    await this.#disk.db.close();
    await this.#disk.confirmed.close();
  }

  async #drain(): Promise<void> {
    this.#isWriting = true;
    // Requests of the same turn of the event loop go into the same batch.
    await Promise.resolve();
    while (this.#waiting.length > 0 && !this.#isClosed) {
      const together = this.#waiting;
      this.#waiting = [];
      try {
        await this.#put(together.map(({ batch }) => batch));
        for (const { done } of together) if (!this.#isClosed) done();
      } catch (error) {
        if (!this.#isClosed) this.#giveUp(error);
      }
    }
    this.#isWriting = false;
  }

  /**
   * Nothing is acknowledged that is not on disk, and nothing is written after a gap. Pending writes
   * never complete, so the node votes and acknowledges no more.
   */
  #giveUp(error: unknown): void {
    this.#isClosed = true;
    this.#disk.trouble(
      `the store cannot be written, so this node votes no more: ${reasonOf(error)}; ` +
        'make room or mend the disk, then start the node again',
      'storeFailed',
    );
  }

  async #put(batches: readonly Batch[]): Promise<void> {
    const write = this.#lastWrite + 1;
    const head = { puts: [{ key: 'head', value: write }], removes: [] };
    // As atomic as a list of operations, of which classic-level would copy each.
    const operations = this.#disk.db.batch();
    for (const { puts, removes } of [...batches, head]) {
      for (const { from, until } of removes) {
        for (const key of this.#index.removeRange(from, until)) operations.del(key);
      }
      for (const { key, value } of puts) {
        const text = recordText({ write, value });
        this.#index.put(key, text);
        operations.put(key, text);
      }
    }
    await operations.put(SUM, recordText({ write, value: this.#index.sum })).write({ sync: true });
    await this.#disk.confirmed.note(write);
    this.#lastWrite = write;
  }
}

/** Whether another process has the store open. LevelDB allows only one at a time. */
const isLocked = (error: unknown): boolean => {
  const { code, cause } = error as NodeJS.ErrnoException;
  return code === 'LEVEL_LOCKED' || (cause !== undefined && isLocked(cause));
};

const isCorruption = (error: unknown): boolean => {
  const { code, cause, message } = error as { code?: string; cause?: unknown; message: string };
  // Files of the store name each other and places in each other. A damaged reference leads nowhere.
  const isLost = code === 'LEVEL_IO_ERROR' && /No such file|Invalid argument/.test(message);
  return code === 'LEVEL_CORRUPTION' || isLost || (cause !== undefined && isCorruption(cause));
};

/** The reason of a failure, as text for an operator. */
const reasonOf = (error: unknown): string => {
  const { code, cause, message, syscall } = error as NodeJS.ErrnoException;
  if (code === 'LEVEL_LOCKED') return 'another process is using it';
  if (code === 'ENOSPC' || message.includes('No space left')) return 'the disk is full';
  if (cause !== undefined) return reasonOf(cause);
  return syscall === undefined ? message : causeOf(error);
};
