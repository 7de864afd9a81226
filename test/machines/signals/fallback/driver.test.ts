/** The lamp driver's side of the fallback cycle. */
import { expect, test } from 'vitest';
import type { FallbackCycle } from '../../../../protocol/cabinet/lamp-driver-lines.ts';
import {
  type CompactTimeline,
  crossing,
  setUpDriver,
  sharedCrossing,
  timelines,
} from '../../../cabinet/crossing.ts';

const main: CompactTimeline = ['green', 15, 'amber', 18, 'red', 40];
const createCycle = (changed: Record<string, CompactTimeline> = {}): FallbackCycle => ({
  cycleMs: 40_000,
  timelines: timelines({
    north: main,
    south: main,
    left: ['greenPermissive', ...main.slice(1)],
    east: ['red', 20, 'green', 35, 'amber', 38, 'red', 40],
    ...changed,
  }),
});

/** Returns a driver whose node has armed it, sent one green and died. */
const setUpOrphan = () => {
  const fixture = setUpDriver();
  const { driver, clock, send } = fixture;
  expect(driver.setFallback('n1', { incarnation: 1, counter: 0, cycle: createCycle() })).toEqual(
    {},
  );
  expect(send({ north: ['red', 5, 'green', 17, 'amber', 20, 'red', 30] })).toBeUndefined();
  driver.handleDisconnect(1);
  const runUntil = (seconds: number) => {
    while (clock.step(seconds * 1000));
  };
  return { ...fixture, runUntil };
};

test('the lamps join the fallback cycle at its current position when the last green has cleared', () => {
  const { runUntil, history } = setUpOrphan();
  runUntil(101);
  expect(history('east')).toBe(
    'red 0, green 22, amber 35, red 38, green 60, amber 75, red 78, green 100',
  );
});

test.each<[string, Record<string, CompactTimeline>, string]>([
  ['a conflict', { east: ['red', 10, 'green', 35, 'amber', 38, 'red', 40] }, 'conflicts with'],
  [
    'no clearance at the wrap-around',
    { east: ['red', 20, 'green', 37, 'amber', 40] },
    'red clearance',
  ],
  ['no amber at the wrap-around', { east: ['red', 20, 'green', 40] }, 'cannot follow'],
  ['a short green', { east: ['red', 20, 'green', 22, 'amber', 25, 'red', 40] }, 'shorter than'],
  ['an unserved group', { east: ['red', 40] }, 'no green'],
  ['a gap', { east: ['red', 20, 'green', 35, 'amber', 38] }, 'does not run from 0'],
])('a fallback cycle with %s is rejected', (_, changed, reason) => {
  const { driver } = setUpOrphan();
  const command = { incarnation: 2, counter: 1, cycle: createCycle(changed) };
  expect(driver.setFallback('n1', command).refused).toContain(reason);
  expect(driver.status().fallback).toBeUndefined();
});

test('a shared intersection accepts no fallback cycle', () => {
  const { driver } = setUpDriver({ intersection: sharedCrossing() });
  const cycle = { cycleMs: 40_000, timelines: timelines({ east: main }, ['east']) };
  expect(driver.setFallback('n2', { incarnation: 1, counter: 1, cycle }).refused).toContain(
    'shared',
  );
});

test('a superseded node cannot arm a cycle that its successor has withdrawn', () => {
  const { driver } = setUpOrphan();
  driver.setFallback('n1', { incarnation: 2, counter: 1 });
  expect(
    driver.setFallback('n1', { incarnation: 1, counter: 9, cycle: createCycle() }).refused,
  ).toContain('stale');
});

test.each<[string, (orphan: ReturnType<typeof setUpOrphan>) => unknown]>([
  ['a withdrawal', ({ driver }) => driver.setFallback('n1', { incarnation: 2, counter: 1 })],
  ['an order that expires', ({ order }) => order('dark', 100)],
  ['a host suspension', ({ driver }) => driver.handleSuspension(10_000)],
  ['a changeover', ({ driver }) => driver.load({ ...crossing(), maxWaitS: 99 })],
  [
    'a cleared latch',
    ({ driver }) => {
      driver.fail('a relay');
      driver.clear();
    },
  ],
  [
    'a sequence of another incarnation',
    ({ driver }) =>
      driver.accept({
        incarnation: 2,
        counter: 1,
        notAfterMs: 70_000,
        timelines: timelines({ east: ['green', 70, 'amber', 73, 'red', 80] }),
      }),
  ],
])('the fallback cycle does not resume after %s', (_, disturb) => {
  const orphan = setUpOrphan();
  orphan.runUntil(62);
  disturb(orphan);
  orphan.runUntil(300);
  expect(orphan.driver.status()).toEqual({ mode: 'flashing' });
  expect(orphan.history('north').match(/green \d+/g)).toEqual(['green 5', 'green 40']);
});

test('the cycle resumes if a node that takes over sends no sequence', () => {
  const { driver, runUntil, history } = setUpOrphan();
  runUntil(62);
  driver.setFallback('n1', { incarnation: 2, counter: 1, cycle: createCycle() });
  runUntil(101);
  expect(history('east')).toMatch(/green 60, amber 65, red 68, green 100$/);
});

test.each<[string, (fixture: ReturnType<typeof setUpDriver>) => unknown]>([
  ['its start', () => {}],
  ['a host suspension', ({ driver }) => driver.handleSuspension(10_000)],
  ['a changeover', ({ driver }) => driver.load({ ...crossing(), maxWaitS: 99 })],
  [
    'a cleared latch',
    ({ driver }) => {
      driver.fail('a relay');
      driver.clear();
    },
  ],
])('after %s, the driver leaves the first green to a node (MUTCD 4G.04)', (_, restart) => {
  for (const hasCrashed of [true, false]) {
    const fixture = setUpDriver();
    const { driver, clock, history, send } = fixture;
    restart(fixture);
    const command = { incarnation: 1, counter: 0, cycle: createCycle() };
    expect(driver.setFallback('n1', command)).toEqual({});
    if (hasCrashed) driver.handleDisconnect(1);
    while (clock.step(100_000));
    expect(driver.status().mode).toBe('flashing');
    expect(history('north') + history('east')).not.toContain('green');
    if (hasCrashed) continue;
    // The node has only hung. Its cycle stays armed, and follows its first sequence.
    expect(send({ north: ['red', 120, 'green', 135, 'amber', 138, 'red', 150] })).toBeUndefined();
    while (clock.step(145_000));
    expect(history('east')).toMatch(/green 140$/);
  }
});

test('a technician’s flash completes the green, and no node can end it', () => {
  const { driver, runUntil, history, latch, send } = setUpOrphan();
  runUntil(62);
  driver.latchAfterGreens('a technician');
  expect(send({ east: ['green', 70, 'amber', 73, 'red', 80] })).toContain('a technician');
  runUntil(300);
  expect(history('east')).toMatch(/green 60, amber 65, red 68, flashingRed 70$/);
  expect(latch.read()).toBe('a technician');
});

const takeOver = { incarnation: 2, counter: 1, cycle: createCycle(), continues: true };

test('the cycle keeps playing for a node that continues from it, however often it crashes', () => {
  const { driver, runUntil, history } = setUpOrphan();
  for (let incarnation = 2; incarnation < 40; incarnation += 1) {
    runUntil(20 + 2 * incarnation);
    driver.setFallback('n1', { ...takeOver, incarnation });
    driver.handleDisconnect(incarnation);
  }
  runUntil(101);
  expect(history('east')).toMatch(/amber 35, red 38, green 60, amber 75, red 78, green 100$/);
});

test('a node that continues still ends the cycle by withdrawing it', () => {
  const { driver, runUntil } = setUpOrphan();
  runUntil(62);
  driver.setFallback('n1', { incarnation: 2, counter: 1, continues: true });
  runUntil(100);
  expect(driver.status()).toEqual({ mode: 'flashing' });
});

test('the driver reports the actual and the scheduled lamp states, but none after a suspension', () => {
  const { driver, runUntil } = setUpOrphan();
  runUntil(62);
  expect(driver.readSchedule()?.timelines['east']?.slice(2, 7)).toEqual([
    { lamp: 'amber', untilMs: 38_000 },
    { lamp: 'red', untilMs: 60_000 },
    { lamp: 'green', untilMs: 62_000 },
    { lamp: 'green', untilMs: 75_000 },
    { lamp: 'amber', untilMs: 78_000 },
  ]);
  driver.handleSuspension(10_000);
  expect(driver.readSchedule()).toBeUndefined();
});

test.each<[string, boolean, Record<string, CompactTimeline>, string]>([
  [
    'that has not seen it',
    false,
    { east: ['green', 70, 'amber', 73, 'red', 80] },
    'missed a deadline',
  ],
  ['that cuts an amber', true, { east: ['green', 70, 'amber', 71, 'red', 80] }, 'shorter than'],
])('a sequence %s does not replace the cycle', (_, resumes, steps, reason) => {
  const { driver, runUntil } = setUpOrphan();
  runUntil(62);
  driver.setFallback('n1', takeOver);
  const sequence = { incarnation: 2, counter: 2, notAfterMs: 70_000, timelines: timelines(steps) };
  expect(driver.accept({ ...sequence, resumes }).refused).toContain(reason);
  expect(driver.status().fallback).toBe('playing');
});

test('after a late sequence, the driver accepts only one that resumes from its schedule', () => {
  const { driver, clock } = setUpDriver();
  const north = timelines({ north: ['red', 5, 'green', 17, 'amber', 20, 'red', 60] });
  const send = (counter: number, notAfterMs: number, resumes = false) =>
    driver.accept({ incarnation: 1, counter, notAfterMs, timelines: north, resumes }).refused;
  driver.setFallback('n1', { incarnation: 1, counter: 1, cycle: createCycle() });
  expect(send(2, 5_000)).toBeUndefined();
  while (clock.step(10_000));
  expect(send(3, 1_000)).toContain('too late');
  expect(send(4, 17_000)).toContain('missed a deadline');
  expect(send(5, 17_000, true)).toBeUndefined();
  expect(send(6, 17_000)).toBeUndefined();
});

/** Returns what `east` shows after a node has sent a green for `north` with a bridge, and hangs. */
const playBridge = (east: CompactTimeline, { isWithdrawn = false } = {}) => {
  const { driver, clock, history, reports } = setUpDriver();
  const north: CompactTimeline = ['red', 5, 'green', 17, 'amber', 20, 'red', 60];
  driver.setFallback('n1', { incarnation: 1, counter: 1, cycle: createCycle() });
  driver.accept({
    incarnation: 1,
    counter: 2,
    notAfterMs: 5_000,
    timelines: timelines({ north }),
    bridge: { timelines: timelines({ north, east }) },
  });
  if (isWithdrawn) driver.setFallback('n1', { incarnation: 1, counter: 3 });
  while (clock.step(61_000));
  return { shown: history('east'), reports };
};

test('a bridge runs between the sequence and the cycle, and only if the cycle is armed', () => {
  const east: CompactTimeline = ['red', 23, 'green', 40, 'amber', 43, 'red', 50];
  expect(playBridge(east).shown).toBe('red 0, green 23, amber 40, red 43, green 60');
  expect(playBridge(east, { isWithdrawn: true }).shown).toBe('red 0, flashingRed 60');
});

test('a bridge that breaks a rule is skipped', () => {
  const { shown, reports } = playBridge(['red', 21, 'green', 40, 'amber', 43, 'red', 50]);
  expect(shown).toBe('red 0, green 22, amber 35, red 38, green 60');
  expect(reports).toEqual([expect.stringContaining('red clearance of north')]);
});
