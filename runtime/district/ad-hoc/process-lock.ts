/**
 * A lock that the operating system releases when its process dies. Node.js has no file locks, so
 * this is an empty LevelDB database, which takes one on every platform.
 */
import { OperatorError } from '../../files/operator-error.ts';
import { loadLevel } from '../../store/level-module.ts';

export interface ProcessLock {
  release(): Promise<void>;
}

/** Returns undefined if the lock is held. */
export const tryLock = async (directory: string): Promise<ProcessLock | undefined> => {
  const Database = await loadLevel();
  const database = new Database(directory);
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
