/**
 * Tests the stage controller under operator overrides: flashing, dark, a held stage and fixed-time
 * control.
 */
import { describe, expect, test } from 'vitest';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { SensedIntersection } from './sensed-intersection.ts';
import { traffic } from './traffic-estimates.ts';
import { adopt, greensOf, type Playing, plan, ready } from './two-stage-intersection.ts';

const give = (play: Playing, ...orders: Pick<Order, 'order' | 'of'>[]): Emitted[] =>
  play.hear({
    type: 'orders.changed',
    orders: orders.map((order) => ({ intersection: 'x', ...order })),
  });

const flashes = (said: readonly Emitted[]) =>
  said.flatMap((event) => (event.type === 'lamps.show' && event.flash ? [event.flash.lamps] : []));
const sequences = (said: readonly Emitted[]) =>
  said.filter((event) => event.type === 'lamps.show' && !event.flash);

describe('a flashing or dark override', () => {
  test.each([
    ['flash', 'amber'],
    ['dark', 'dark'],
  ] as const)('repeats the %s command to the driver and sends no sequences', (order, lamps) => {
    const play = ready();
    play.pass(30_000);
    expect(flashes(give(play, { order }))).toEqual([lamps]);
    const said = play.pass(300_000);
    expect(flashes(said)).toHaveLength(10);
    expect(sequences(said)).toEqual([]);
  });

  test('takes precedence over a preemption', () => {
    const play = ready();
    give(play, { order: 'flash' });
    play.pass(30_000);
    play.hear({ type: 'lamps.input', input: 'preempt', group: 'a', active: true });
    expect(sequences(play.pass(60_000))).toEqual([]);
  });

  test('takes effect immediately after a node restart', () => {
    const play = ready();
    give(play, { order: 'flash' });
    expect(flashes(play.pass(1_000))).toEqual(['amber']);
    expect(greensOf(play)).toEqual([]);
  });

  test('ends with all-red, like a normal start-up', () => {
    const play = ready();
    give(play, { order: 'flash' });
    play.pass(30_000);
    give(play);
    expect(sequences(play.pass(1_000))).toHaveLength(1);
    expect(greensOf(play)).toEqual([]);
    play.pass(10_000);
    expect(greensOf(play)).toHaveLength(1);
  });
});

describe('a stage override', () => {
  test('holds the stage until the next order, and the plan resumes when the override ends', () => {
    const play = ready();
    play.hear(adopt(plan(20, 20)));
    play.pass(10_000);
    give(play, { order: 'stage', of: 'B' });
    play.pass(30_000);
    const sinceMs = play.nowMs;
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'B', mode: 'manual' });
    play.pass(200_000);
    expect(greensOf(play, sinceMs)).toEqual([]);
    give(play, { order: 'stage', of: 'A' });
    play.pass(10_000);
    expect(greensOf(play, sinceMs)).toMatchObject([{ stage: 'A' }]);
    give(play);
    play.pass(60_000);
    expect(greensOf(play, sinceMs).map(({ stage }) => stage)).toEqual(['A', 'B', 'A', 'B']);
  });

  test('yields to a preemption', () => {
    const play = ready();
    give(play, { order: 'stage', of: 'B' });
    play.pass(60_000);
    play.hear({ type: 'lamps.input', input: 'preempt', group: 'a', active: true });
    play.pass(20_000);
    expect(greensOf(play).at(-1)).toMatchObject({ stage: 'A', mode: 'preempted' });
  });
});

test('a fixed-time override follows the plan and ignores sensors until it ends', () => {
  const place = new SensedIntersection();
  place.play.hear(adopt(plan(20, 20)));
  const busy = (second: number) => (second % 60 < 30 ? traffic([1], []) : traffic([], [1]));
  expect(new Set(place.drive(100, busy).modes)).toEqual(new Set(['adaptive']));
  const before = place.modes.length;
  give(place.play, { order: 'fixed' });
  expect(new Set(place.drive(200, busy).modes.slice(before + 1))).toEqual(new Set(['fixed']));
  const ordered = place.modes.length;
  give(place.play);
  expect(place.drive(200, busy).modes.slice(ordered + 1)).toContain('adaptive');
});
