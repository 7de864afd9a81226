/**
 * An in-memory store that survives a restart of its node within one process. Without it, a node
 * that has no data directory would lose its vote, its log and the district's overrides whenever its
 * intersection is changed, and its own overrides in a merge.
 */
import { type Batch, type Store, volatileStore } from '../../actors/io/storage.ts';
import { LOG_END, logKey } from '../../machines/cluster/consensus/log.ts';
import { type Stored, toStored } from '../../machines/cluster/member/stored-state.ts';
import type { Entry } from '../../protocol/cluster/log-commands.ts';
import type { StoredLog } from '../../protocol/cluster/stored-log.ts';
import { newIncarnation, newStoreId } from './level-store.ts';

export interface RetainedStore extends Store {
  /** Returns the same store, with all its contents, for the next incarnation. */
  reopen(): RetainedStore;
  /** Returns the store's id and its values, by key. */
  export(): { readonly id: string; readonly values: ReadonlyMap<string, unknown> };
}

export const isRetained = (store: Store): store is RetainedStore => 'reopen' in store;

/** Records the writes to a volatile store whose log is empty. */
export const retainStore = (store: Store, values = new Map<string, unknown>()): RetainedStore => {
  let { id } = store;
  let initialGroup = store.recovered.group;
  if (store.recovered.loss) values.set('loss', store.recovered.loss);
  return {
    ...store,
    write: (batch, done) => {
      applyBatch(values, batch);
      store.write(batch, done);
    },
    reset: (puts, done) => {
      id = newStoreId();
      initialGroup = null;
      values.clear();
      applyBatch(values, { puts: puts(id), removes: [] });
      store.reset(puts, done);
    },
    reopen: () => {
      const identity = { id, incarnation: newIncarnation(undefined, store.incarnation) };
      const recovered = recover(values, initialGroup);
      // A substitute stays one, and can still be repaired.
      return retainStore({ ...store, ...volatileStore(identity, recovered) }, values);
    },
    export: () => ({ id, values }),
  };
};

const applyBatch = (values: Map<string, unknown>, { puts, removes }: Batch): void => {
  for (const { from, until } of removes) {
    for (const key of values.keys()) if (key >= from && key < until) values.delete(key);
  }
  for (const { key, value } of puts) values.set(key, value);
};

export const recover = (
  values: ReadonlyMap<string, unknown>,
  initialGroup: Stored['group'],
): Stored => {
  const keys = [...values.keys()].filter((key) => key >= logKey(0) && key < LOG_END).sort();
  const stored = toStored((key) => values.get(key), {
    base: (values.get('base') as StoredLog['base'] | undefined) ?? null,
    first: Number((keys[0] ?? logKey(1)).slice('log/'.length)),
    entries: keys.map((key) => values.get(key) as Entry),
  });
  return { ...stored, group: stored.group ?? initialGroup };
};
