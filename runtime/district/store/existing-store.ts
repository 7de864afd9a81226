/** Gives an operator's command the store of a stopped node. Reading it changes nothing. */

import type { Batch } from '../../../actors/io/storage.ts';
import type { Stored } from '../../../machines/district/input/stored-state.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { loadLevel } from '../../store/level-module.ts';
import { openStore } from '../../store/level-store.ts';
import { CorruptError, describeStoreError } from '../../store/store-errors.ts';
import { isAbsent } from '../../store/store-files.ts';
import { type IntactStore, inspectStore, mayHoldStore } from '../../store/store-inspection.ts';
import { StoreLock } from '../../store/store-lock.ts';
import { findUnknown } from './district-store.ts';

export interface StoredState {
  readonly id: string;
  readonly recovered: Stored;
}

export interface ExistingStore extends StoredState {
  /** Opens the store for writing, and replaces its contents and its id, as `Store.reset` does. */
  reset(puts: (id: string) => Batch['puts']): Promise<void>;
}

/**
 * Runs `job` while no other process can use the store.
 *
 * @throws `OperatorError` if the store is missing, corrupt, in use or otherwise unusable.
 */
export const withExistingStore = async <T>(
  directory: string,
  job: (store: ExistingStore) => Promise<T>,
): Promise<T> => {
  const missing = new OperatorError(`${directory} does not contain a store`);
  const explain = (error: unknown): never => {
    if (error instanceof OperatorError) throw error;
    throw new OperatorError(`${directory} cannot be used: ${describeStoreError(error)}`);
  };
  if (isAbsent(directory) || !(await mayHoldStore(directory).catch(explain))) throw missing;
  await loadLevel();
  const lock = new StoreLock(directory);
  const release = lock.hold();
  try {
    const found = await inspectStore(lock, findUnknown).catch(explain);
    if ('corruption' in found) return explain(new CorruptError(found.corruption));
    const { meta, recovered } = found.contents;
    if (!meta) throw missing;
    return await job({
      id: meta.id,
      // `findUnknown` has found the log to be a district's.
      recovered: recovered as Stored,
      reset: (puts) => resetStore(lock, found, puts).catch(explain),
    });
  } finally {
    await release();
  }
};

export const readExistingStore = (directory: string): Promise<StoredState> =>
  withExistingStore(directory, async ({ id, recovered }) => ({ id, recovered }));

const resetStore = async (
  lock: StoreLock,
  found: IntactStore,
  puts: (id: string) => Batch['puts'],
): Promise<void> => {
  let fail = (_: Error) => {};
  const store = await openStore(lock, found, (reason) => fail(new OperatorError(reason)));
  await new Promise<void>((resolve, reject) => {
    fail = reject;
    store.reset(puts, resolve);
  }).finally(() => store.close());
};
