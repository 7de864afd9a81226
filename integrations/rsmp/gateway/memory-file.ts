/**
 * Persists a site's alarms and buffered messages in a file, so that the supervisor still receives
 * them after the gateway or its host restarts.
 */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { causeOf, writeFailure } from '../../../runtime/files/system-errors.ts';
import type { Site } from '../session/site.ts';
import { type SiteMemory, siteMemorySchema } from '../session/site-memory.ts';

/** Minimum interval between two writes of the state file. */
const SAVE_MS = 5_000;

const check = schemaCheck(siteMemorySchema);

export class MemoryFile {
  readonly #file: string;
  readonly #complain: (message: string) => void;
  #savedChanges = 0;
  #savedMs = 0;
  #trouble = '';

  /** `onError` is called with a message if the file cannot be read or written. */
  constructor(folder: string, site: string, complain: (message: string) => void) {
    this.#file = join(folder, `${encodeURIComponent(site)}.json`);
    this.#complain = complain;
  }

  read(): SiteMemory | undefined {
    try {
      const value: unknown = JSON.parse(readFileSync(this.#file, 'utf8'));
      if (check.isValid(value)) return value;
      this.#complain(`${this.#file} is corrupt; the stored alarms and buffered messages are lost`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT') return undefined;
      this.#complain(
        `${this.#file} cannot be read, so its alarms and buffered messages are lost: ${causeOf(error)}`,
      );
    }
    return undefined;
  }

  /** Writes the site's state if it has changed. Writes are throttled unless `isFinal` is set. */
  save(site: Site, nowMs: number, isEnd = false): void {
    if (site.changes === this.#savedChanges || (!isEnd && nowMs < this.#savedMs + SAVE_MS)) return;
    this.#savedMs = nowMs;
    const { changes } = site;
    try {
      this.#write(JSON.stringify(site.memory()));
      this.#savedChanges = changes;
      this.#trouble = '';
    } catch (error) {
      const trouble = writeFailure(this.#file, error);
      if (trouble !== this.#trouble) this.#complain(trouble);
      this.#trouble = trouble;
    }
  }

  /**
   * Replaces the file atomically, so that a power failure leaves either the old or the new
   * contents.
   */
  #write(text: string): void {
    const draft = `${this.#file}.new`;
    const fd = openSync(draft, 'w', 0o600);
    try {
      writeFileSync(fd, text);
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    renameSync(draft, this.#file);
  }
}
