/**
 * A lock that the operating system releases when its process dies. Node.js has no file locks, so
 * this is an empty LevelDB database, which takes one on every platform.
 */
import { ClassicLevel } from 'classic-level';
import { OperatorError } from '../files/operator-error.ts';

export interface ProcessLock {
  release(): Promise<void>;
}

/** Returns undefined if the lock is held. */
export const tryLock = async (directory: string): Promise<ProcessLock | undefined> => {
  const database = new ClassicLevel(directory);
  try {
    await database.open();
    return { release: () => database.close() };
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : undefined;
    if (!cause) throw error;
    if ('code' in cause && cause.code === 'LEVEL_LOCKED') return undefined;
    throw new OperatorError(`cannot lock ${directory}: ${cause.message}; delete it and try again`);
  }
};
