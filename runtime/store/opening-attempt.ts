/**
 * Counts the attempts to open a store that crashed the process. LevelDB aborts the process when it
 * reads certain corrupt tables, which would otherwise cause a crash loop.
 *
 * Each attempt appends one byte to a marker file, and removes the file once the store has been
 * read. A power cut can also leave the file behind, so a single interrupted attempt does not mark
 * the store as corrupt.
 *
 * Rejected alternatives: validating the tables before LevelDB reads them, which requires a second
 * parser for its format; and opening the store in a child process first, which adds a process to
 * every start.
 */
import { appendFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

const FILE = 'OPENING';
/** Number of crashes after which the store is treated as corrupt. */
const CRASHES_MAX = 2;

export class OpeningAttempt {
  readonly #path: string;
  /** True if earlier attempts to open the store crashed the process too often. */
  readonly hasCrashedTooOften: boolean;

  constructor(directory: string) {
    this.#path = join(directory, FILE);
    this.hasCrashedTooOften =
      (statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0) >= CRASHES_MAX;
    // Ignore write errors here, because LevelDB reports an unwritable disk with a proper message.
    ignoreErrors(() => appendFileSync(this.#path, '.'));
  }

  end(): void {
    ignoreErrors(() => rmSync(this.#path, { force: true }));
  }
}

const ignoreErrors = (change: () => void): void => {
  try {
    change();
  } catch {
    // The marker file affects only the crash count, so a failure to update it is harmless.
  }
};
