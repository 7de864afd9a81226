/**
 * Runs the lamp driver with every combination of late timers and slow bulbs, then repeats the
 * search with injected bugs, each of which must be detected. The lamp sequences omit an
 * amber: a protected turn becomes permissive when oncoming traffic gets green.
 */
import { describe, expect, test } from 'vitest';
import type * as Drivers from '../../cabinet/driver.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import {
  type Copy,
  copyOf,
  original,
  type Sabotage,
} from '../simulation/model-checker/sabotaged-copy.ts';
import { type CompactTimeline, setUpDriver } from './crossing.ts';
import { litIntervals, shortest } from './lit-intervals.ts';

/**
 * Each timer and bulb operation is either slow or fast. The test tries every combination for this
 * many operations, and repeats the pattern for later operations.
 */
const CHOICES = 9;
const SLOW_MS = 240;

type Create = typeof Drivers.createDriver;

/**
 * Runs the lamp driver with one combination of slow and fast timer and bulb operations. Returns the
 * first safety violation, or undefined if there is none.
 */
const findViolation = (create: Create, choices: number): string | undefined => {
  let made = 0;
  const isSlow = () => ((choices >> (made++ % CHOICES)) & 1) === 1;
  const switchMs = () => (isSlow() ? SLOW_MS : 0);
  const { clock, send, lit, checker, latch } = setUpDriver({ create, switchMs });
  const run = (untilMs: number) => {
    while ((clock.nextMs() ?? untilMs) < untilMs) {
      clock.run((clock.nextMs() ?? untilMs) - 0.1);
      if (isSlow()) clock.stall(SLOW_MS);
      clock.run(clock.now() + 0.1);
    }
  };
  const end = (untilS: number): CompactTimeline => [untilS, 'amber', untilS + 3, 'red', untilS + 8];
  const refusals: (string | undefined)[] = [];
  const submit = (shorts: Record<string, CompactTimeline>) => refusals.push(send(shorts));
  submit({
    north: ['red', 6, 'green', ...end(25)],
    left: ['red', 6, 'green', 11.2, 'greenPermissive', ...end(25)],
  });
  run(12_000);
  // Oncoming traffic gets green shortly after the turn becomes permissive.
  submit({
    north: ['green', ...end(25)],
    left: ['greenPermissive', ...end(25)],
    south: ['red', 12.5, 'green', ...end(25)],
  });
  run(31_000);
  submit({ east: ['red', 33.2, 'green', ...end(38.4)] });
  run(50_000);
  const [unsafe] = checker.verdict().unsafe;
  const reason = latch.read() ?? refusals.find(Boolean) ?? unsafe?.message;
  if (reason !== undefined) return reason;
  const least: [readonly Lamp[], number, string][] = [
    [['green', 'greenPermissive'], 5_000, 'green'],
    [['amber'], 3_000, 'amber'],
  ];
  for (const group of ['north', 'south', 'left', 'east']) {
    for (const [lamps, leastMs, label] of least) {
      const ms = shortest(litIntervals(lit, group, lamps));
      if (ms < leastMs - 1e-6) return `${group}: ${label} was lit for ${Math.round(ms)} ms`;
    }
  }
  return undefined;
};

const search = async ({ load }: Copy): Promise<string | undefined> => {
  const { createDriver } = (await load('cabinet/driver.ts')) as typeof Drivers;
  for (let choices = 0; choices < 2 ** CHOICES; choices += 1) {
    const violation = findViolation(createDriver, choices);
    if (violation !== undefined) return violation;
  }
  return undefined;
};

test('every green and amber lasts its minimum with any combination of late timers and slow bulbs', async () => {
  expect(await search(original)).toBeUndefined();
});

describe('mutations of the lamp driver', () => {
  test.each<[string, Sabotage, RegExp]>([
    [
      'the exhaustive test finds a violation if the lamp driver starts timing an indication before the lamps have switched',
      {
        file: 'cabinet/driver.ts',
        replace: 'this.#heads.recordSwitchTime(nowMs, readClock(this.#clock));',
        by: 'this.#heads.recordSwitchTime(nowMs, nowMs);',
      },
      /was lit for/,
    ],
    [
      'the exhaustive test finds a violation if a green that was lit late is not extended',
      {
        file: 'cabinet/heads.ts',
        replace: 'if (isFlashingDue || nowMs >= endMs) {',
        by: 'if (isFlashingDue || Number.isFinite(endMs)) {',
      },
      /green was lit for/,
    ],
    [
      'the exhaustive test finds a violation if a protected green counts as yielding as soon as it becomes permissive',
      {
        file: 'cabinet/heads.ts',
        replace: 'insideUntilMs: nowMs + computeClearanceMs(group),',
        by: 'insideUntilMs: nowMs,',
      },
      /became permissive without amber/,
    ],
  ])('%s', async (_, sabotage, found) => {
    const copy = copyOf(sabotage);
    expect(await search(copy)).toMatch(found);
  });
});
