/** The types of the values that a district's node persists, which are opaque to its store. */

import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import {
  type Stored as ClusterStored,
  toStored as toClusterStored,
} from '../../cluster/member/stored-state.ts';
import type { Carried } from '../merge/carried.ts';
import type { StoredCountdowns } from '../orders/countdowns.ts';
import type { Followed } from '../orders/followed-commands.ts';
import type { StoredOrders } from '../orders/stored-orders.ts';

/** All state that must survive a node restart. */
export interface Stored extends ClusterStored {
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

/** Reads a store that a district's machines have written, so its opaque values have their types. */
export const toStored = (read: (key: string) => unknown, log: StoredLog) =>
  toClusterStored(read, log) as Stored;
