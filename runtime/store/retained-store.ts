/**
 * An in-memory store that survives a restart of its node within one process. Without it, a node
 * that has no data directory would lose its vote, its log and the district's overrides whenever its
 * intersection is changed, and its own overrides in a merge.
 */
import { type Batch, emptyStoredState, type Store, volatileStore } from '../../actors/storage.ts';
import { LOG_END, logKey } from '../../machines/consensus/log.ts';
import type { Stored } from '../../machines/stored-state.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import { newIncarnation, newStoreId } from './level-store.ts';

export interface RetainedStore extends Store {
  /** Returns the same store, with all its contents, for the next incarnation. */
  reopen(): RetainedStore;
}

export const isRetained = (store: Store): store is RetainedStore => 'reopen' in store;

/** Records the writes to a volatile store whose log is empty. */
export const retainStore = (store: Store, values = new Map<string, unknown>()): RetainedStore => {
  let { id } = store;
  return {
    ...store,
    write: (batch, done) => {
      applyBatch(values, batch);
      store.write(batch, done);
    },
    reset: (puts, done) => {
      id = newStoreId();
      values.clear();
      applyBatch(values, { puts: puts(id), removes: [] });
      store.reset(puts, done);
    },
    reopen: () => {
      const identity = { id, incarnation: newIncarnation(undefined, store.incarnation) };
      const recovered = recover(values, store.recovered.group);
      return retainStore(volatileStore(identity, recovered), values);
    },
  };
};

const applyBatch = (values: Map<string, unknown>, { puts, removes }: Batch): void => {
  for (const { from, until } of removes) {
    for (const key of values.keys()) if (key >= from && key < until) values.delete(key);
  }
  for (const { key, value } of puts) values.set(key, value);
};

const recover = (values: ReadonlyMap<string, unknown>, initialGroup: Stored['group']): Stored => {
  // Each key holds what its machine wrote, so the values have the types that `Stored` declares.
  const read = <T>(key: string, fallback: T) => (values.get(key) ?? fallback) as T;
  const keys = [...values.keys()].filter((key) => key >= logKey(0) && key < LOG_END).sort();
  const { ballot, settled, contract, vote, log } = emptyStoredState;
  const orders = read<Stored['orders']>('orders', undefined);
  const carried = read<Stored['carried']>('carried', undefined);
  const followed = read<Stored['followed']>('followed', undefined);
  return {
    group: read('group', initialGroup),
    ballot: read('genesis', ballot),
    settled: read('settled', settled),
    contract: read('contract', contract),
    vote: read('vote', vote),
    ...(orders && { orders }),
    ...(carried && { carried }),
    ...(followed && { followed }),
    ...(values.has('retired') && { isRetired: true }),
    ...(values.has('supplied') && { isSupplied: true }),
    log: {
      base: read('base', log.base),
      first: Number((keys[0] ?? logKey(1)).slice('log/'.length)),
      entries: keys.map((key) => values.get(key) as Entry),
    },
  };
};
