/** The errors of SUMO and its scenarios. */
import { formatLines } from '../../../protocol/list-text.ts';

/**
 * An error from SUMO or in a scenario. The message is meant for the user and includes the remedy.
 */
export class SumoError extends Error {
  override readonly name = 'SumoError';
}

/** A scenario file could not be read. `cause` holds the file system error. */
export class UnreadableFileError extends SumoError {
  readonly file: string;

  constructor(file: string, cause: NodeJS.ErrnoException) {
    super(`${file}: cannot be read (${cause.code})`, { cause });
    this.file = file;
  }
}

/** Formats the first distinct lines of SUMO's standard error, which may have one for every lane. */
export const formatErrorOutput = (stderr: string): string =>
  formatLines([...new Set(stderr.split(/\r?\n/).filter(Boolean))]);
