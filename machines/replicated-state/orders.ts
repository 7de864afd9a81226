/**
 * Validates and applies operator overrides (`protocol/cluster/orders.ts`). Pure helper functions
 * for `apply-command.ts`.
 */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import {
  ORDERS_MAX,
  type Order,
  type OrderKind,
  orderedLamps,
} from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';

type GiveOrderCommand = Extract<Command, { kind: 'order.give' }>;
type EndOrderCommand = Extract<Command, { kind: 'order.end' }>;

const LAMP_ORDERS: readonly OrderKind[] = ['flash', 'dark', 'stage'];
const FORCING_ORDERS: readonly OrderKind[] = ['sensor', 'input', 'output'];

/** True if the operator override controls all lamps of the intersection. */
export const isLampOrder = ({ order }: Pick<Order, 'order'>): boolean =>
  LAMP_ORDERS.includes(order);

/** True if the operator override forces the value of a sensor, an input or an output. */
export const isForcingOrder = ({ order }: Pick<Order, 'order'>): boolean =>
  FORCING_ORDERS.includes(order);

/** True if a new operator override replaces an active one. */
const replaces = (next: Order, former: Order): boolean => {
  if (next.intersection !== former.intersection) return false;
  if (isLampOrder(next)) return isLampOrder(former);
  return next.order === former.order && next.of === former.of;
};

const isEndedBy = ({ intersection, order, of, untilMs }: EndOrderCommand, active: Order): boolean =>
  active.intersection === intersection &&
  (order === undefined || active.order === order) &&
  (of === undefined || active.of === of) &&
  (untilMs === undefined || active.untilMs === untilMs);

/**
 * Returns the state with the given operator overrides. If the list is empty, the field is omitted,
 * so that the result equals a state that never had overrides.
 */
export const withOrders = (state: State, active: readonly Order[]): State => {
  const { orders: _, ...rest } = state;
  return active.length > 0 ? { ...rest, orders: [...active] } : rest;
};

export const applyOrder = (state: State, { kind: _, ...order }: GiveOrderCommand): State => {
  const { orders = [] } = state;
  const former = orders.find((one) => replaces(order, one));
  // When one flashing or dark override replaces another, nodes that have already confirmed the end
  // of normal signal operation need not confirm it again.
  const ready = orderedLamps([order]) && former?.ready && { ready: former.ready };
  return withOrders(state, [...orders.filter((one) => one !== former), { ...order, ...ready }]);
};

export const endOrders = (state: State, command: EndOrderCommand): State =>
  withOrders(
    state,
    (state.orders ?? []).filter((active) => !isEndedBy(command, active)),
  );

export const validateOrderEnd = ({ orders = [] }: State, command: EndOrderCommand): string[] =>
  orders.some((active) => isEndedBy(command, active))
    ? []
    : [`no active ${command.order ?? 'operator'} override at ${command.intersection}`];

/**
 * Returns the reasons why an operator override is invalid. Assumes that its intersection exists.
 */
export const validateOrder = (
  { orders = [] }: State,
  { intersection, order, of, on, value, untilMs }: GiveOrderCommand,
  { stages, groups }: Intersection,
): string[] => {
  const problems: string[] = [];
  const requireTarget = (kind: string, ids: readonly string[]) => {
    if (of === undefined) problems.push(`specify the ${kind}: ${ids.join(', ')}`);
    else if (!ids.includes(of)) {
      problems.push(`no ${kind} ${of} at ${intersection}; it has ${ids.join(', ')}`);
    }
  };
  if (order === 'stage') {
    requireTarget(
      'stage',
      stages.map(({ id }) => id),
    );
  }
  if (order === 'input') {
    requireTarget(
      'input',
      groups.flatMap(({ id }) => [`preempt:${id}`, `call:${id}`]),
    );
  }
  if (isForcingOrder({ order })) {
    if (of === undefined) problems.push(`specify the ${order} to force`);
    if (on === undefined) problems.push('specify whether to force the value on or off');
    if (untilMs === undefined) problems.push('a forced value requires an end time');
  }
  if (order === 'sensitivity' && (of === undefined || value === undefined)) {
    problems.push('specify the sensor and its sensitivity');
  }
  const activeOrders = orders.filter((active) => active.intersection === intersection);
  if (activeOrders.length >= ORDERS_MAX)
    problems.push(`the intersection already has the maximum of ${ORDERS_MAX} active overrides`);
  return problems;
};
