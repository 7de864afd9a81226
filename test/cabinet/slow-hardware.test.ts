/**
 * Tests that minimum greens, ambers and red clearances last their full duration, measured from when
 * the bulbs actually switch. This must hold for any delay between the driver reading its clock and
 * switching a bulb.
 */

import { describe, expect, test } from 'vitest';
import {
  buildSequence,
  type Green,
} from '../../machines/signals/intersection-model/stage-sequence.ts';
import type { Stage } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { firstGreenOf, greenAfter } from '../machines/signals/intersection-model/greens.ts';
import { crossing, setUpDriver, sharedCrossing } from './crossing.ts';
import { litIntervals, shortest } from './lit-intervals.ts';

/** Runs two alternating stages whose greens last one second longer than their minimum of 5 s. */
const run = (switchMs: () => number) => {
  const intersection = crossing();
  const { clock, driver, lit, checker, latch } = setUpDriver({ intersection, switchMs });
  const [main, side] = intersection.stages as [Stage, Stage];
  let now: Green | null = null;
  for (let k = 0; k < 40; k += 1) {
    const stage = k % 2 === 0 ? main : side;
    const next: Green = now
      ? greenAfter(intersection, now, { stage, greenMs: 6_000 })
      : firstGreenOf(intersection, { stage, fromMs: 6_000, untilMs: 12_000 });
    const command = {
      incarnation: 1,
      counter: k,
      ...buildSequence(intersection, { current: now, next }),
    };
    expect(driver.accept(command)).toEqual({});
    now = next;
    clock.run(next.untilMs - 1_000);
  }
  expect(latch.read()).toBeUndefined();
  expect(checker.verdict().unsafe).toEqual([]);
  return lit;
};

/** Delays from 0 to 400 ms, in a pattern that does not align with the signal cycle. */
const variedMs = (function* () {
  for (let k = 1; ; k += 1) yield (k * 137) % 401;
})();

describe('lamp switching delays', () => {
  test.each([
    [
      'greens, ambers and red clearances last their full duration if the lamps switch instantly',
      () => 0,
    ],
    [
      'greens, ambers and red clearances last their full duration if the lamps switch in 170 ms',
      () => 170,
    ],
    [
      'greens, ambers and red clearances last their full duration if the lamps switch in a varying time of up to 400 ms',
      () => variedMs.next().value ?? 0,
    ],
  ])('%s', (_, switchMs) => {
    const lit = run(switchMs);
    for (const group of ['north', 'east']) {
      const greens = litIntervals(lit, group, ['green']);
      expect(greens.length).toBeGreaterThan(15);
      expect(shortest(greens)).toBeGreaterThanOrEqual(5_000);
      expect(shortest(litIntervals(lit, group, ['amber']))).toBeGreaterThanOrEqual(3_000);
    }
    const isAllRed = lit.filter(({ lamps }) => Object.values(lamps).every((one) => one === 'red'));
    expect(
      shortest(isAllRed.map(({ fromMs, untilMs }) => [fromMs, untilMs])),
    ).toBeGreaterThanOrEqual(2_000);
  });
});

test('at a shared intersection, a green that was lit late still ends with its right of way', () => {
  const { clock, driver, lit } = setUpDriver({
    intersection: sharedCrossing(),
    switchMs: () => 170,
  });
  const east = [
    { lamp: 'red' as const, untilMs: 6_000 },
    { lamp: 'green' as const, untilMs: 11_000 },
    { lamp: 'amber' as const, untilMs: 14_000 },
    { lamp: 'red' as const, untilMs: 20_000 },
  ];
  driver.accept({ incarnation: 1, counter: 1, notAfterMs: 1e12, timelines: { east } });
  clock.run(20_000);
  expect(litIntervals(lit, 'east', ['green'])).toEqual([[6_170, 11_000]]);
});

/**
 * Creates a clock that counts the calls to `now` made during lamp changes. On a real host, `now`
 * may detect that the host was suspended and change the lamps in response, whereas `read` has no
 * side effects.
 */
const createCountingClock = () => {
  const clock = Object.assign(new VirtualClock(), { isChanging: false, checks: 0 });
  const read = clock.now;
  clock.now = () => {
    if (clock.isChanging) clock.checks += 1;
    return read();
  };
  return Object.assign(clock, { read });
};

test.each([
  ['', undefined],
  [', even if a bulb fails meanwhile', 3],
])('the driver does not check for a suspension during a lamp change%s', (_, failsAt) => {
  const clock = createCountingClock();
  let changes = 0;
  const { driver, send, latch } = setUpDriver({
    clock,
    switchMs: () => {
      changes += 1;
      clock.isChanging = true;
      if (changes === failsAt) driver.fail('a bulb of north is dark');
      return 170;
    },
  });
  clock.isChanging = false;
  send({ north: ['red', 6, 'green', 16, 'amber', 19, 'red', 21] });
  while (clock.step(40_000)) clock.isChanging = false;
  expect(changes).toBeGreaterThan(3);
  expect(latch.read() !== undefined).toBe(failsAt !== undefined);
  expect(clock.checks).toBe(0);
});
