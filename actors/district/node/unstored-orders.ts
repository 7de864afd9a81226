/**
 * Selects the overrides that a node must add to its store before it restarts from it. A node whose
 * disk has failed goes on applying the log in memory, and the lamps never wait for the disk, so the
 * store may lack a flash or dark order that a crew relies on.
 *
 * The overrides are stored with the log position at which they were in force, and the log replaces
 * them when it gets there (`machines/district/orders/stored-orders.ts`). No entry is added, so Raft's state
 * comes only from the disk. An override from another cluster than the store's has no such position,
 * and nothing could ever end it. The node then keeps running as it is.
 */

import { type LogPosition, termAt } from '../../../machines/cluster/consensus/log.ts';
import { identifyOrder, withSuspended } from '../../../machines/district/commands/overrides.ts';
import type { AgreedDescription } from '../../../machines/district/description/description-choice.ts';
import type { Stored } from '../../../machines/district/input/stored-state.ts';
import { findOrdersAhead } from '../../../machines/district/merge/carried.ts';
import { saveCountdowns } from '../../../machines/district/orders/countdowns.ts';
import type { Followed } from '../../../machines/district/orders/followed-commands.ts';
import type { Context as Orders } from '../../../machines/district/orders/orders.ts';
import { pendingAdded, recoverOrders } from '../../../machines/district/orders/stored-orders.ts';
import type {
  SelectAdditions as SelectClusterAdditions,
  Succession,
} from '../../node/incarnations.ts';
import type { Store } from '../io/store.ts';
import { toDistrictStore } from '../io/store.ts';
import type { GreenwaveNode } from './node-types.ts';

/** Values of a store. Each has its name as its key. */
export type Additions = Pick<Stored, 'added' | 'orders' | 'followed'>;

/** Returns what `stored` lacks, or undefined if it cannot hold an override that the node follows. */
export type SelectAdditions = (stored: Stored) => Additions | undefined;

/** What an incarnation knows about its overrides at one instant. */
interface Knowledge {
  readonly orders: Orders;
  /** The positions of the logs from which the overrides come. */
  readonly sources: readonly (LogPosition & { readonly cluster: string | undefined })[];
  readonly followed: Followed | undefined;
  readonly atMs: number;
}

/** A node passes on its unstored overrides, and the description that its district has agreed on. */
export const DISTRICT_SUCCESSION: Succession<GreenwaveNode, AgreedDescription> = {
  watchUnstored: (node, store, now) =>
    watchUnstoredOrders(node, toDistrictStore(store), now) as () => SelectClusterAdditions,
  captureLegacy: ({ description }, previous) => {
    const agreed = description?.agreed;
    return (store) => {
      if (!agreed || (previous.isRepaired && store.id !== previous.store.id)) return undefined;
      // A log position has no meaning in another cluster.
      return previous.group === undefined ? agreed : { ...agreed, index: 0, term: 0 };
    };
  },
};

/** Returns a function that captures what the node follows. It must be called before the node stops. */
const watchUnstoredOrders = (
  node: Pick<GreenwaveNode, 'watch' | 'getSnapshot'>,
  { recovered }: Pick<Store, 'recovered'>,
  now: () => number,
): (() => SelectAdditions) => {
  let cluster = recovered.group?.group;
  let { followed } = recovered;
  node.watch((event) => {
    if (event.type === 'genesis.formed') cluster = event.group;
    // The verifier writes nothing else.
    if (event.type === 'storage.write' && event.owner === 'verifier')
      followed = event.puts[0]?.value as Followed;
  });
  return () => {
    const orders = node.getSnapshot('orders')?.context;
    const replica = node.getSnapshot('replica')?.context;
    const startup = node.getSnapshot('startup')?.context;
    if (!orders?.intersection || !replica) return () => ({});
    const { index, term } = orders.isCaughtUp
      ? { index: replica.commit, term: termAt(replica.log, replica.commit) ?? replica.base.term }
      : orders.stored;
    const sources = [{ cluster, index, term }, ...(startup?.answers ?? [])];
    const knowledge = { orders, sources, followed, atMs: now() };
    return (stored) => selectAdditions(knowledge, stored);
  };
};

const selectAdditions = (knowledge: Knowledge, stored: Stored): Additions | undefined => {
  const { orders, supplied, activeOrders, intersection, running } = knowledge.orders;
  const [source] = knowledge.sources
    .filter(({ cluster }) => cluster !== undefined && cluster === stored.group?.group)
    .sort((a, b) => b.term - a.term || b.index - a.index);
  const ahead = findOrdersAhead(stored);
  if (source && source.index > (ahead?.index ?? 0)) {
    const own = [...orders, ...supplied].filter((one) => one.intersection === intersection?.id);
    const added = { index: source.index, term: source.term, orders: own };
    if (pendingAdded({ log: stored.log, added })) {
      const followed = mergeFollowed(stored.followed, knowledge.followed);
      const countdowns = { ...stored.orders, ...saveCountdowns(running, knowledge.atMs) };
      return { added, orders: countdowns, ...(followed && { followed }) };
    }
  }
  // The store is at least as recent as the node's log, or it belongs to another cluster.
  const isStoreCluster = source !== undefined && knowledge.sources[0]?.cluster === source.cluster;
  const inStore = (ahead ?? recoverOrders(stored.log, intersection)).orders
    .flatMap(withSuspended)
    .map(identifyOrder);
  const foreign = isStoreCluster ? supplied : activeOrders;
  return foreign.every((order) => inStore.includes(identifyOrder(order))) ? {} : undefined;
};

/** The verifier trusts a store that has no record, and otherwise only the overrides in it. */
const mergeFollowed = (stored: Followed | undefined, current: Followed | undefined) => {
  if (!stored || !current) return undefined;
  const added = current.orders.filter(({ id }) => !stored.orders.some((one) => one.id === id));
  const { unverified } = current;
  return { ...stored, orders: [...stored.orders, ...added], ...(unverified && { unverified }) };
};
