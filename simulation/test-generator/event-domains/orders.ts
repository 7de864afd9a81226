/**
 * Event domain of operator orders: orders with and without an expiry time, across a restart, and
 * after an older snapshot is restored.
 */
import type { Order } from '../../../protocol/cluster/orders.ts';
import type { EventDomain } from '../event-domain.ts';
import { committed, hear, restored, soleIntersection, wait } from './shared-values.ts';

const flash: Order = { intersection: 'x', order: 'flash' };
const short = { ...flash, untilMs: 150_000 };
const state = (...orders: readonly Order[]) => ({ voters: [], members: [], orders });
const ordered = (order: Order, index: number) => ({
  ...committed({ kind: 'order.give', ...order }, index),
  state: state(order),
});
const ended = { ...committed({ kind: 'order.end', intersection: 'x' }, 4), state: state() };
const told = (wallMs: number) => ({ type: 'clock.told', minute: 0, wallMs });
const settled = hear({ type: 'membership.settled' });

export const orders: EventDomain = {
  starts: {
    'a node': { intersection: soleIntersection, stored: { orders: [], index: 0, term: 0 } },
    'a restarted node': {
      intersection: soleIntersection,
      stored: { orders: [flash], index: 3, term: 1 },
    },
    'a node without lamps': { intersection: null, stored: { orders: [], index: 0, term: 0 } },
  },
  leaves: ['replica.committed', 'replica.restored', 'clock.told'],
  events: [
    ordered(flash, 3),
    ordered(short, 3),
    ended,
    { ...committed({ kind: 'term.open', leader: 'b' }, 5), state: state() },
    restored({ orders: [flash] }),
    told(100_000),
    told(200_000),
  ],
  openings: [
    [settled, hear(ordered(short, 3)), hear(told(100_000))],
    [settled, hear(ordered(short, 3)), hear(told(100_000)), wait, hear(told(200_000))],
  ],
};
