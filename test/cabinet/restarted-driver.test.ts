/** Tests what a lamp driver takes over from the record of its earlier run. */
import { expect, test } from 'vitest';
import type { CommandRecord } from '../../cabinet/command-record.ts';
import { createDriver, RESTORED_DARK_MS } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { EventLoop, HostClock } from '../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { crossroad } from '../e2e/crossroads.ts';

const district = withDefaults({ name: 'town', intersections: [crossroad(1)] });
const sole = intersectionOf(district, 'n1') ?? expect.unreachable();
const { node: _, ...unassigned } = sole;
const nodes = Object.fromEntries(sole.groups.map(({ id }, k) => [id, `n${k + 1}`]));

const createCabinet = (intersection = sole) => {
  const time = new VirtualClock();
  const host = new HostClock(time);
  let record: CommandRecord = {};
  let loop: EventLoop | undefined;
  const shown = new Set<string>();
  const restart = (unread?: string) => {
    loop?.end();
    const clock = new EventLoop(host);
    loop = clock;
    shown.clear();
    const driver = createDriver({
      intersection,
      clock,
      latch: memoryLatch(),
      unread,
      commands: {
        read: () => record,
        update: (fields) => {
          record = { ...record, ...fields };
        },
      },
      show: (lamps) => {
        for (const lamp of Object.values(lamps)) shown.add(lamp);
      },
      report: () => {},
    });
    const order = (lamps: 'dark' | 'amber', incarnation: number, counter = 1) =>
      driver.flash('n1', { lamps, incarnation, counter, untilMs: clock.now() + 240_000 }).refused;
    return { driver, order };
  };
  const pass = (ms: number) => {
    const untilMs = time.now() + ms;
    while (time.step(untilMs));
  };
  return { restart, pass, shown };
};

test.each([undefined, 'late'])('a restarted driver obeys no stale node (disk: %s)', (unread) => {
  const { restart } = createCabinet();
  expect(restart().order('amber', 7)).toBeUndefined();
  const { driver, order } = restart(unread);
  if (unread) expect(order('dark', 6, 98)).toBeDefined();
  driver.updateStoredState({});
  expect(order('dark', 6, 99)).toMatch(/^stale command/);
  expect(order('amber', 7, 2)).toBeUndefined();
});

test('a restarted driver stays dark for four minutes, and then shows its fault display', () => {
  const { restart, pass, shown } = createCabinet();
  restart().order('dark', 1);
  pass(30_000);
  restart();
  pass(RESTORED_DARK_MS - 1_000);
  expect([...shown]).toEqual(['dark']);
  pass(30_000);
  expect(shown).toContain('flashingRed');
  restart();
  expect([...shown]).toEqual(['red']);
});

test('a restarted driver shows red if the dark order was replaced, or not yet shown', () => {
  const { restart, pass, shown } = createCabinet();
  restart().order('dark', 1);
  const { order } = restart();
  expect([...shown]).toEqual(['red']);
  order('dark', 1, 2);
  pass(30_000);
  order('amber', 1, 3);
  restart();
  expect([...shown]).toEqual(['red']);
});

test('a restarted driver of a shared intersection does not resume dark', () => {
  const { restart, pass, shown } = createCabinet({ ...unassigned, nodes });
  restart().order('dark', 1);
  pass(30_000);
  expect(shown).toContain('dark');
  restart();
  expect([...shown]).toEqual(['red']);
});
