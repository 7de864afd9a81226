/** Converts errors from SUMO and its input files to `OperatorError`. */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatReadError } from '../../runtime/files/system-errors.ts';
import { SumoError, UnreadableFileError } from './io/error.ts';
import { NetworkError } from './network/sumo-network.ts';

/**
 * Runs `action` and rethrows SUMO and input file errors as `OperatorError`, which prints without a
 * stack trace.
 */
export const asOperatorError = async <T>(action: () => Promise<T>): Promise<T> => {
  try {
    return await action();
  } catch (error) {
    if (error instanceof UnreadableFileError) {
      throw new OperatorError(formatReadError(error.file, error.cause));
    }
    const isInputError = error instanceof SumoError || error instanceof NetworkError;
    throw isInputError ? new OperatorError(error.message) : error;
  }
};
