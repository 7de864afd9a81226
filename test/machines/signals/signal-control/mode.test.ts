/** Tests the control mode and its reason, as the stage controller reports them. */
import { expect, test } from 'vitest';
import type { Control } from '../../../../protocol/district/district.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { only } from '../../machine-runner.ts';
import { SensedIntersection } from './sensed-intersection.ts';
import { expecting, junction, traffic } from './traffic-estimates.ts';
import {
  adopt,
  type ControllerRunner,
  plan,
  ready,
  shared,
  time,
} from './two-stage-intersection.ts';

type Event = Parameters<ControllerRunner['send']>[0];

const listReports = ({ emitted }: ControllerRunner): string[] =>
  only(
    emitted.map(({ event }) => event),
    'mode.changed',
  ).map(({ mode, reason }) => (reason ? `${mode} ${reason}` : mode));

const greens = { a: [{ fromS: 0, untilS: 25 }], b: [{ fromS: 30, untilS: 55 }] };
const steps = ['A', 'B'].map((stage) => ({ stage, greenS: 25, splitS: 30 }));
const programmed = {
  ...junction,
  groups: junction.groups.map((one) => ({
    ...one,
    movements: [{ link: 0, from: one.id, to: 'exit' }],
  })),
  programs: [{ id: 'day', offsetS: 0, steps, timetable: { cycleS: 60, greens } }],
};
const start = (control?: Control) =>
  new SensedIntersection(control, programmed).drive(10, () => traffic([0], [])).runner;

const estimate = (rest: Parameters<typeof traffic>[2] = {}) => expecting(traffic([0], [], rest));
const poor = (isSilent: boolean) =>
  estimate({ isUnreliable: true, detection: { level: 'poor', isSilent, isOverloaded: false } });
const orders = (...all: Pick<Order, 'order' | 'of'>[]): Event => ({
  type: 'orders.changed',
  orders: all.map((order) => ({ intersection: 'x', ...order })),
});
const preempt = (group: string, active = true): Event => ({
  type: 'lamps.input',
  input: 'preempt',
  group,
  active,
});
const lost: Event = { type: 'arrivals.lost', reason: 'silence' };

test.each<[string, Event, Event, string]>([
  ['fixed sensorsLost', lost, estimate(), 'adaptive'],
  ['fixed lowDetectionRate', poor(false), estimate(), 'adaptive'],
  ['fixed noDetections', poor(true), estimate(), 'adaptive'],
  ['external externalController', estimate({ requestedStage: 'A' }), estimate(), 'adaptive'],
  ['fixed override', orders({ order: 'fixed' }), orders(), 'adaptive'],
  ['manual override', orders({ order: 'stage', of: 'A' }), orders(), 'adaptive'],
  ['flash override', orders({ order: 'flash' }), orders(), 'adaptive startUp'],
  ['dark override', orders({ order: 'dark' }), orders(), 'adaptive startUp'],
  ['preempted preemption', preempt('a'), preempt('a', false), 'adaptive'],
  ['adaptive preemption', preempt('b'), preempt('b', false), 'adaptive'],
  [
    'adaptive lampDriverLost',
    { type: 'lamps.lost', reason: 'closed' },
    { type: 'lamps.ready' },
    'adaptive startUp',
  ],
  [
    'adaptive commandRejected',
    { type: 'lamps.refused', reason: 'late' },
    { type: 'node.stopping' },
    'adaptive stopping',
  ],
])('"%s" is reported at once, and only while its cause lasts', (report, begin, end, after) => {
  const runner = start();
  for (const event of [begin, end]) {
    runner.send(event);
    runner.pass(1);
  }
  expect(listReports(runner).slice(-3)).toEqual(['adaptive', report, after]);
});

test.each<[Control, string, Event[]]>([
  ['fixed', 'fixed configured', [lost]],
  ['actuated', 'actuated configured', []],
  ['actuated', 'fixed sensorsLost', [lost]],
  ['coordinated', 'actuated noPlan', []],
  ['coordinated', 'actuated noClusterTime', [adopt(plan(20, 20))]],
  ['coordinated', 'coordinated configured', [adopt(plan(20, 20)), time(0)]],
  ['adaptive', 'coordinated sensorsLost', [adopt(plan(20, 20)), time(0), lost]],
])('an intersection with %s control reports "%s"', (control, report, events) => {
  const runner = start(control);
  for (const event of events) runner.send(event);
  expect(listReports(runner).at(-1)).toBe(report);
});

test('an intersection without sensors, and a shared one, say so', () => {
  const { runner } = new SensedIntersection().drive(10, () => undefined);
  expect(listReports(runner)).toEqual(['free startUp', 'free noSensors']);
  expect(listReports(ready(shared))).toEqual(['shared sharedIntersection']);
});

test.each<[string, Event, Event]>([
  ['flash override', orders({ order: 'flash' }), orders()],
  ['dark override', orders({ order: 'dark' }), orders()],
  ['free lampDriverLost', { type: 'lamps.lost', reason: 'closed' }, { type: 'lamps.ready' }],
])('a shared intersection reports "%s" while its cause lasts', (report, begin, end) => {
  const runner = ready(shared);
  for (const event of [begin, end]) runner.send(event);
  expect(listReports(runner).slice(1)).toEqual([report, 'shared sharedIntersection']);
});

test('a sensor update that changes no condition reports nothing', () => {
  expect(only(start().send(estimate()), 'mode.changed')).toEqual([]);
});
