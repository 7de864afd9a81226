/** Gives an operator's command the store of a stopped node. Reading it changes nothing. */

import type { Batch } from '../../actors/io/storage.ts';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import { OperatorError } from '../files/operator-error.ts';
import { loadLevel } from './level-module.ts';
import { openStore } from './level-store.ts';
import type { FindUnknown } from './newer-release.ts';
import { CorruptError, describeStoreError } from './store-errors.ts';
import { isAbsent } from './store-files.ts';
import { type IntactStore, inspectStore, mayHoldStore } from './store-inspection.ts';
import { StoreLock } from './store-lock.ts';

export interface StoppedStore {
  readonly id: string;
  readonly recovered: Stored;
  /** Opens the store for writing, and replaces its contents and its id, as `Store.reset` does. */
  reset(puts: (id: string) => Batch['puts']): Promise<void>;
}

/**
 * Runs `job` while no other process can use the store.
 *
 * @throws `OperatorError` if the store is missing, corrupt, in use or otherwise unusable.
 */
export const withStoppedStore = async <T>(
  directory: string,
  job: (store: StoppedStore) => Promise<T>,
  findUnknown?: FindUnknown,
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
      recovered,
      reset: (puts) => resetStore(lock, found, puts).catch(explain),
    });
  } finally {
    await release();
  }
};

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
