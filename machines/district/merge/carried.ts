/** What a cabinet follows when its node moves, and keeps until the new cluster's log arrives. */

import type { Intersection } from '../../../protocol/district/district.ts';
import { FOLLOWED_MAX } from '../../../protocol/district/log/merge-record.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import { digestDescription } from '../commands/file-values.ts';
import { keptDescriptionOf } from '../commands/merge-records.ts';
import { setsAnyOf, stopsSignals, withSuspended } from '../commands/overrides.ts';
import { pendingAdded, type StoredOrders } from '../orders/stored-orders.ts';
import { listCommandValues, type Source } from './transfer/state-transfer.ts';

/** What a node keeps about its own intersection when a merge resets its store. */
export interface Carried {
  /** The position in the new cluster's log by which the node's state transfer was committed. */
  readonly index: number;
  readonly term: number;
  readonly orders: readonly Order[];
  readonly intersection?: Intersection;
}

/** Returns what the node carried over from its previous cluster, until its log replaces that. */
export const pendingCarried = ({
  carried,
  log,
}: {
  readonly carried?: Carried;
  readonly log: StoredLog;
}): Carried | undefined => {
  const lastIndex = Math.max(log.base?.index ?? 0, log.first + log.entries.length - 1);
  return carried && lastIndex < carried.index ? carried : undefined;
};

/** Returns the overrides that a store holds ahead of its log. Those of a repair are the later ones. */
export const findOrdersAhead = (stored: {
  readonly log: StoredLog;
  readonly carried?: Carried;
  readonly added?: StoredOrders;
}): StoredOrders | undefined => pendingAdded(stored) ?? pendingCarried(stored);

interface Cabinet {
  readonly id: string;
  readonly intersection: string;
}

export const selectCarried = (
  { state }: Source,
  { id, intersection: own }: Cabinet,
): Pick<Carried, 'orders' | 'intersection'> => {
  const intersection = keptDescriptionOf(state, own, id) ?? descriptionOf(state, own);
  const orders = (state.orders ?? []).filter((order) => order.intersection === own);
  return { orders, ...(intersection && { intersection }) };
};

/** Returns the digest of a cabinet's description, and the ids of its flash and dark overrides. */
export const listFollowed = (source: Source, cabinet: Cabinet): string[] => {
  const { orders, intersection } = selectCarried(source, cabinet);
  const values = listCommandValues(source).filter(setsAnyOf(orders.flatMap(withSuspended)));
  return [
    ...(intersection ? [digestDescription(intersection)] : []),
    ...values.filter(stopsSignals).map(({ id }) => id),
  ].slice(0, FOLLOWED_MAX);
};
