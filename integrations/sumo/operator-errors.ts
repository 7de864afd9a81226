/** Turns errors of SUMO and of its files into messages for operators. */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { readFailure } from '../../runtime/files/system-errors.ts';
import { SumoError, UnreadableFileError } from './error.ts';
import { NetworkError } from './sumo-network.ts';

/** Reports errors of SUMO and of input files without a stack trace. */
export const asOperatorError = async <T>(act: () => Promise<T>): Promise<T> => {
  try {
    return await act();
  } catch (error) {
    if (error instanceof UnreadableFileError) {
      throw new OperatorError(readFailure(error.file, error.cause));
    }
    const isTheirs = error instanceof SumoError || error instanceof NetworkError;
    throw isTheirs ? new OperatorError(error.message) : error;
  }
};
