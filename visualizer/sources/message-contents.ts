/**
 * Caches the contents of a simulation's most recent messages. The contents stay in the worker until
 * they are requested, because posting them with every journal line would cost more than the
 * simulation itself.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';

/**
 * Maximum number of cached messages, enough for a few minutes of simulation of a generated
 * district.
 */
const MESSAGES_MAX = 20_000;

export class MessageContentsCache {
  readonly #cache = new Map<string, object>();

  /** Caches the message contents of a journal line, and returns the line without them. */
  extract(line: JournalLine): JournalLine {
    if (line.kind !== 'said' || line.contents === undefined) return line;
    const { contents, ...rest } = line;
    this.#cache.set(`${line.node} ${line.id}`, contents);
    if (this.#cache.size > MESSAGES_MAX) {
      const [oldest] = this.#cache.keys();
      if (oldest !== undefined) this.#cache.delete(oldest);
    }
    return rest;
  }

  /** Returns all cached contents, keyed by sender and message id. */
  entries(): (readonly [string, object])[] {
    return [...this.#cache];
  }

  get(key: string): object | undefined {
    return this.#cache.get(key);
  }
}
