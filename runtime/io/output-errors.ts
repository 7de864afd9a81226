/**
 * Handles write errors of standard output and standard error. None of them ends the process, because
 * a node or gateway must outlive its log. Lost output is reported once, and fails the command.
 */
import { fstatSync, writeFileSync } from 'node:fs';
import { Writable } from 'node:stream';
import { formatWriteError } from '../files/system-errors.ts';
import { printError } from './live-output.ts';

let isWatching = false;
let hasFailed = false;

/** A reader such as `head` may close its pipe or socket early, and a terminal may hang up. */
const isReaderGone = ({ code }: NodeJS.ErrnoException): boolean =>
  code === 'EPIPE' || code === 'ECONNRESET' || (code === 'EIO' && process.stdout.isTTY);

const reportFailure = (error: Error): void => {
  if (hasFailed || isReaderGone(error)) return;
  hasFailed = true;
  printError(`greenwave: ${formatWriteError('standard output', error)}`);
};

/** Installs the handlers. Further calls have no effect. */
export const watchOutputErrors = (): void => {
  if (isWatching) return;
  isWatching = true;
  process.stdout.on('error', reportFailure);
  process.stderr.on('error', () => {});
  process.on('exit', () => {
    // `process.exit` directly after a write precedes the error event.
    if (process.stdout.errored) reportFailure(process.stdout.errored);
    if (hasFailed) process.exitCode ||= 1;
  });
};

/**
 * Replaces `process.stdout` if it is a file. The stream of Node.js ignores a short write, so a disk
 * that fills during the last write would truncate the result without an error. Call it before
 * anything uses the stream.
 */
export const detectShortWrites = (): void => {
  if (!fstatSync(1).isFile()) return;
  const value = new Writable({
    write: (chunk: Buffer, _encoding, callback) => {
      try {
        writeFileSync(1, chunk);
      } catch (error) {
        return callback(error as Error);
      }
      callback();
    },
  });
  Object.defineProperty(process, 'stdout', { value });
};
