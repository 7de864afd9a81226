/**
 * Validates and applies operator overrides (`protocol/cluster/operator-orders.ts`). Pure helper functions
 * for `apply-command.ts`.
 */
import { readAudit } from '../../../protocol/cluster/audit.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import {
  ORDERS_MAX,
  type Order,
  type OrderKind,
  orderedLamps,
  SUSPENDED_MAX,
  targetsOf,
} from '../../../protocol/cluster/operator-orders.ts';
import { formatTargets } from '../../../protocol/cluster/order-text.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

export type GiveOrderCommand = Extract<Command, { kind: 'order.give' }>;
type EndOrderCommand = Extract<Command, { kind: 'order.end' }>;

const LAMP_ORDERS: readonly OrderKind[] = ['flash', 'dark', 'stage'];
const FORCING_ORDERS: readonly OrderKind[] = ['sensor', 'input', 'output'];

/** True if the operator override controls all lamps of the intersection. */
export const isLampOrder = ({ order }: Pick<Order, 'order'>): boolean =>
  LAMP_ORDERS.includes(order);

/** True if the operator override forces the value of a sensor, an input or an output. */
export const isForcingOrder = ({ order }: Pick<Order, 'order'>): boolean =>
  FORCING_ORDERS.includes(order);

export const isTimed = ({ untilMs }: Order): boolean => untilMs !== undefined;

/** Returns an override and the overrides that it suspends, most recent first. */
export const withSuspended = (order: Order): Order[] => [
  order,
  ...(order.suspended ?? []).toReversed(),
];

/** True if a new operator override replaces an active one. */
export const replaces = (next: Order, former: Order): boolean => {
  if (next.intersection !== former.intersection) return false;
  if (isLampOrder(next)) return isLampOrder(former);
  return next.order === former.order && next.of === former.of;
};

/** Returns the overrides in `state` that a command would replace or suspend. */
export const listReplacedOrders = ({ orders = [] }: State, command: GiveOrderCommand): Order[] => {
  const targets = new Set(targetsOf(command));
  return orders.filter(
    (former) =>
      targets.has(former.intersection) &&
      replaces({ ...command, intersection: former.intersection }, former),
  );
};

/** Returns a predicate for the overrides that a command ends. */
export const isEndedBy = (command: EndOrderCommand) => {
  const { order, alsoEnds = [], of, untilMs } = command;
  const targets = new Set(targetsOf(command));
  return (active: Order): boolean =>
    targets.has(active.intersection) &&
    (order === undefined || active.order === order || alsoEnds.includes(active.order)) &&
    (of === undefined || active.of === of) &&
    (untilMs === undefined || active.untilMs === untilMs);
};

/**
 * Returns the state with the given operator overrides. If the list is empty, the field is omitted,
 * so that the result equals a state that never had overrides.
 */
export const withOrders = (state: State, active: readonly Order[]): State => {
  const { orders: _, ...rest } = state;
  return active.length > 0 ? { ...rest, orders: [...active] } : rest;
};

/**
 * When one flashing or dark override replaces another, nodes that have already confirmed the end of
 * normal signal operation need not confirm it again.
 */
const inheritReady = (order: Order, former: Order | undefined): Order =>
  orderedLamps([order]) && former?.ready ? { ...order, ready: former.ready } : order;

/** Keeps `former` inside `order`. Past the limit, the most recently suspended overrides give way. */
const suspend = (order: Order, { suspended = [], ready: _, ...former }: Order): Order => ({
  ...order,
  suspended: [...suspended.slice(0, SUSPENDED_MAX - 1), former],
});

/** Returns the override that takes the place of an expired one, if it suspended any. */
const resume = (expired: Order): Order[] => {
  const { suspended = [] } = expired;
  const last = suspended.at(-1);
  if (!last) return [];
  const earlier = suspended.length > 1 && { suspended: suspended.slice(0, -1) };
  return [inheritReady({ ...last, ...earlier }, expired)];
};

export const applyOrder = (state: State, command: GiveOrderCommand): State => {
  const {
    kind: _,
    alsoAt: _alsoAt,
    allowsAbsent: _allowsAbsent,
    suspends,
    by,
    ...fields
  } = command;
  const { orders = [] } = state;
  const replaced = new Set<Order>();
  const given = targetsOf(command).map((intersection) => {
    const order = { ...fields, intersection, ...(by !== undefined && { by: readAudit(by) }) };
    const former = orders.find((one) => replaces(order, one));
    if (former) replaced.add(former);
    const isSuspending = former && suspends && order.untilMs !== undefined;
    return inheritReady(isSuspending ? suspend(order, former) : order, former);
  });
  return withOrders(state, [...orders.filter((one) => !replaced.has(one)), ...given]);
};

/** Ends overrides. Only the removal of an expired override resumes a suspended one. */
export const endOrders = (state: State, command: EndOrderCommand): State => {
  const isEnded = isEndedBy(command);
  const remaining = (state.orders ?? []).flatMap((active) => {
    if (!isEnded(active)) return [active];
    return command.untilMs === undefined ? [] : resume(active);
  });
  return withOrders(state, remaining);
};

export const validateOrderEnd = ({ orders = [] }: State, command: EndOrderCommand): string[] => {
  if (orders.some(isEndedBy(command))) return [];
  const kind = command.alsoEnds ? undefined : command.order;
  return [`no active ${kind ?? 'operator'} override at ${formatTargets(command)}`];
};

/**
 * Returns the reasons why an operator override is invalid at one intersection. The description of
 * the intersection is undefined if it has no registered node.
 */
export const validateOrder = (
  { orders = [] }: State,
  { intersection, order, of, on, value, untilMs, forMs }: GiveOrderCommand,
  description: Intersection | undefined,
): string[] => {
  const { stages = [], groups = [] } = description ?? {};
  const problems: string[] = [];
  const requireTarget = (kind: string, ids: readonly string[]) => {
    if (of === undefined) problems.push(`specify the ${kind}: ${ids.join(', ')}`);
    else if (description && !ids.includes(of)) {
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
  if (forMs !== undefined && untilMs === undefined)
    problems.push('a duration requires an end time');
  if (order === 'sensitivity' && (of === undefined || value === undefined)) {
    problems.push('specify the sensor and its sensitivity');
  }
  const activeOrders = orders.filter((active) => active.intersection === intersection);
  if (activeOrders.length >= ORDERS_MAX)
    problems.push(`the intersection already has the maximum of ${ORDERS_MAX} active overrides`);
  return problems;
};
