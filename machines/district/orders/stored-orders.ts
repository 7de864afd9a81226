/**
 * Reads the stored log to recover the operator overrides that were active before a restart. The
 * node cannot wait for the cluster: crews may be working in the intersection, and a partitioned
 * node cannot learn which entries are committed.
 *
 * The last stored entries may never have been committed. An override in those entries stays active
 * until the commit index has reached them.
 *
 * A store may also hold overrides ahead of its log: those that a merge has carried over, and those
 * that a repair has added. They apply instead, until the log reaches their position.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import { findStoredEnd } from '../../cluster/consensus/stored-log.ts';
import { apply, initialState } from '../replicated-state/apply-command.ts';

export interface StoredOrders {
  readonly orders: readonly Order[];
  /** Index and term of the log entry after which these overrides were in force. */
  readonly index: number;
  readonly term: number;
}

interface OrderSources {
  readonly log: StoredLog;
  readonly added?: StoredOrders;
}

/** Returns the overrides that a repair has added, unless the log contains their entry by now. */
export const pendingAdded = ({ added, log }: OrderSources): StoredOrders | undefined => {
  if (!added || added.index <= (log.base?.index ?? 0)) return undefined;
  return log.entries[added.index - log.first]?.term === added.term ? undefined : added;
};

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
