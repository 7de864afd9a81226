/**
 * Tracks the operator overrides (`order`) that are active at this node's intersection and publishes
 * them to the machines that execute them.
 *
 * *Expiry.* Overrides expire by this host's wall clock, so they expire on time even while the node
 * is partitioned. The clock is polled every minute, because it may be corrected. If a power cut has
 * set the clock back, the override lasts longer. That is the safer outcome, because crews may be
 * working in the intersection. Expired overrides are removed from the replicated state.
 *
 * *Forced inputs.* An override that forces a sensor or push button must expire within the limit in
 * the district file. The node treats an override with a later expiry as invalid, regardless of its
 * author, because a forgotten forced input would feed false data to signal control indefinitely.
 *
 * *Restart.* Overrides from the stored log stay active until the commit index has reached the end
 * of the stored log. Otherwise an older snapshot could briefly interrupt a flashing override.
 */
import { assertEvent, enqueueActions, setup } from 'xstate';
import type { Emitted, FactOf } from '../../protocol/cluster/event.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { isForcingOrder } from '../replicated-state/orders.ts';
import type { StoredOrders } from './stored-orders.ts';

/** Interval at which the wall clock is polled while any operator override has an expiry time. */
const CLOCK_POLL_INTERVAL_MS = 60_000;
const POLL_TIMER_ID = 'orders:look';

/** Tolerated skew between the clocks of operators and nodes. */
const CLOCK_SKEW_MS = 600_000;

export interface OrdersInput {
  readonly intersection: Intersection | null;
  /**
   * Maximum time for which an operator override may force the value of an input. An override that
   * requests a longer duration never becomes active.
   */
  readonly forcedMsMax?: number;
  readonly stored: StoredOrders;
}

export interface Context extends OrdersInput {
  /** All operator overrides for the intersection, according to the log entries known so far. */
  readonly orders: readonly Order[];
  /**
   * True once the commit index has reached the end of the log that the node loaded from disk at
   * start-up.
   */
  readonly isCaughtUp: boolean;
  /** The active operator overrides that were last published in `orders.changed`. */
  readonly activeOrders: readonly Order[];
}

export type Events =
  | FactOf<'membership.settled' | 'clock.due' | 'clock.told'>
  | FactOf<'replica.committed' | 'replica.restored'>;

const areOrdersEqual = (a: readonly Order[], b: readonly Order[]): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

const hasExpiry = ({ untilMs }: Order): boolean => untilMs !== undefined;

/**
 * State machine that tracks the operator overrides for one intersection.
 *
 * It follows the replicated log and emits `orders.changed` whenever the set of active overrides
 * changes. When an override expires, it requests an `order.end` log entry. Its input is the
 * intersection, the overrides found in the stored log, and the maximum duration of a forced input.
 */
export const ordersMachine = setup({
  types: {} as { input: OrdersInput; context: Context; events: Events; emitted: Emitted },
  guards: {
    hasNoIntersection: ({ context }) => context.intersection === null,
    isPollTimer: ({ event }) => {
      assertEvent(event, 'clock.due');
      return event.id === POLL_TIMER_ID;
    },
    /** Skips the log entries that do not affect operator overrides. Most entries do not. */
    affectsOrders: ({ context, event }) => {
      assertEvent(event, 'replica.committed');
      if (!context.isCaughtUp) return true;
      const { kind } = event.command;
      return kind === 'order.give' || kind === 'order.end';
    },
  },
  actions: {
    updateFromLog: enqueueActions(({ context, event, enqueue }) => {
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
    /**
     * Publishes the active overrides and removes expired ones. Reads the wall clock only if an
     * override has an expiry time.
     */
    publishOrders: enqueueActions(({ context, event, enqueue }) => {
      const { orders, activeOrders, intersection } = context;
      const wallMs = event.type === 'clock.told' ? event.wallMs : undefined;
      if (orders.some(hasExpiry) && wallMs === undefined) {
        enqueue.emit({ type: 'clock.ask' });
        return;
      }
      const nowMs = wallMs ?? 0;
      const forcedUntilMs =
        nowMs + (context.forcedMsMax ?? Number.POSITIVE_INFINITY) + CLOCK_SKEW_MS;
      const isExpired = ({ order, untilMs }: Order) =>
        untilMs !== undefined &&
        (untilMs <= nowMs || (isForcingOrder({ order }) && untilMs > forcedUntilMs));
      const remaining = orders.filter((order) => !isExpired(order));
      for (const { order, of, untilMs } of orders.filter(isExpired)) {
        if (!intersection || untilMs === undefined) continue;
        const fields = { order, ...(of !== undefined && { of }), untilMs };
        const command = { kind: 'order.end' as const, intersection: intersection.id, ...fields };
        enqueue.emit({ type: 'replica.request', owner: 'orders', ticket: 1, command });
      }
      const expiryTimes = remaining.flatMap(({ untilMs }) =>
        untilMs === undefined ? [] : [untilMs],
      );
      if (orders.some(hasExpiry)) {
        const nextMs = Math.min(
          CLOCK_POLL_INTERVAL_MS,
          ...expiryTimes.map((untilMs) => untilMs - nowMs),
        );
        enqueue.emit({ type: 'clock.wake', id: POLL_TIMER_ID, atMs: event.at + nextMs });
      }
      if (areOrdersEqual(remaining, activeOrders)) return;
      enqueue.assign({ activeOrders: remaining });
      enqueue.emit({ type: 'orders.changed', orders: [...remaining] });
    }),
  },
}).createMachine({
  id: 'orders',
  context: ({ input }) => ({
    ...input,
    orders: input.stored.orders,
    isCaughtUp: input.stored.index === 0,
    activeOrders: [],
  }),
  initial: 'starting',
  states: {
    starting: {
      always: { guard: 'hasNoIntersection', target: 'idle' },
      on: {
        // The node sends no lamp commands until it has verified that its id is unique
        // (`membership.settled`), so operator overrides need not be published earlier.
        'membership.settled': { target: 'following', actions: 'publishOrders' },
        'replica.committed': { guard: 'affectsOrders', actions: 'updateFromLog' },
        'replica.restored': { actions: 'updateFromLog' },
      },
    },
    following: {
      on: {
        'replica.committed': {
          guard: 'affectsOrders',
          actions: ['updateFromLog', 'publishOrders'],
        },
        'replica.restored': { actions: ['updateFromLog', 'publishOrders'] },
        'clock.due': { guard: 'isPollTimer', actions: 'publishOrders' },
        'clock.told': { actions: 'publishOrders' },
      },
    },
    idle: {},
  },
});
