/**
 * Event domain of the stage controller (`phases`): lamp reports and lamp failures, calls, plans and
 * sensor data.
 */
import type { Order } from '../../../protocol/cluster/orders.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { EventDomain } from '../event-domain.ts';
import type { MachineEvent, Move } from '../machine-run.ts';
import {
  committed,
  hear,
  messageFrom,
  plan,
  restored,
  sharedIntersection,
  soleIntersection,
  stall,
  timing,
  wait,
} from './shared-values.ts';

const node = { id: 'b', timing };
const lamps = (p: string, q: string): MachineEvent => ({ type: 'lamps.shown', lamps: { p, q } });
const timed: Intersection = { ...soleIntersection, control: 'fixed' };
const expected = (rest: object): MachineEvent => ({
  type: 'arrivals.expected',
  sensing: 'vehicles',
  stepS: 1,
  lanes: [],
  flows: [],
  inside: 0,
  stuck: [],
  barred: [],
  overdue: [],
  ...rest,
});
const coming = (group: string) => ({
  lanes: [{ lane: 'l', vehicles: [{ groups: [group], etaS: 1, waitedS: 5 }] }],
  flows: [{ group, perS: 0.2 }],
});
const preempt = (group: string) =>
  committed({ kind: 'preempt.call', id: 'fire', intersection: 'x', group, forS: 30 }, 5);
const cleared = committed({ kind: 'preempt.clear', id: 'fire' }, 7);
const transit = (group: string, forS: number) =>
  committed({ kind: 'priority.call', id: 'bus', intersection: 'x', group, forS }, 6);

const ordered = (...orders: readonly Pick<Order, 'order' | 'of'>[]): MachineEvent => ({
  type: 'orders.changed',
  orders: orders.map((order) => ({ intersection: 'x', ...order })),
});

const ready = hear({ type: 'lamps.ready' });
const dark = hear(lamps('red', 'red'));
const early: readonly Move[] = [ready, dark, wait, wait];
/** Reaches the state in which the first green is lit. */
const green: readonly Move[] = [...early, hear(lamps('green', 'red'))];
const asked = hear(
  messageFrom('a', { type: 'phases.ask', reply: { host: '127.0.0.1', port: 7000 }, forMs: 60_000 }),
);

const sensing: readonly Move[] = [...green, hear(expected(coming('p')))];
const amber: readonly Move[] = [...green, wait, wait, hear(lamps('amber', 'red'))];

export const phases: EventDomain = {
  starts: {
    'a node': { ...node, intersection: soleIntersection },
    'a node with fixed-time control': { ...node, intersection: timed },
    'a node with a shared intersection': { ...node, intersection: sharedIntersection },
    'a node without lamps': { ...node, intersection: null },
  },
  leaves: [
    'replica.committed',
    'replica.restored',
    'arrivals.expected',
    'lamps.shown',
    'orders.changed',
  ],
  values: {
    'lamps.ready boundMs': [undefined],
    'lamps.input group': ['q', 'p', 'z'],
    'lamps.input input': ['preempt', 'call'],
    'timekeeper.synced offsetMs': [0, 7_000],
    'timekeeper.synced boundMs': [5],
    'timekeeper.synced term': [1],
    'phases.ask forMs': [5_000],
    'phases.ask alarms': [undefined],
    'phases.ask forecast': [undefined],
    'phases.ask reply': [{ host: '127.0.0.1', port: 7000 }],
  },
  events: [
    lamps('red', 'red'),
    lamps('green', 'red'),
    lamps('red', 'green'),
    committed({ kind: 'plan.adopt', plan }, 3),
    restored({ plan }),
    preempt('p'),
    preempt('q'),
    preempt('r'),
    cleared,
    transit('p', 20),
    transit('q', 20),
    expected(coming('p')),
    expected(coming('q')),
    expected({ ...coming('q'), inside: 1 }),
    expected({ sensing: 'loops' }),
    ordered(),
    ordered({ order: 'flash' }),
    ordered({ order: 'fixed' }),
  ],
  openings: [
    green,
    [...green, hear(preempt('p')), wait],
    [...green, hear(transit('p', 20)), wait],
    sensing,
    [...sensing, hear(preempt('p'))],
    [...sensing, hear(preempt('p')), wait],
    [...sensing, hear(preempt('q')), wait],
    [...sensing, hear(transit('p', 20)), wait],
    [...green, hear(preempt('p')), wait, hear(preempt('q')), wait],
    [...green, hear(preempt('p')), wait, hear(cleared), wait, wait],
    [...green, wait, hear(preempt('p')), wait],
    [...sensing, stall(5_100), hear(expected(coming('q')))],
    [...sensing, stall(5_100), hear(expected(coming('q'))), hear(preempt('r'))],
    [...green, wait],
    [...green, wait, hear(preempt('r'))],
    amber,
    [...amber, hear(preempt('r')), wait],
    [...amber, stall(4_200)],
    [...amber, wait],
    [...amber, wait, stall(1_200)],
    [...amber, wait, hear(preempt('r'))],
    // The preemption arrives too late to replace the lamp sequence that was already sent.
    ...['p', 'r'].map((group) => [
      ...sensing,
      stall(5_100),
      hear(expected(coming('q'))),
      hear(preempt(group)),
      stall(5_000),
      wait,
    ]),
    [...sensing, hear(transit('q', 20)), wait, hear(expected(coming('p')))],
    [...green, hear(transit('q', 20)), wait, wait, wait, wait],
    [ready, hear(lamps('flashingAmber', 'flashingAmber')), wait],
    // The lamp driver switches to green late.
    [...early, stall(2_000), hear(lamps('green', 'red'))],
    [...green, hear({ type: 'lamps.lost', reason: 'a reason' }), ready, dark, wait],
    // The preemption call expires before the node serves it.
    [ready, hear(preempt('p')), stall(31_000), wait],
    [...green, asked, hear(preempt('p')), wait],
    [...green, hear(ordered({ order: 'dark' })), wait],
    [...green, hear(ordered({ order: 'stage', of: 'Q' })), wait],
  ],
};
