/**
 * Tracks the keys that a store should contain, and a checksum over all its records. LevelDB skips
 * unreadable blocks in its log and continues after them. Every remaining record is then valid on
 * its own, so only a checksum over the whole store reveals missing or stale records.
 */
import { hash as digest } from 'node:crypto';

/**
 * The modulus of the store checksum. The checksum is a sum of 48-bit hashes, so it can be updated
 * incrementally.
 */
const SUM_MODULUS = 2 ** 48;

export class RecordIndex {
  readonly #hashes = new Map<string, number>();
  /**
   * The highest key of any Raft log entry added so far. Most range deletions start above this key,
   * so they can return without scanning the index.
   */
  #lastKey = '';
  #sum = 0;

  get sum(): number {
    return this.#sum;
  }

  /** Records that `text` is stored under `key`, replacing any previous record. */
  put(key: string, text: string): void {
    this.#remove(key);
    // Hash only the record's checksum and write sequence number, because the checksum already
    // covers the record's contents.
    const hash = hash48(`${key} ${text.slice(0, text.indexOf(' ', text.indexOf(' ') + 1))}`);
    this.#hashes.set(key, hash);
    this.#sum = (this.#sum + hash) % SUM_MODULUS;
    if (key.startsWith('log/') && key > this.#lastKey) this.#lastKey = key;
  }

  /** Removes the keys from `from` up to but not including `until`, and returns them. */
  removeRange(from: string, until: string): string[] {
    if (from > this.#lastKey) return [];
    const keys = [...this.#hashes.keys()].filter((key) => key >= from && key < until);
    for (const key of keys) this.#remove(key);
    return keys;
  }

  #remove(key: string): void {
    const hash = this.#hashes.get(key);
    if (hash === undefined) return;
    this.#hashes.delete(key);
    this.#sum = (this.#sum + SUM_MODULUS - hash) % SUM_MODULUS;
  }
}

const hash48 = (text: string): number => Number.parseInt(digest('sha1', text).slice(0, 12), 16);
