/** Reads a whole file, or a pipe, up to a size limit. */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { MEGABYTE, SMALL_FILE_BYTES_MAX } from '../../protocol/file-limits.ts';
import { OperatorError } from './operator-error.ts';
import { CHUNK_BYTES, isPipe, PipeCopy } from './pipe-copy.ts';
import { describeCause, formatReadError } from './system-errors.ts';

/** Returns the contents of an open file, or undefined if it is larger than `bytesMax`. */
export const readDescriptorUpTo = (fd: number, bytesMax: number): Buffer | undefined => {
  const stats = fstatSync(fd);
  if (!isPipe(stats)) return stats.size > bytesMax ? undefined : readFileSync(fd);
  const copy = new PipeCopy();
  const chunk = new Uint8Array(CHUNK_BYTES);
  try {
    for (let count = readSync(fd, chunk); count > 0; count = readSync(fd, chunk)) {
      if (copy.byteLength + count > bytesMax) return undefined;
      copy.append(chunk.subarray(0, count));
    }
    return Buffer.from(copy.slice(0).buffer);
  } finally {
    copy.close();
  }
};

/** Like `readDescriptorUpTo`, for a path. Throws file system errors. */
export const readFileUpTo = (file: string, bytesMax: number): Buffer | undefined => {
  if (file === '/dev/stdin' && process.platform === 'win32') return readDescriptorUpTo(0, bytesMax);
  const fd = openSync(file, 'r');
  try {
    return readDescriptorUpTo(fd, bytesMax);
  } finally {
    closeSync(fd);
  }
};

/** Reads a small file that an option names, such as a certificate. Throws an `OperatorError`. */
export const readInputFile = (file: string): Buffer => {
  let content: Buffer | undefined;
  try {
    content = readFileUpTo(file, SMALL_FILE_BYTES_MAX);
  } catch (error) {
    throw new OperatorError(`${file} cannot be read: ${describeCause(error)}`);
  }
  if (content) return content;
  throw new OperatorError(
    `${file} exceeds the limit of ${SMALL_FILE_BYTES_MAX / MEGABYTE} MB; check that this is the right file`,
  );
};

/** Converts a file system error from reading `file` into an `OperatorError`. */
export const unreadableFileError = (file: string, error: unknown): OperatorError =>
  new OperatorError(formatReadError(file, error));
