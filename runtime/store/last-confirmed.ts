/**
 * Persists the sequence number of a store's last confirmed write in a separate file. LevelDB
 * silently drops an unreadable tail of its log, because a crash may have interrupted that write.
 * Only this number shows whether the dropped write had been confirmed, in which case peers rely on
 * the lost data. If this file is damaged too, the loss of that write goes unnoticed.
 *
 * The file has two slots that are written alternately, so an interrupted write leaves the other
 * slot intact. Each slot occupies its own block and never grows, so an update costs one block write
 * and no file system metadata change. LevelDB ignores files whose names it does not recognise.
 */
import { constants, fstatSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { syncDirectory, syncFile } from '../../platform/durable-file.ts';
import { decodeRecord, encodeRecord } from './checksummed-record.ts';

export const CONFIRMED_FILE = 'CONFIRMED';
/**
 * The size of each of the two slots in which the file stores a sequence number. It equals the
 * largest block size that disks write as a unit.
 */
const SLOT_BYTES = 4096;
const SLOTS = [0, 1];

/**
 * On macOS, `O_DSYNC` and the `fsync` of LevelDB 1.20 leave data in the disk's cache. A sync by
 * Node.js uses `F_FULLFSYNC`, which also persists all that was synced to that disk before (fcntl(2)).
 */
const IS_MACOS = process.platform === 'darwin';

const { O_CREAT, O_WRONLY } = constants;
/** With this flag, a write is durable when it returns. Where it is 0, the file is synced instead. */
const O_DSYNC = IS_MACOS ? 0 : (constants.O_DSYNC ?? 0);

/** What the file holds. */
export interface Confirmed {
  /** The sequence number of the last confirmed write, unless the file has no valid one. */
  readonly write: number | undefined;
  /** True if the file is empty or missing. */
  readonly isBlank: boolean;
  /** The slot with the older number. */
  readonly nextSlot: number;
}

export const parseConfirmed = (bytes: Buffer): Confirmed => {
  const [first = -1, second = -1] = SLOTS.map((slot) => {
    const text = bytes.toString('latin1', slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES);
    return decodeRecord(text.trimEnd())?.write;
  });
  const last = Math.max(first, second);
  return {
    write: last < 0 ? undefined : last,
    isBlank: bytes.length === 0,
    nextSlot: first > second ? 1 : 0,
  };
};

export class LastConfirmed {
  readonly #file: FileHandle;
  readonly #path: string;
  #inode: bigint | undefined;
  #slot: number;

  private constructor(file: FileHandle, path: string, slot: number) {
    this.#file = file;
    this.#path = path;
    this.#slot = slot;
  }

  /** Opens the file in a store's directory, and creates it if it does not exist. */
  static async open(directory: string, { nextSlot }: Confirmed): Promise<LastConfirmed> {
    const path = resolve(directory, CONFIRMED_FILE);
    return new LastConfirmed(await open(path, O_WRONLY | O_DSYNC | O_CREAT, 0o600), path, nextSlot);
  }

  /**
   * Preallocates the two slots in which the file stores sequence numbers, then syncs the file and
   * its directory. This happens before the first number is recorded.
   */
  async initialise(directory: string, write: number): Promise<void> {
    for (const _ of SLOTS) await this.record(write);
    await syncFile(this.#file);
    await syncDirectory(directory);
  }

  /**
   * Records the sequence number of a confirmed write, and resolves when that number is durable.
   * Calls must not overlap.
   */
  async record(write: number): Promise<void> {
    const slot = this.#slot;
    const text = encodeRecord({ write, value: null }).padEnd(SLOT_BYTES);
    // LevelDB's write must be durable before its number is, or a power cut would look like data loss.
    if (IS_MACOS) await syncFile(this.#file);
    // A removal during the write is like one just after it, so the check need not follow the write.
    this.#assertInPlace();
    await this.#file.write(text, slot * SLOT_BYTES);
    if (O_DSYNC === 0) await syncFile(this.#file);
    this.#slot = 1 - slot;
  }

  /**
   * Writes to a deleted or unmounted store succeed, but the next start would not find them. The kernel
   * keeps the path of an open file cached, so the synchronous calls do not wait for a local disk.
   */
  #assertInPlace(): void {
    this.#inode ??= fstatSync(this.#file.fd, { bigint: true }).ino;
    const found = statSync(this.#path, { bigint: true, throwIfNoEntry: false });
    if (found?.ino !== this.#inode)
      throw new Error('its files were deleted, replaced or unmounted');
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}
