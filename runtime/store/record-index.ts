/**
 * Which records a store should hold: their keys, and a checksum over all of them. LevelDB skips
 * blocks of its log that it cannot read and goes on after them. Each record that is left is then
 * valid, and only the whole shows that some are missing or old.
 */
import { hash as digest } from 'node:crypto';

/** The checksum is a sum of hashes of 48 bits, so that it follows each change at once. */
const SUM_END = 2 ** 48;

export class RecordIndex {
  readonly #hashes = new Map<string, number>();
  /** The greatest log key ever noted. Most removals lie beyond it and cost nothing. */
  #lastKey = '';
  #sum = 0;

  get sum(): number {
    return this.#sum;
  }

  /** Notes that `text` is stored under `key`, instead of what was there. */
  put(key: string, text: string): void {
    this.#remove(key);
    // A record begins with its own checksum and number, so the rest need not be hashed again.
    const hash = hashOf(`${key} ${text.slice(0, text.indexOf(' ', text.indexOf(' ') + 1))}`);
    this.#hashes.set(key, hash);
    this.#sum = (this.#sum + hash) % SUM_END;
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
    this.#sum = (this.#sum + SUM_END - hash) % SUM_END;
  }
}

const hashOf = (text: string): number => Number.parseInt(digest('sha1', text).slice(0, 12), 16);
