/**
 * Shows that what protects people lasts at least as long as it should from the moment in which it
 * was really lit, however long the driver takes between looking at its clock and switching a bulb.
 */
import { describe, expect, test } from 'vitest';
import { type Green, sequenceOf } from '../../machines/intersection-model/stage-sequence.ts';
import type { Stage } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { bench, crossing, sharedCrossing } from './crossing.ts';
import { shortest, spells } from './lit-spells.ts';

/** The greens of the two stages last a second more than their minimum of 5 s. */
const run = (switchMs: () => number) => {
  const intersection = crossing();
  const { clock, driver, lit, judge, latch } = bench({ intersection, switchMs });
  const [main, side] = intersection.stages as [Stage, Stage];
  const greenAt = (k: number, fromMs: number): Green => ({
    stage: k % 2 === 0 ? main : side,
    fromMs,
    untilMs: fromMs + 6_000,
  });
  let now: Green | null = null;
  for (let k = 0; k < 40; k += 1) {
    const next = greenAt(k, now ? now.untilMs + 5_000 : 6_000);
    const command = { incarnation: 1, counter: k, ...sequenceOf(intersection, { now, next }) };
    expect(driver.accept(command)).toEqual({});
    now = next;
    clock.run(next.untilMs - 1_000);
  }
  expect(latch.read()).toBeUndefined();
  expect(judge.verdict().unsafe).toEqual([]);
  return lit;
};

/** From 0 to 400 ms, without a pattern that fits the cycle. */
const variedMs = (function* () {
  for (let k = 1; ; k += 1) yield (k * 137) % 401;
})();

describe('with hardware that takes', () => {
  test.each([
    ['no time', () => 0],
    ['170 ms', () => 170],
    ['up to 400 ms, each time another time', () => variedMs.next().value ?? 0],
  ])('%s, greens, ambers and red clearances have their whole length', (_, switchMs) => {
    const lit = run(switchMs);
    for (const group of ['north', 'east']) {
      const greens = spells(lit, group, ['green']);
      expect(greens.length).toBeGreaterThan(15);
      expect(shortest(greens)).toBeGreaterThanOrEqual(5_000);
      expect(shortest(spells(lit, group, ['amber']))).toBeGreaterThanOrEqual(3_000);
    }
    const isAllRed = lit.filter(({ lamps }) => Object.values(lamps).every((one) => one === 'red'));
    expect(
      shortest(isAllRed.map(({ fromMs, untilMs }) => [fromMs, untilMs])),
    ).toBeGreaterThanOrEqual(2_000);
  });
});

test('at a shared intersection a green that was lit late ends on time, as its right of way does', () => {
  const { clock, driver, lit } = bench({ intersection: sharedCrossing(), switchMs: () => 170 });
  const east = [
    { lamp: 'red' as const, untilMs: 6_000 },
    { lamp: 'green' as const, untilMs: 11_000 },
    { lamp: 'amber' as const, untilMs: 14_000 },
    { lamp: 'red' as const, untilMs: 20_000 },
  ];
  driver.accept({ incarnation: 1, counter: 1, notAfterMs: 1e12, timelines: { east } });
  clock.run(20_000);
  expect(spells(lit, 'east', ['green'])).toEqual([[6_170, 11_000]]);
});

/** A clock like that of a host: `now` may find a suspension, which changes lamps; `read` does not. */
const lookingClock = () => {
  const clock = Object.assign(new VirtualClock(), { isChanging: false, looks: 0 });
  const read = clock.now;
  clock.now = () => {
    if (clock.isChanging) clock.looks += 1;
    return read();
  };
  return Object.assign(clock, { read });
};

test.each([
  ['', undefined],
  [', nor when a bulb fails meanwhile', 3],
])('while it changes lamps, the driver does not look for a suspension%s', (_, failsAt) => {
  const clock = lookingClock();
  let changes = 0;
  const { driver, send, latch } = bench({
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
  expect(clock.looks).toBe(0);
});
