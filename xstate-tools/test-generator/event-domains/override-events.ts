/**
 * Test generator inputs for operator overrides (`orders`): overrides with and without an expiry
 * time, across a restart, and after an older snapshot is restored.
 */
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { EventDomain } from '../event-domain.ts';
import { committedEvent, receive, restoredEvent, soleIntersection, wait } from './shared-values.ts';

const flash: Order = { intersection: 'x', order: 'flash' };
const expiringFlash = { ...flash, untilMs: 150_000, forMs: 50_000 };
const stateWith = (...orders: readonly Order[]) => ({ voters: [], members: [], orders });
const orderCommitted = (order: Order, index: number) => ({
  ...committedEvent({ kind: 'order.give', ...order }, index),
  state: stateWith(order),
});
const orderEnded = {
  ...committedEvent({ kind: 'order.end', intersection: 'x' }, 4),
  state: stateWith(),
};
const wallClockEvent = (wallMs: number) => ({ type: 'clock.told', minute: 0, wallMs });
const backlog = { type: 'replica.behind', index: 4, term: 1, orders: [] };
const settled = receive({ type: 'membership.settled' });

export const orders: EventDomain = {
  starts: {
    'a node': { intersection: soleIntersection, stored: { orders: [], index: 0, term: 0 } },
    'a restarted node': {
      intersection: soleIntersection,
      stored: { orders: [flash], index: 3, term: 1 },
    },
    'a node without lamps': { intersection: null, stored: { orders: [], index: 0, term: 0 } },
  },
  leaves: [
    'replica.committed',
    'replica.restored',
    'clock.told',
    'startup.supplied',
    'replica.behind',
  ],
  events: [
    orderCommitted(flash, 3),
    orderCommitted(expiringFlash, 3),
    orderEnded,
    { ...committedEvent({ kind: 'term.open', leader: 'b' }, 5), state: stateWith() },
    restoredEvent({ orders: [flash] }),
    { type: 'startup.supplied', orders: [flash], isContradicted: false },
    backlog,
    wallClockEvent(100_000),
    wallClockEvent(200_000),
  ],
  openings: [
    [settled, receive(backlog), receive(orderCommitted(flash, 3))],
    [settled, receive(orderCommitted(expiringFlash, 3)), receive(wallClockEvent(100_000))],
    [
      settled,
      receive(orderCommitted(expiringFlash, 3)),
      receive(wallClockEvent(100_000)),
      wait,
      receive(wallClockEvent(200_000)),
    ],
  ],
};
