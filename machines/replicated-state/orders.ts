/** Applies and checks orders (`protocol/cluster/orders.ts`). Pure helpers for `apply-command.ts`. */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import {
  ORDERS_MAX,
  type Order,
  type OrderKind,
  orderedLamps,
} from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';

type Give = Extract<Command, { kind: 'order.give' }>;
type End = Extract<Command, { kind: 'order.end' }>;

const LAMP_ORDERS: readonly OrderKind[] = ['flash', 'dark', 'stage'];
const FORCED: readonly OrderKind[] = ['sensor', 'input', 'output'];

/** Whether the order decides what all lamps of the intersection show. */
export const isLampOrder = ({ order }: Pick<Order, 'order'>): boolean =>
  LAMP_ORDERS.includes(order);

/** Whether the order puts the word of people in the place of hardware. */
export const isForced = ({ order }: Pick<Order, 'order'>): boolean => FORCED.includes(order);

/** Whether a new order takes the place of one that stands. */
const replaces = (next: Order, former: Order): boolean => {
  if (next.intersection !== former.intersection) return false;
  if (isLampOrder(next)) return isLampOrder(former);
  return next.order === former.order && next.of === former.of;
};

const isEnded = ({ intersection, order, of, untilMs }: End, standing: Order): boolean =>
  standing.intersection === intersection &&
  (order === undefined || standing.order === order) &&
  (of === undefined || standing.of === of) &&
  (untilMs === undefined || standing.untilMs === untilMs);

/** Without orders the field is left out, so that the state equals one that never had any. */
export const withOrders = (state: State, standing: readonly Order[]): State => {
  const { orders: _, ...rest } = state;
  return standing.length > 0 ? { ...rest, orders: [...standing] } : rest;
};

export const giveOrder = (state: State, { kind: _, ...order }: Give): State => {
  const { orders = [] } = state;
  const former = orders.find((one) => replaces(order, one));
  // Who has left the signals need not do it again.
  const ready = orderedLamps([order]) && former?.ready && { ready: former.ready };
  return withOrders(state, [...orders.filter((one) => one !== former), { ...order, ...ready }]);
};

export const endOrders = (state: State, command: End): State =>
  withOrders(
    state,
    (state.orders ?? []).filter((standing) => !isEnded(command, standing)),
  );

export const endProblems = ({ orders = [] }: State, command: End): string[] =>
  orders.some((standing) => isEnded(command, standing))
    ? []
    : [`no ${command.order ?? 'order'} stands at ${command.intersection}`];

/** Why an order cannot be given at an intersection that exists. */
export const giveProblems = (
  { orders = [] }: State,
  { intersection, order, of, on, value, untilMs }: Give,
  { stages, groups }: Intersection,
): string[] => {
  const problems: string[] = [];
  const known = (what: string, ids: readonly string[]) => {
    if (of === undefined) problems.push(`name the ${what}: ${ids.join(', ')}`);
    else if (!ids.includes(of)) {
      problems.push(`no ${what} ${of} at ${intersection}; it has ${ids.join(', ')}`);
    }
  };
  if (order === 'stage') {
    known(
      'stage',
      stages.map(({ id }) => id),
    );
  }
  if (order === 'input') {
    known(
      'input',
      groups.flatMap(({ id }) => [`preempt:${id}`, `call:${id}`]),
    );
  }
  if (isForced({ order })) {
    if (of === undefined) problems.push(`name the ${order}`);
    if (on === undefined) problems.push('say whether it is forced on or off');
    if (untilMs === undefined) problems.push('what is forced needs an end');
  }
  if (order === 'sensitivity' && (of === undefined || value === undefined)) {
    problems.push('name the sensor and how sensitive it is to be');
  }
  const here = orders.filter((standing) => standing.intersection === intersection);
  if (here.length >= ORDERS_MAX) problems.push(`${ORDERS_MAX} orders stand there already`);
  return problems;
};
