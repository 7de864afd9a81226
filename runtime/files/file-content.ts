/** Reads a file whose path is given in an option. */
import { readFileSync } from 'node:fs';
import { OperatorError } from './operator-error.ts';
import { describeCause } from './system-errors.ts';

/** Returns the contents of a file. Throws an `OperatorError` with the path if it cannot be read. */
export const readInputFile = (file: string): Buffer => {
  try {
    return readFileSync(file === '/dev/stdin' && process.platform === 'win32' ? 0 : file);
  } catch (error) {
    throw new OperatorError(`${file} cannot be read: ${describeCause(error)}`);
  }
};
