/**
 * Reads the stored log to recover the operator overrides that were active before a restart. The
 * node cannot wait for the cluster: crews may be working in the intersection, and a partitioned
 * node cannot learn which entries are committed.
 *
 * The last stored entries may never have been committed. An override in those entries stays active
 * until the commit index has reached them.
 */
import type { Order } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { apply, initialState } from '../replicated-state/apply-command.ts';
import { findStoredEnd } from '../replicated-state/log-replay.ts';
import type { StoredLog } from '../replicated-state/snapshot.ts';

export interface StoredOrders {
  readonly orders: readonly Order[];
  /** Index and term of the last entry in the stored log. */
  readonly index: number;
  readonly term: number;
}

export const recoverOrders = (log: StoredLog, intersection: Intersection | null): StoredOrders => {
  const { base, first, entries } = log;
  const skipped = Math.max(0, (base?.index ?? 0) + 1 - first);
  const state = entries
    .slice(skipped)
    .reduce(
      (accumulated, { command }) => apply(accumulated, command),
      base?.state ?? initialState([]),
    );
  return {
    orders: (state.orders ?? []).filter((order) => order.intersection === intersection?.id),
    ...findStoredEnd(log),
  };
};
