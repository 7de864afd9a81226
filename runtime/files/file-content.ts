/** Reads a whole file, or a pipe, up to a size limit. */
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { MEGABYTE, SMALL_FILE_BYTES_MAX } from '../../protocol/district/file-limits.ts';
import { OperatorError } from './operator-error.ts';
import { describeCause } from './system-errors.ts';

/** Returns the contents of an open file, or undefined if it is larger than `bytesMax`. */
export const readDescriptorUpTo = (fd: number, bytesMax: number): Buffer | undefined => {
  const stats = fstatSync(fd);
  if (stats.isFile()) return stats.size > bytesMax ? undefined : readFileSync(fd);
  // The system provides only the pages that are written to.
  const buffer = Buffer.allocUnsafeSlow(bytesMax + 1);
  for (let length = 0; length <= bytesMax;) {
    const count = readSync(fd, buffer, length, buffer.length - length, null);
    if (count === 0) return buffer.subarray(0, length);
    length += count;
  }
  return undefined;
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
