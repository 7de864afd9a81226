/**
 * Keeps the memory of a site in a file, so that a control room is told what it missed also after the
 * gateway or its host was started again.
 */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { causeOf, writeFailure } from '../../../runtime/files/system-errors.ts';
import type { Site } from '../session/site.ts';
import { type SiteMemory, siteMemorySchema } from '../session/site-memory.ts';

/** How often a changed memory is written, at most. In milliseconds. */
const SAVE_MS = 5_000;

const check = schemaCheck(siteMemorySchema);

export class MemoryFile {
  readonly #file: string;
  readonly #complain: (message: string) => void;
  #savedChanges = 0;
  #savedMs = 0;
  #trouble = '';

  /** `complain` hears why something cannot be kept. */
  constructor(folder: string, site: string, complain: (message: string) => void) {
    this.#file = join(folder, `${encodeURIComponent(site)}.json`);
    this.#complain = complain;
  }

  read(): SiteMemory | undefined {
    try {
      const value: unknown = JSON.parse(readFileSync(this.#file, 'utf8'));
      if (check.isValid(value)) return value;
      this.#complain(`${this.#file} is damaged: what it kept is lost`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT') return undefined;
      this.#complain(`${this.#file} cannot be read, what it kept is lost: ${causeOf(error)}`);
    }
    return undefined;
  }

  /** Writes what is new, if the last time was long enough ago or the site ends. */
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

  /** A power cut leaves the old file or the new one. */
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
