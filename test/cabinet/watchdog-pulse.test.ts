/** Tests the watchdog pulse of a lamp driver, in virtual time. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import type { Bulbs } from '../../cabinet/hardware/bulbs.ts';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import { type Hardware, memoryHardware } from '../../cabinet/hardware/hardware.ts';
import { LampOutput } from '../../cabinet/hardware/lamp-output.ts';
import { WATCHDOG_GAP_MS_MAX } from '../../cabinet/hardware/watchdog-pulse.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { crossing, timelines } from './crossing.ts';
import { quickCrossing, temporaryFolder } from './quick-district.ts';

interface Faults {
  /** Replaces the feedback of the given groups. */
  sensed?: Bulbs;
  failing?: 'light' | 'sense' | 'setWatchdog';
  lagMs?: number;
}

/** Starts a driver that shows green on `north` from 6 s to 16 s. */
const setUp = (initial: Faults = {}) => {
  const intersection = crossing();
  const clock = new VirtualClock();
  const bulbs = memoryHardware(intersection);
  const faults = { ...initial };
  const edges: { atMs: number; isHigh: boolean }[] = [];
  const history: { atMs: number; lit: Bulbs }[] = [];
  const check = (operation: Faults['failing']) => {
    if (faults.failing === operation) throw new Error('I/O error');
  };
  const hardware: Hardware = {
    light: (requested) => {
      check('light');
      bulbs.light(requested);
      history.push({ atMs: clock.now(), lit: bulbs.sense() });
    },
    sense: () => {
      check('sense');
      const visible = history.findLast(({ atMs }) => atMs <= clock.now() - (faults.lagMs ?? 0));
      return { ...(visible?.lit ?? bulbs.sense()), ...faults.sensed };
    },
    setWatchdog: (isHigh) => {
      check('setWatchdog');
      edges.push({ atMs: clock.now(), isHigh });
    },
  };
  const latch = memoryLatch();
  const onFault = (reason: string) => driver.fail(reason);
  const output: LampOutput = new LampOutput({ intersection, clock, hardware, onFault });
  const driver: Driver = createDriver({
    intersection,
    clock,
    latch,
    show: (lamps, nowMs) => output.show(lamps, nowMs),
    report: () => {},
    fault: () => output.fault(),
  });
  output.start();
  driver.accept({
    incarnation: 1,
    counter: 1,
    notAfterMs: 1e12,
    timelines: timelines({ north: ['red', 6, 'green', 16, 'amber', 19, 'red', 22] }),
  });
  return {
    ...{ clock, faults, edges, history, latch, output, driver },
    lastEdgeMs: () => edges.at(-1)?.atMs ?? Number.NaN,
    longestGapMs: () => Math.max(...edges.map(({ atMs }, k) => atMs - (edges[k - 1]?.atMs ?? 0))),
  };
};

describe('the watchdog pulse', () => {
  test('alternates every 25 ms through green, amber, red and flashing', () => {
    const { clock, edges, latch, longestGapMs, lastEdgeMs } = setUp();
    clock.run(30_000);
    expect(edges.every(({ isHigh }, k) => isHigh === (k % 2 === 0))).toBe(true);
    expect(longestGapMs()).toBe(25);
    expect(lastEdgeMs()).toBeGreaterThan(29_970);
    expect(latch.read()).toBeUndefined();
  });

  test('continues if the feedback lags by the permitted 200 ms', () => {
    const { clock, latch, longestGapMs } = setUp({ lagMs: 200 });
    clock.run(21_000);
    expect(latch.read()).toBeUndefined();
    expect(longestGapMs()).toBeLessThanOrEqual(WATCHDOG_GAP_MS_MAX - 50);
  });

  test('continues after a red bulb fails, because the driver can flash the others', () => {
    const { clock, faults, latch, lastEdgeMs } = setUp();
    clock.run(10_000);
    faults.sensed = { east: [] };
    clock.run(12_000);
    expect(latch.read()).toBe('east red is dark but switched on');
    expect(lastEdgeMs()).toBeGreaterThan(11_970);
  });

  test.each<[string, number, Faults, string]>([
    ['a green that stays lit', 15_999, { sensed: { north: ['green'] } }, 'north green is lit'],
    ['a green that lights by itself', 10_001, { sensed: { east: ['green'] } }, 'east green is lit'],
    [
      'an amber that lights by itself',
      10_024,
      { sensed: { east: ['amber'] } },
      'east amber is lit',
    ],
    ['a failed write', 10_001, { failing: 'light' }, 'I/O error'],
    ['a failed read', 10_001, { failing: 'sense' }, 'I/O error'],
    ['a failed write of the pulse', 10_001, { failing: 'setWatchdog' }, 'watchdog output'],
  ])('ends within 100 ms of %s, and stays off after the repair', (_, atMs, fault, reason) => {
    const { clock, faults, latch, lastEdgeMs } = setUp();
    clock.run(atMs);
    Object.assign(faults, fault);
    clock.run(atMs + 300);
    delete faults.sensed;
    delete faults.failing;
    clock.run(atMs + 5000);
    expect(lastEdgeMs() - atMs).toBeLessThan(100);
    expect(latch.read()).toContain(reason);
  });

  test('never starts while a green is stuck', () => {
    const { clock, edges } = setUp({ sensed: { east: ['green'] } });
    clock.run(5000);
    expect(edges).toEqual([]);
  });

  test.each([
    [WATCHDOG_GAP_MS_MAX, undefined],
    [WATCHDOG_GAP_MS_MAX + 1, 'the watchdog pulse was interrupted for 201 ms (limit 200 ms)'],
  ])('after a loop that is blocked for %i ms, the latch is: %s', (blockedMs, reason) => {
    const { clock, latch, lastEdgeMs } = setUp();
    clock.run(10_000);
    clock.stall(blockedMs);
    clock.run(12_000);
    expect(latch.read()).toBe(reason);
    expect(lastEdgeMs() > 10_000).toBe(reason === undefined);
  });

  test('a green that became due while the loop was blocked is not lit', () => {
    const { clock, history, driver } = setUp();
    clock.run(5990);
    clock.stall(400);
    clock.run(8000);
    expect(history.some(({ lit }) => lit['north']?.includes('green'))).toBe(false);
    expect(driver.lamps()['north']).toBe('flashingRed');
  });

  test('does not resume after a host suspension', () => {
    const { clock, output, latch, lastEdgeMs } = setUp();
    clock.run(10_000);
    output.handleSuspension(5000);
    clock.run(12_000);
    expect(lastEdgeMs()).toBe(10_000);
    expect(latch.read()).toContain('interrupted');
  });

  test('resumes with all heads red when an operator clears the latch', () => {
    const { clock, driver, latch, lastEdgeMs } = setUp();
    clock.run(10_000);
    clock.stall(1000);
    clock.run(15_000);
    driver.clear();
    clock.run(16_000);
    expect(lastEdgeMs()).toBe(16_000);
    expect(new Set(Object.values(driver.lamps()))).toEqual(new Set(['red']));
    expect(latch.read()).toBeUndefined();
  });

  test.each([
    [false, 12_000],
    [true, 10_000],
  ])('resumes with an exit amber, unless the driver is latched (%s)', (isLatched, edgeMs) => {
    const { clock, output, lastEdgeMs } = setUp();
    clock.run(10_000);
    clock.stall(1000);
    clock.run(12_000);
    output.show({ north: 'amber', east: 'red' }, clock.now(), { isLatched });
    expect(lastEdgeMs()).toBe(edgeMs);
  });

  test('ends when the driver closes its outputs', () => {
    const { clock, output, lastEdgeMs } = setUp();
    clock.run(1000);
    output.close();
    clock.run(2000);
    expect(lastEdgeMs()).toBe(1000);
  });
});

describe('the watchdog file', () => {
  const wire = () => {
    const folder = temporaryFolder();
    const open = () => fileHardware(folder, quickCrossing());
    expect(open().setWatchdog).toBeUndefined();
    return { folder, open, watchdog: join(folder, 'crossing', 'watchdog') };
  };

  test('is written and locked if it exists, and a failed write throws', () => {
    const { open, watchdog } = wire();
    mkdirSync(watchdog);
    writeFileSync(join(watchdog, 'value'), '0\n');
    const hardware = open();
    hardware.setWatchdog?.(true);
    expect(readFileSync(join(watchdog, 'value'), 'utf8')).toBe('1\n');
    expect(hardware.files).toContain(join(watchdog, 'value'));
    rmSync(watchdog, { recursive: true });
    expect(() => hardware.setWatchdog?.(false)).toThrow('ENOENT');
  });

  test.each([
    ['gpio17', 'export the watchdog'],
    ['crossing/east/green', 'is also the pin of east green'],
  ])('is rejected if it links to %s', { tags: 'posix' }, (target, message) => {
    const { folder, open, watchdog } = wire();
    symlinkSync(join(folder, target), watchdog);
    expect(open).toThrow(message);
  });
});
