/**
 * Persists a site's alarms and buffered messages in a file, so that the supervisor still receives
 * them after the gateway or its host restarts.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replacePrivateFilesSync } from '../../../platform/durable-file.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { describeCause, formatWriteError } from '../../../runtime/files/system-errors.ts';
import { type PersistedSiteState, persistedSiteStateSchema } from '../session/persisted-state.ts';
import type { Site } from '../session/site.ts';

/** Minimum interval between two writes of the state file. */
const SAVE_INTERVAL_MS = 5_000;

const check = schemaCheck(persistedSiteStateSchema);

export class SiteStateFile {
  readonly #file: string;
  readonly #onError: (message: string) => void;
  #savedChanges = 0;
  #savedMs = 0;
  #lastError = '';

  /** `onError` is called with a message if the file cannot be read or written. */
  constructor(folder: string, site: string, onError: (message: string) => void) {
    this.#file = join(folder, `${encodeURIComponent(site)}.json`);
    this.#onError = onError;
  }

  read(): PersistedSiteState | undefined {
    try {
      const value: unknown = JSON.parse(readFileSync(this.#file, 'utf8'));
      if (check.isValid(value)) return value;
      this.#onError(`${this.#file} is corrupt; the stored alarms and buffered messages are lost`);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENOENT') return undefined;
      this.#onError(
        `${this.#file} cannot be read, so its alarms and buffered messages are lost: ${describeCause(error)}`,
      );
    }
    return undefined;
  }

  /** Writes the site's state if it has changed. Writes are throttled unless `isFinal` is set. */
  save(site: Pick<Site, 'changes' | 'toPersistedState'>, nowMs: number, isFinal = false): void {
    if (
      site.changes === this.#savedChanges ||
      (!isFinal && nowMs < this.#savedMs + SAVE_INTERVAL_MS)
    )
      return;
    this.#savedMs = nowMs;
    const { changes } = site;
    try {
      replacePrivateFilesSync([
        { file: this.#file, text: JSON.stringify(site.toPersistedState()) },
      ]);
      this.#savedChanges = changes;
      this.#lastError = '';
    } catch (error) {
      const errorMessage = formatWriteError(this.#file, error);
      if (errorMessage !== this.#lastError) this.#onError(errorMessage);
      this.#lastError = errorMessage;
    }
  }
}
