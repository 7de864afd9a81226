/** Tells the errors that prove something about a store from those that prove nothing. */
import { OperatorError } from '../files/operator-error.ts';
import { describeCause } from '../files/system-errors.ts';

/** Thrown when another process has the store open. */
export class StoreInUseError extends OperatorError {
  override readonly name = 'StoreInUseError';

  constructor(directory: string) {
    super(`${directory} cannot be used: another process is using it`);
  }
}

/** Thrown when bytes that were read without an error differ from what was written. */
export class CorruptError extends Error {
  override readonly name = 'CorruptError';
}

interface LevelError {
  readonly code?: string;
  readonly cause?: unknown;
  readonly message: string;
}

const rootCauseOf = (error: unknown): LevelError => {
  const { cause } = error as LevelError;
  return cause === undefined ? (error as LevelError) : rootCauseOf(cause);
};

/** True if LevelDB found its lock held. It uses the same code for a lock that fails with `EIO`. */
export const isLocked = (error: unknown): boolean => {
  const { code, message } = rootCauseOf(error);
  const isHeld = /temporarily unavailable|Permission denied|already held|LockFile/.test(message);
  return code === 'LEVEL_LOCKED' && isHeld;
};

/** True if LevelDB has rejected the content of a file, or misses a file. */
export const isCorruption = (error: unknown): boolean =>
  rootCauseOf(error).code === 'LEVEL_CORRUPTION';

/** Describes the cause of a store failure for the operator. */
export const describeStoreError = (error: unknown): string => {
  const cause = rootCauseOf(error);
  if (cause.code === 'ENOSPC' || cause.message.includes('No space left')) return 'the disk is full';
  return 'syscall' in cause ? describeCause(cause) : cause.message;
};
