/** Reads a file that an option names. */
import { readFileSync } from 'node:fs';
import { OperatorError } from './operator-error.ts';
import { causeOf } from './system-errors.ts';

/** The content of the file. Throws an `OperatorError` that names it. */
export const contentOf = (file: string): Buffer => {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new OperatorError(`${file} cannot be read: ${causeOf(error)}`);
  }
};
