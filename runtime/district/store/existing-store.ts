/** Gives an operator's command the store of a district's stopped node. */

import type { Stored } from '../../../machines/district/input/stored-state.ts';
import { type StoppedStore, withStoppedStore } from '../../store/stopped-store.ts';
import { findUnknown } from './district-store.ts';

export interface StoredState {
  readonly id: string;
  readonly recovered: Stored;
}

/** Like `withStoppedStore`, but refuses a log that is not a district's. */
export const withExistingStore = <T>(
  directory: string,
  job: (store: StoredState & Pick<StoppedStore, 'reset'>) => Promise<T>,
): Promise<T> =>
  withStoppedStore(
    directory,
    // `findUnknown` has found the log to be a district's.
    (store) => job({ ...store, recovered: store.recovered as Stored }),
    findUnknown,
  );

export const readExistingStore = (directory: string): Promise<StoredState> =>
  withExistingStore(directory, async ({ id, recovered }) => ({ id, recovered }));
