/**
 * Knows which orders stand at this node's intersection, and tells the machines that carry them out.
 *
 * *The end.* Orders end in time of day, by the clock of this host, so that one ends as ordered while
 * the node is cut off. The clock is asked again every minute, because it may be corrected. If it was
 * lost in a power cut and shows too early a time, the order lasts longer. That is the safe side:
 * people may be working in the junction. What is over is then removed from the log.
 *
 * *What is forced* must end within a time of the district file. A later end is no order for this node,
 * whoever gave it: a sensor or button that is forgotten would mislead the signals for ever.
 *
 * *After a start* the orders of the stored log stand until the committed log is known up to its end.
 * A snapshot that is older must not end flashing for a moment.
 */
import { assertEvent, enqueueActions, setup } from 'xstate';
import type { Emitted, FactAs } from '../../protocol/cluster/event.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isForced } from '../replicated-state/orders.ts';
import type { StoredOrders } from './stored-orders.ts';

/** How often the time of day is asked for while an order has an end. */
const LOOK_MS = 60_000;
const WAKE = 'orders:look';

/** By how much the clocks of operators and nodes may differ. */
const CLOCKS_MS = 600_000;

export interface OrdersInput {
  readonly intersection: Intersection | null;
  /** The longest time for which something can be forced. An order that asks for more never stands. */
  readonly forcedMsMax?: number;
  readonly stored: StoredOrders;
}

export interface Context extends OrdersInput {
  /** All orders for the intersection, as far as the log is known. */
  readonly orders: readonly Order[];
  /** Whether the log is known at least as far as the node had it before its start. */
  readonly isCaughtUp: boolean;
  /** Those that were told last. */
  readonly standing: readonly Order[];
}

export type Events =
  | FactAs<'membership.settled' | 'clock.due' | 'clock.told'>
  | FactAs<'replica.committed' | 'replica.restored'>;

const isSame = (a: readonly Order[], b: readonly Order[]): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

const hasEnd = ({ untilMs }: Order): boolean => untilMs !== undefined;

export const ordersMachine = setup({
  types: {} as { input: OrdersInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNoIntersection: ({ context }) => context.intersection === null,
    isLook: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === WAKE;
    },
    /** Most entries order nothing. */
    isOfOrders: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      if (!context.isCaughtUp) return true;
      const { kind } = event.command;
      return kind === 'order.give' || kind === 'order.end';
    },
  },
  actions: {
    followLog: enqueueActions(({ context, event, enqueue }) => {
      assertEvent(event, ['replica.committed', 'replica.restored']);
      const { intersection, stored } = context;
      const isCaughtUp =
        context.isCaughtUp || event.index >= stored.index || event.term > stored.term;
      if (!isCaughtUp || !event.state) return;
      const { orders = [] } = event.state;
      enqueue.assign({
        isCaughtUp,
        orders: orders.filter((order) => order.intersection === intersection?.id),
      });
    }),
    /** Orders without an end need no clock. */
    tellOrders: enqueueActions(({ context, event, enqueue }) => {
      const { orders, standing, intersection } = context;
      const wallMs = event.type === 'clock.told' ? event.wallMs : undefined;
      if (orders.some(hasEnd) && wallMs === undefined) {
        enqueue.emit({ type: 'clock.ask' });
        return;
      }
      const nowMs = wallMs ?? 0;
      const forcedUntilMs = nowMs + (context.forcedMsMax ?? Number.POSITIVE_INFINITY) + CLOCKS_MS;
      const isOver = ({ order, untilMs }: Order) =>
        untilMs !== undefined &&
        (untilMs <= nowMs || (isForced({ order }) && untilMs > forcedUntilMs));
      const left = orders.filter((order) => !isOver(order));
      for (const { order, of, untilMs } of orders.filter(isOver)) {
        if (!intersection || untilMs === undefined) continue;
        const what = { order, ...(of !== undefined && { of }), untilMs };
        const command = { kind: 'order.end' as const, intersection: intersection.id, ...what };
        enqueue.emit({ type: 'replica.request', owner: 'orders', ticket: 1, command });
      }
      const ends = left.flatMap(({ untilMs }) => (untilMs === undefined ? [] : [untilMs]));
      if (orders.some(hasEnd)) {
        const nextMs = Math.min(LOOK_MS, ...ends.map((untilMs) => untilMs - nowMs));
        enqueue.emit({ type: 'clock.wake', id: WAKE, atMs: event.at + nextMs });
      }
      if (isSame(left, standing)) return;
      enqueue.assign({ standing: left });
      enqueue.emit({ type: 'orders.changed', orders: [...left] });
    }),
  },
}).createMachine({
  id: 'orders',
  context: ({ input }) => ({
    ...input,
    orders: input.stored.orders,
    isCaughtUp: input.stored.index === 0,
    standing: [],
  }),
  initial: 'starting',
  states: {
    starting: {
      always: { guard: 'hasNoIntersection', target: 'idle' },
      on: {
        // Nothing is commanded before this, so nobody has to know earlier.
        'membership.settled': { target: 'following', actions: 'tellOrders' },
        'replica.committed': { guard: 'isOfOrders', actions: 'followLog' },
        'replica.restored': { actions: 'followLog' },
      },
    },
    following: {
      on: {
        'replica.committed': { guard: 'isOfOrders', actions: ['followLog', 'tellOrders'] },
        'replica.restored': { actions: ['followLog', 'tellOrders'] },
        'clock.due': { guard: 'isLook', actions: 'tellOrders' },
        'clock.told': { actions: 'tellOrders' },
      },
    },
    idle: {},
  },
});
