/**
 * Tests the stage controller under operator overrides: flashing, dark, a held stage and fixed-time
 * control.
 */
import { describe, expect, test } from 'vitest';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { SensedIntersection } from './sensed-intersection.ts';
import { traffic } from './traffic-estimates.ts';
import { adopt, type ControllerRunner, greensOf, plan, ready } from './two-stage-intersection.ts';

const setOrders = (runner: ControllerRunner, ...orders: Pick<Order, 'order' | 'of'>[]): Emitted[] =>
  runner.send({
    type: 'orders.changed',
    orders: orders.map((order) => ({ intersection: 'x', ...order })),
  });

const flashes = (emitted: readonly Emitted[]) =>
  emitted.flatMap((event) =>
    event.type === 'lamps.show' && event.flash ? [event.flash.lamps] : [],
  );
const sequences = (emitted: readonly Emitted[]) =>
  emitted.filter((event) => event.type === 'lamps.show' && !event.flash);

describe('a flashing or dark override', () => {
  test.each([
    ['flash', 'amber'],
    ['dark', 'dark'],
  ] as const)('repeats the %s command to the driver and sends no sequences', (order, lamps) => {
    const runner = ready();
    runner.pass(30_000);
    expect(flashes(setOrders(runner, { order }))).toEqual([lamps]);
    const emitted = runner.pass(300_000);
    expect(flashes(emitted)).toHaveLength(10);
    expect(sequences(emitted)).toEqual([]);
  });

  test('takes precedence over a preemption', () => {
    const runner = ready();
    setOrders(runner, { order: 'flash' });
    runner.pass(30_000);
    runner.send({ type: 'lamps.input', input: 'preempt', group: 'a', active: true });
    expect(sequences(runner.pass(60_000))).toEqual([]);
  });

  test('takes effect immediately after a node restart', () => {
    const runner = ready();
    setOrders(runner, { order: 'flash' });
    expect(flashes(runner.pass(1_000))).toEqual(['amber']);
    expect(greensOf(runner)).toEqual([]);
  });

  test('ends with all-red, like a normal start-up', () => {
    const runner = ready();
    setOrders(runner, { order: 'flash' });
    runner.pass(30_000);
    setOrders(runner);
    expect(sequences(runner.pass(1_000))).toHaveLength(1);
    expect(greensOf(runner)).toEqual([]);
    runner.pass(10_000);
    expect(greensOf(runner)).toHaveLength(1);
  });
});

describe('a stage override', () => {
  test('holds the stage until the next order, and the plan resumes when the override ends', () => {
    const runner = ready();
    runner.send(adopt(plan(20, 20)));
    runner.pass(10_000);
    setOrders(runner, { order: 'stage', of: 'B' });
    runner.pass(30_000);
    const sinceMs = runner.nowMs;
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'B', mode: 'manual' });
    runner.send({ type: 'lamps.shown', lamps: { a: 'red', b: 'green' } });
    runner.pass(200_000);
    expect(greensOf(runner, sinceMs)).toEqual([]);
    setOrders(runner, { order: 'stage', of: 'A' });
    runner.pass(10_000);
    expect(greensOf(runner, sinceMs)).toMatchObject([{ stage: 'A' }]);
    setOrders(runner);
    runner.pass(60_000);
    expect(greensOf(runner, sinceMs).map(({ stage }) => stage)).toEqual(['A', 'B', 'A', 'B']);
  });

  test('yields to a preemption', () => {
    const runner = ready();
    setOrders(runner, { order: 'stage', of: 'B' });
    runner.pass(60_000);
    runner.send({ type: 'lamps.input', input: 'preempt', group: 'a', active: true });
    runner.pass(20_000);
    expect(greensOf(runner).at(-1)).toMatchObject({ stage: 'A', mode: 'preempted' });
  });
});

test('a fixed-time override follows the plan and ignores sensors until it ends', () => {
  const site = new SensedIntersection();
  site.runner.send(adopt(plan(20, 20)));
  const busy = (second: number) => (second % 60 < 30 ? traffic([1], []) : traffic([], [1]));
  expect(new Set(site.drive(100, busy).modes)).toEqual(new Set(['adaptive']));
  const before = site.modes.length;
  setOrders(site.runner, { order: 'fixed' });
  expect(new Set(site.drive(200, busy).modes.slice(before + 1))).toEqual(new Set(['fixed']));
  const ordered = site.modes.length;
  setOrders(site.runner);
  expect(site.drive(200, busy).modes.slice(ordered + 1)).toContain('adaptive');
});
