/**
 * Gives and ends operator overrides (`protocol/district/log/operator-orders.ts`), and converts between
 * them and the values of their registers. After a merge, a timed override suspends the concurrent
 * ones that rank below it.
 */

import { readAudit } from '../../../protocol/cluster/audit.ts';
import { MEMBERS_MAX } from '../../../protocol/cluster/log-commands.ts';
import { omit } from '../../../protocol/collections.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import {
  ORDERS_MAX,
  type Order,
  type OrderKind,
  orderedLamps,
  SUSPENDED_MAX,
  targetsOf,
} from '../../../protocol/district/log/operator-orders.ts';
import { formatTargets } from '../../../protocol/district/log/order-text.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Register } from '../registers/register-definition.ts';
import {
  type KnownTarget,
  rankValues,
  registerKeyOf,
  type Value,
} from '../registers/register-values.ts';
import { type CommandHandlers, validateIntersection } from './command-handler.ts';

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

const validateOrderEnd = ({ orders = [] }: State, command: EndOrderCommand): string[] => {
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

/** Checks an override at every intersection that it names. One problem invalidates the command. */
const validateOrderTargets = (state: State, command: GiveOrderCommand): string[] => {
  const targets = targetsOf(command);
  if ((state.orders?.length ?? 0) + targets.length > MEMBERS_MAX * ORDERS_MAX) {
    return ['the district already has the maximum number of active overrides'];
  }
  return targets.flatMap((intersection) => {
    const found = descriptionOf(state, intersection);
    return found || command.allowsAbsent
      ? validateOrder(state, { ...command, intersection }, found)
      : validateIntersection(state, { intersection });
  });
};

export const orderTargetOf = (order: Pick<Order, 'intersection' | 'order' | 'of'>): KnownTarget =>
  isLampOrder(order)
    ? ['order', order.intersection, 'lamps']
    : ['order', order.intersection, order.order, order.of ?? ''];

export const overrideHandlers: CommandHandlers<'order.give' | 'order.end'> = {
  'order.give': {
    validate: validateOrderTargets,
    apply: applyOrder,
    writes: {
      listTargets: (command) =>
        targetsOf(command).map((intersection) => orderTargetOf({ ...command, intersection })),
      contentOf: ({ order, of, on, value, untilMs }) => [order, of, on, value, untilMs],
    },
  },
  'order.end': {
    validate: validateOrderEnd,
    apply: endOrders,
    writes: {
      // An expiry is no operator's command, so it only marks the value as ended.
      listTargets: (command, { before: { orders = [] } }) =>
        command.untilMs === undefined ? orders.filter(isEndedBy(command)).map(orderTargetOf) : [],
      contentOf: () => undefined,
    },
  },
};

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

export const putOrderInForce = (state: State, { target, values, held }: Register): State => {
  const description = descriptionOf(state, target[1] ?? '');
  const nodes = description ? nodesOf(description) : [];
  const kept = held.filter(({ keptBy }) => keptBy?.some((node) => nodes.includes(node)));
  const { orders = [] } = state;
  const key = registerKeyOf({ target });
  const present = orders.find(
    (order) =>
      order.intersection === target[1] && registerKeyOf({ target: orderTargetOf(order) }) === key,
  );
  const order = selectOrder([...values, ...kept], present);
  return withOrders(state, [...orders.filter((one) => one !== present), ...(order ? [order] : [])]);
};
