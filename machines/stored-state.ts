/** The persisted state that a node loads from its store on start-up. */

import type { StoredLog } from '../protocol/district/log/stored-log.ts';
import type { StartupRecord } from './district/description/startup-status.ts';
import type { Carried } from './district/merge/carried.ts';
import type { StoredCountdowns } from './district/orders/countdowns.ts';
import type { StoredOrders } from './district/orders/stored-orders.ts';
import type { Followed } from './followed-commands.ts';
import type { MemberStored } from './member-input.ts';

/** All state that must survive a node restart. */
export interface Stored extends Omit<MemberStored, 'loss'>, StartupRecord {
  /**
   * The name of the node's cluster. It is stored once the node has been a member long enough for
   * all greens granted by any previous cluster to have expired.
   */
  readonly settled: { readonly group: string } | null;
  readonly log: StoredLog;
  /** The remaining durations of the timed operator overrides. */
  readonly orders?: StoredCountdowns;
  readonly carried?: Carried;
  /** The overrides that the node followed while it could not write, until its log has them. */
  readonly added?: StoredOrders;
  readonly followed?: Followed;
  /** True if another cluster of the district has retired this store. */
  readonly isRetired?: boolean;
  /** True if the store started empty, and its node has not yet been released with a lamp driver. */
  readonly isUnused?: boolean;
  /** Counts the changes of flash and dark orders at real lamps (`actors/district/io/store-version-keeper.ts`). */
  readonly version?: number;
}

/** Assembles the state from a store's log and its other values, which `read` returns by key. */
export const toStored = (read: (key: string) => unknown, log: StoredLog): Stored => {
  // Each key holds what its machine wrote, so the values have the types that `Stored` declares.
  const get = <K extends keyof Stored>(key: string) => read(key) as Stored[K] | undefined;
  const orders = get<'orders'>('orders');
  const carried = get<'carried'>('carried');
  const added = get<'added'>('added');
  const followed = get<'followed'>('followed');
  const version = get<'version'>('version');
  const loss = get<'loss'>('loss');
  return {
    group: get<'group'>('group') ?? null,
    ballot: get<'ballot'>('genesis') ?? null,
    settled: get<'settled'>('settled') ?? null,
    contract: get<'contract'>('contract') ?? null,
    vote: get<'vote'>('vote') ?? { term: 0, votedFor: null },
    log,
    ...(orders && { orders }),
    ...(carried && { carried }),
    ...(added && { added }),
    ...(followed && { followed }),
    ...(read('retired') === true && { isRetired: true }),
    ...(read('supplied') === true && { isSupplied: true }),
    ...(read('unused') === true && { isUnused: true }),
    ...(version !== undefined && { version }),
    ...(loss && { loss }),
  };
};
