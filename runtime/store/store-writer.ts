/**
 * Writes a node's vote, log and snapshot to an open LevelDB database.
 *
 * Writes are numbered, checksummed and synced. Requests that arrive during a write go into the next
 * batch. A write is confirmed once LevelDB has synced it and its sequence number is stored in a
 * separate file (`last-confirmed.ts`). A write that was interrupted by a crash was never confirmed,
 * and LevelDB drops it. Any other missing or altered data means that the store is corrupt.
 *
 * Two alternatives were rejected. The first is to record the sequence number while LevelDB is still
 * writing. A power cut would then look like data loss, and a district-wide outage would invalidate
 * the stores of most voters. The second is to confirm one write while the next is in progress,
 * which is slower because both wait for the same disk.
 */
import type { ClassicLevel } from 'classic-level';
import type { Batch } from '../../actors/io/storage.ts';
import { encodeRecord } from './checksummed-record.ts';
import type { LastConfirmed } from './last-confirmed.ts';
import type { RecordIndex } from './record-index.ts';
import { CHECKSUM_KEY, type StoreContents } from './store-contents.ts';
import { describeStoreError } from './store-errors.ts';

type Level = ClassicLevel<string, string>;

/** A key range that covers every key in the store. */
export const ALL_KEYS = { from: '', until: '~' };

interface Disk {
  readonly db: Level;
  readonly confirmed: LastConfirmed;
  /** Called once, when a write has failed. */
  readonly onFailure: (reason: string) => void;
}

interface QueuedWrite {
  readonly batch: Batch;
  readonly done: () => void;
  readonly onFailed: ((reason: string) => void) | undefined;
}

export class Writer {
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
    await closeFiles(this.#disk);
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
      'free up space or repair the disk';
    this.#failure = reason;
    this.#disk.onFailure(reason);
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

/** A failure to close loses nothing, because every confirmed write has been synced. */
export const closeFiles = async (files: Pick<Disk, 'db'> & Partial<Disk>): Promise<void> => {
  await files.db.close().catch(() => {});
  await files.confirmed?.close().catch(() => {});
};
