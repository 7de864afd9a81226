/**
 * Caches the MACs of recent valid messages. Networks and attackers duplicate datagrams, and a cache
 * lookup is ten times cheaper than verifying the MAC again.
 */
import {
  MAC_FIELD_CHARS,
  MAC_SUFFIX,
  TAG_CHARS,
} from '../../protocol/cluster/message-authentication.ts';

/**
 * Capacity of the MAC cache, sufficient for all datagrams that a district sends in several minutes.
 */
const MACS_MAX = 8_192;
const TAG_OFFSET_FROM_END = TAG_CHARS + MAC_SUFFIX.length;

export class SeenMacs {
  readonly #macs = new Set<string>();
  /** The cached MACs in a ring buffer, in insertion order. */
  readonly #order: string[] = [];
  #next = 0;

  /**
   * Returns true if a message with the same MAC was already verified. The new message is then
   * either a duplicate or a modified copy that would fail verification, so it can be dropped.
   */
  has(bytes: Uint8Array): boolean {
    return bytes.length > MAC_FIELD_CHARS && this.#macs.has(tagOf(bytes));
  }

  add(bytes: Uint8Array): void {
    const tag = tagOf(bytes);
    const oldest = this.#order[this.#next];
    if (oldest !== undefined) this.#macs.delete(oldest);
    this.#order[this.#next] = tag;
    this.#macs.add(tag);
    this.#next = (this.#next + 1) % MACS_MAX;
  }
}

/** Extracts the MAC from the end of a message. */
const tagOf = (bytes: Uint8Array): string => {
  const from = bytes.length - TAG_OFFSET_FROM_END;
  return String.fromCharCode(...bytes.subarray(from, from + TAG_CHARS));
};
