/**
 * Keeps an override from the lamps if it was given and ended within the entries that a node missed.
 *
 * The entries arrive in batches, so the node cannot tell from one batch whether a later one ends an
 * override. Waiting for the last batch would delay one that is still in force. The leader therefore
 * names the overrides that are in force at its commit index. Until the node has reached that index,
 * it adopts only those, each from the entry that gives it, and ends none. The list itself puts
 * nothing in force, so it needs no verification.
 */

import { digestOf } from '../../../protocol/digest.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { identifyOrder, replaces } from '../commands/overrides.ts';

/** The leader's commit index, and the digests of the overrides that are in force there. */
export type Backlog = Pick<FactOf<'replica.behind'>, 'index' | 'term' | 'orders'>;

export const digestOrder = (order: Order): string => digestOf(identifyOrder(order));

export const mayChangeOrders = ({ kind }: Command): boolean =>
  kind === 'order.give' || kind === 'order.end' || kind === 'merge.record';

/** Returns the digests of the overrides at a node's intersection. */
export const listOrdersInForce = (state: State, node: string): string[] => {
  const served = intersectionsOf(state).find((one) => nodesOf(one).includes(node));
  return (state.orders ?? []).filter((one) => one.intersection === served?.id).map(digestOrder);
};

export const isStillInForce = (order: Order, backlog: Backlog): boolean =>
  backlog.orders.includes(digestOrder(order));

/** Adds to `followed` the overrides of a superseded state that are still in force. */
export const withOrdersInForce = (
  followed: readonly Order[],
  superseded: readonly Order[],
  backlog: Backlog,
): Order[] => {
  const inForce = superseded.filter((order) => isStillInForce(order, backlog));
  const kept = followed.filter((former) => !inForce.some((order) => replaces(order, former)));
  return [...kept, ...inForce];
};
