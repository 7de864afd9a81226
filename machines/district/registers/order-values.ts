/**
 * Converts between overrides and the values of their registers, and ranks concurrent ones: dark,
 * then flash, then the highest command id. A timed override suspends those that rank below it.
 */

import { readAudit } from '../../../protocol/cluster/audit.ts';
import {
  type Order,
  orderedLamps,
  SUSPENDED_MAX,
} from '../../../protocol/cluster/operator-orders.ts';
import type { KnownTarget } from '../../../protocol/cluster/registers.ts';
import { omit } from '../../../protocol/collections.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import { isLampOrder, isTimed, withSuspended } from '../commands/overrides.ts';
import { byDescendingId, hasEnded, type Value } from './register-values.ts';

export const orderTargetOf = (order: Pick<Order, 'intersection' | 'order' | 'of'>): KnownTarget =>
  isLampOrder(order)
    ? ['order', order.intersection, 'lamps']
    : ['order', order.intersection, order.order, order.of ?? ''];

/** Returns the override that a value sets, or undefined for a cancellation. */
export const toOrder = ({ command, target, leftMs }: Value): Order | undefined => {
  if (command.kind !== 'order.give') return undefined;
  const { by, ...fields } = omit(command, ['kind', 'alsoAt', 'allowsAbsent', 'suspends']);
  return {
    ...fields,
    intersection: target[1] ?? '',
    ...(by !== undefined && { by: readAudit(by) }),
    ...(leftMs !== undefined && { forMs: leftMs }),
  };
};

/** Identifies an override, whatever remains of its duration and whatever it suspends. */
export const identifyOrder = (order: Order): string => {
  const { intersection, of, on, value, untilMs, requestId } = order;
  return canonicalJson([intersection, order.order, of, on, value, untilMs, requestId]);
};

/** Returns a predicate for the values that set one of `orders`. */
export const setsAnyOf = (orders: readonly Order[]) => {
  const identities = new Set(orders.map(identifyOrder));
  return (value: Value): boolean => {
    const order = toOrder(value);
    return order !== undefined && identities.has(identifyOrder(order));
  };
};

export const stopsSignals = ({ command }: Value): boolean =>
  command.kind === 'order.give' && orderedLamps([command]) !== undefined;

const rankOf = ({ command }: Value): number =>
  command.kind === 'order.give' ? ['flash', 'dark'].indexOf(command.order) : -1;

/** Returns the values that have not ended and that no other one suspends, the prevailing one first. */
export const rankValues = (values: readonly Value[]): Value[] => {
  const running = values.filter((value) => !hasEnded(value));
  return running
    .filter(({ id }) => !running.some(({ suspends }) => suspends?.includes(id)))
    .sort((a, b) => rankOf(b) - rankOf(a) || byDescendingId(a, b));
};

/** Returns the overrides in the order in which they apply, each until it expires. */
const stackOrders = (values: readonly Value[]): Order[] => {
  const [first] = rankValues(values);
  const order = first && toOrder(first);
  if (!order) return [];
  return isTimed(order) ? [order, ...stackOrders(values.filter((one) => one !== first))] : [order];
};

/**
 * Returns the override that the values of a register put in force.
 *
 * @param present The override that is in force now, whose countdowns and confirmations continue.
 */
export const selectOrder = (values: readonly Value[], present?: Order): Order | undefined => {
  const running = present ? withSuspended(present) : [];
  const [top, ...below] = stackOrders(values).map((order) => {
    const same = running.find((one) => identifyOrder(one) === identifyOrder(order));
    const { suspended: _, ready: __, ...fields } = same ?? order;
    return fields;
  });
  if (!top) return undefined;
  return {
    ...top,
    ...(below.length > 0 && { suspended: below.toReversed().slice(0, SUSPENDED_MAX) }),
    ...(orderedLamps([top]) && present?.ready && { ready: present.ready }),
  };
};
