/** Converts errors from reading an event log or a detector file into user-facing errors. */
import { unreadableFileError } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { TextFileError } from '../../../runtime/files/text-file-error.ts';
import { LogError } from '../log-error.ts';

/** Runs `read`, and rethrows parser and file system errors as `OperatorError`. */
export const withReadErrors = async <T>(file: string, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    if (error instanceof LogError) throw new OperatorError(error.message);
    if (error instanceof TextFileError) throw new OperatorError(`${file}: ${error.message}`);
    throw error instanceof Error && 'code' in error ? unreadableFileError(file, error) : error;
  }
};
