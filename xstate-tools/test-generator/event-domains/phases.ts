/**
 * Test generator inputs for the stage controller (`phases`): lamp reports and lamp failures, calls,
 * plans and sensor data.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { EventDomain } from '../event-domain.ts';
import type { MachineEvent, Move } from '../machine-run.ts';
import {
  callStartedEvent,
  committedEvent,
  messageFrom,
  plan,
  receive,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  stall,
  timing,
  wait,
} from './shared-values.ts';

const input = { id: 'b', timing };
const lampsShown = (p: string, q: string): MachineEvent => ({
  type: 'lamps.shown',
  lamps: { p, q },
});
const scheduleReported = (driver: { greenUntilMs: number; isArmed: boolean }): MachineEvent => {
  const { greenUntilMs, isArmed } = driver;
  const p = [
    { lamp: 'red', untilMs: -20_000 },
    { lamp: 'green', untilMs: greenUntilMs },
    { lamp: 'amber', untilMs: greenUntilMs + 3_000 },
  ];
  return { type: 'lamps.scheduleReported', schedule: { nowMs: 600, timelines: { p }, isArmed } };
};
const fixedTimeIntersection: Intersection = { ...soleIntersection, control: 'fixed' };
const actuatedIntersection: Intersection = {
  ...soleIntersection,
  control: 'actuated',
  groups: soleIntersection.groups.map((one) => (one.id === 'q' ? { ...one, onCall: true } : one)),
};
/** The first green begins beyond the lamp driver's horizon, so its sequence is renewed. */
const joinedLight: Intersection = { ...fixedTimeIntersection, intergreensS: { p: { q: 400 } } };
const arrivalsExpected = (overrides: object): MachineEvent => ({
  type: 'arrivals.expected',
  sensing: 'vehicles',
  stepS: 1,
  lanes: [],
  flows: [],
  inside: 0,
  stuck: [],
  barred: [],
  overdue: [],
  ...overrides,
});
const approachingTraffic = (group: string) => ({
  lanes: [{ lane: 'l', vehicles: [{ groups: [group], etaS: 1, waitedS: 5 }] }],
  flows: [{ group, perS: 0.2 }],
});
const preempt = (group: string) =>
  committedEvent({ kind: 'preempt.call', id: 'fire', intersection: 'x', group, forS: 30 }, 5);
const preemptionCleared = committedEvent({ kind: 'preempt.clear', id: 'fire' }, 7);
const transitPriority = (group: string, forS: number) =>
  committedEvent({ kind: 'priority.call', id: 'bus', intersection: 'x', group, forS }, 6);

const ordersChanged = (...orders: readonly Pick<Order, 'order' | 'of'>[]): MachineEvent => ({
  type: 'orders.changed',
  orders: orders.map((order) => ({ intersection: 'x', ...order })),
});

const lampsReady = receive({ type: 'lamps.ready' });
const lampsLost = receive({ type: 'lamps.lost', reason: 'a reason' });
const inputActivated = (kind: 'call' | 'preempt') =>
  receive({ type: 'lamps.input', input: kind, group: 'p', active: true });
const stageOrdered = receive(ordersChanged({ order: 'stage', of: 'Q' }));
const allRed = receive(lampsShown('red', 'red'));
const beforeFirstGreen: readonly Move[] = [lampsReady, allRed, wait, wait];
/** Events after which the first signal group is green. */
const firstGreen: readonly Move[] = [...beforeFirstGreen, receive(lampsShown('green', 'red'))];
const statusRequested = receive(
  messageFrom('a', { type: 'phases.ask', reply: { host: '127.0.0.1', port: 7000 }, forMs: 60_000 }),
);

const greenWithTraffic: readonly Move[] = [
  ...firstGreen,
  receive(arrivalsExpected(approachingTraffic('p'))),
];
const firstAmber: readonly Move[] = [
  ...firstGreen,
  wait,
  wait,
  receive(lampsShown('amber', 'red')),
];

export const phases: EventDomain = {
  starts: {
    'a node': { ...input, intersection: soleIntersection },
    'a node with fixed-time control': { ...input, intersection: fixedTimeIntersection },
    'a node with actuated control': { ...input, intersection: actuatedIntersection },
    'a node with a fallback cycle': {
      ...input,
      intersection: soleIntersection,
      fallbackCycle: true,
    },
    'a node with a long intergreen': { ...input, intersection: joinedLight },
    'a node with a shared intersection': { ...input, intersection: sharedIntersection },
    'a node without lamps': { ...input, intersection: null },
  },
  leaves: [
    'calls.started',
    'replica.committed',
    'replica.restored',
    'arrivals.expected',
    'lamps.shown',
    'lamps.scheduleReported',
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
    lampsShown('red', 'red'),
    lampsShown('green', 'red'),
    lampsShown('red', 'green'),
    { type: 'lamps.scheduleReported' },
    scheduleReported({ greenUntilMs: 20_000, isArmed: true }),
    scheduleReported({ greenUntilMs: -10_000, isArmed: true }),
    scheduleReported({ greenUntilMs: -10_000, isArmed: false }),
    committedEvent({ kind: 'plan.adopt', plan }, 3),
    restoredEvent({ plan }),
    preempt('p'),
    preempt('q'),
    preempt('r'),
    callStartedEvent('q'),
    preemptionCleared,
    transitPriority('p', 20),
    transitPriority('q', 20),
    arrivalsExpected(approachingTraffic('p')),
    arrivalsExpected(approachingTraffic('q')),
    arrivalsExpected({ ...approachingTraffic('q'), inside: 1 }),
    arrivalsExpected({ sensing: 'loops' }),
    ordersChanged(),
    ordersChanged({ order: 'flash' }),
    ordersChanged({ order: 'fixed' }),
  ],
  openings: [
    firstGreen,
    [lampsReady, wait],
    [...firstGreen, receive(preempt('p')), wait],
    [...firstGreen, receive(transitPriority('p', 20)), wait],
    greenWithTraffic,
    [...greenWithTraffic, receive(preempt('p'))],
    [...greenWithTraffic, receive(preempt('p')), wait],
    [...greenWithTraffic, receive(preempt('q')), wait],
    [...greenWithTraffic, receive(transitPriority('p', 20)), wait],
    [...firstGreen, receive(preempt('p')), wait, receive(preempt('q')), wait],
    [...firstGreen, receive(preempt('p')), wait, receive(preemptionCleared), wait, wait],
    [...firstGreen, wait, receive(preempt('p')), wait],
    [...greenWithTraffic, stall(5_100), receive(arrivalsExpected(approachingTraffic('q')))],
    [
      ...greenWithTraffic,
      stall(5_100),
      receive(arrivalsExpected(approachingTraffic('q'))),
      receive(preempt('r')),
    ],
    [...firstGreen, wait],
    [...firstGreen, wait, receive(preempt('r'))],
    firstAmber,
    [...firstAmber, receive(preempt('r')), wait],
    [...firstAmber, stall(4_200)],
    [...firstAmber, wait],
    [...firstAmber, wait, stall(1_200)],
    [...firstAmber, wait, receive(preempt('r'))],
    // Scenario: a preemption call arrives too late to replace the lamp sequence that was already
    // sent to the lamp driver.
    ...['p', 'r'].map((group) => [
      ...greenWithTraffic,
      stall(5_100),
      receive(arrivalsExpected(approachingTraffic('q'))),
      receive(preempt(group)),
      stall(5_000),
      wait,
    ]),
    [
      ...greenWithTraffic,
      receive(transitPriority('q', 20)),
      wait,
      receive(arrivalsExpected(approachingTraffic('p'))),
    ],
    [...firstGreen, receive(transitPriority('q', 20)), wait, wait, wait, wait],
    [lampsReady, receive(lampsShown('flashingAmber', 'flashingAmber')), wait],
    // Scenario: the lamp driver reports a green later than expected.
    [...beforeFirstGreen, stall(2_000), receive(lampsShown('green', 'red'))],
    [...firstGreen, lampsLost, lampsReady, allRed, wait],
    // The preemption call expires before the node serves it.
    [lampsReady, receive(preempt('p')), stall(31_000), wait],
    [...firstGreen, statusRequested, receive(preempt('p')), wait],
    [...firstGreen, receive(ordersChanged({ order: 'dark' })), wait],
    [...firstGreen, stageOrdered, wait],
  ],
  cases: [
    // A green begins, and serves a detector's call.
    [inputActivated('call'), ...beforeFirstGreen],
    // A green begins while a bus waits for another.
    [lampsReady, allRed, wait, receive(transitPriority('q', 20)), wait, wait],
    // The sensors fail while they extend a green, shortly before the waiting limit.
    [
      ...greenWithTraffic,
      stall(161_000),
      receive(arrivalsExpected(approachingTraffic('p'))),
      receive({ type: 'arrivals.lost', reason: 'a reason' }),
    ],
    // A preempt input ends with the connection to the lamp driver.
    [lampsReady, inputActivated('preempt'), lampsLost],
    // An operator requests a stage while none is running.
    [stageOrdered],
    [lampsReady, stageOrdered],
    // An operator requests a stage while the lamps flash, and ends the flash.
    [
      lampsReady,
      receive(ordersChanged({ order: 'flash' })),
      wait,
      receive(ordersChanged({ order: 'flash' }, { order: 'stage', of: 'Q' })),
      stageOrdered,
    ],
    // A preemption call is repeated while its green is held.
    [
      ...firstGreen,
      statusRequested,
      receive(preempt('p')),
      wait,
      stall(1_000),
      receive(preempt('p')),
      wait,
    ],
  ],
};
