/**
 * Writes into a reopened store what the previous incarnation had only in memory, before the next
 * one starts from it. That incarnation has ended by then, so it votes no more.
 *
 * - A store with a history gets the overrides that the node followed (`actors/district/node/unstored-orders.ts`).
 *   Its vote and its log stay those of the disk.
 * - A store without one gets everything that a substitute in memory held, including its id. No other
 *   copy of that store exists, and a lone node has no other copy of its cluster.
 *
 * The added overrides survive power cuts and merges until the log has caught up. `recover` carries
 * those for flash and dark into its new cluster. If a store that had failed turns out to be
 * corrupt, the node continues with a new one and the status `damagedStore`.
 */

import type { Batch, Store } from '../../actors/io/storage.ts';
import type { SelectAdditions } from '../../actors/node/incarnations.ts';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import { isRetained, type RetainedStore, recover } from './retained-store.ts';
import { holdsHistory } from './store-opening.ts';
import { ALL_KEYS } from './store-writer.ts';

const movesToDisk = (previous: Store, stored: Stored): previous is RetainedStore =>
  isRetained(previous) && !holdsHistory(stored);

/**
 * True if the node can go on from `stored` without forgetting an override that it follows. A store
 * that replaces a corrupt one shows no green until a peer has supplied the overrides.
 */
export const canSucceed = (previous: Store, stored: Stored, select: SelectAdditions): boolean =>
  stored.loss === 'damagedStore' || movesToDisk(previous, stored) || select(stored) !== undefined;

/** Returns `next` with what it lacked. If the write fails, that is in memory, as in a substitute. */
export const succeedStore = async (
  previous: Store,
  next: Store,
  select: SelectAdditions | undefined,
): Promise<Store> => {
  if (movesToDisk(previous, next.recovered)) return moveToDisk(previous, next);
  const additions = select?.(next.recovered) ?? {};
  const puts = Object.entries(additions).map(([key, value]) => ({ key, value }));
  if (puts.length === 0) return next;
  return write({ ...next, recovered: { ...next.recovered, ...additions } }, { puts, removes: [] });
};

const moveToDisk = (previous: RetainedStore, next: Store): Promise<Store> => {
  const { id, values: retained } = previous.export();
  const values = new Map(retained);
  // The directory has been read now, and tells whether anything was lost.
  if (values.get('loss') === 'unreadableStore') values.set('loss', next.recovered.loss ?? null);
  values.set('meta', { id, incarnation: next.incarnation });
  const puts = [...values].map(([key, value]) => ({ key, value }));
  return write({ ...next, id, recovered: recover(values, null) }, { puts, removes: [ALL_KEYS] });
};

const write = (store: Store, batch: Batch): Promise<Store> =>
  new Promise((resolve) =>
    store.write(
      batch,
      () => resolve(store),
      () => resolve({ ...store, isSubstitute: true }),
    ),
  );
