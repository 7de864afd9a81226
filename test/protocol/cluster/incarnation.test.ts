/** Tests how a process chooses its incarnation number, even if its wall clock is wrong. */
import { expect, test } from 'vitest';
import {
  INCARNATION_JITTER,
  INCARNATION_STEP_MAX,
  isNewerSequence,
  nextIncarnation,
} from '../../../protocol/cluster/incarnation.ts';

const NOW_MS = Date.UTC(2026, 10, 28);

test.each([
  ['a new store starts at the wall-clock time', { wallMs: NOW_MS }, NOW_MS],
  [
    'the number still increases after the clock is set back',
    { stored: NOW_MS, wallMs: 7 },
    NOW_MS + 1,
  ],
  ['a clock that is set forward raises the number', { stored: 7, wallMs: NOW_MS }, NOW_MS],
  ['the number exceeds an incarnation that peers report', { wallMs: 7, known: NOW_MS }, NOW_MS + 1],
  ['a reported incarnation below the stored one is ignored', { wallMs: NOW_MS, known: 7 }, NOW_MS],
  ['a clock before 1970 is ignored', { wallMs: -7 }, 0],
  [
    'a clock far in the future is capped at a number that peers accept',
    { wallMs: 8e15 },
    INCARNATION_STEP_MAX,
  ],
])('%s', (_, origin, expected) => {
  expect(nextIncarnation({ ...origin, draw: 0 })).toBe(expected);
});

test('two processes that learn of the same newer incarnation rarely choose the same incarnation number', () => {
  const incarnations = [0, 0.25, 0.5, 0.999_999].map((draw) =>
    nextIncarnation({ wallMs: 7, known: 9, draw }),
  );
  expect(new Set(incarnations).size).toBe(4);
  expect(Math.min(...incarnations)).toBe(10);
  expect(Math.max(...incarnations)).toBeLessThan(10 + INCARNATION_JITTER);
});

test('the number of a host that has lost its store is accepted, however wrong the clocks are', () => {
  const farthest = nextIncarnation({ wallMs: 8e15, draw: 0 });
  expect(farthest - nextIncarnation({ wallMs: 0, draw: 0 })).toBeLessThanOrEqual(
    INCARNATION_STEP_MAX,
  );
});

test('exhausting all numbers takes more than a thousand maximum steps', () => {
  expect(Number.MAX_SAFE_INTEGER / (INCARNATION_STEP_MAX + INCARNATION_JITTER)).toBeGreaterThan(
    1_000,
  );
});

test.each([
  [{ incarnation: 2, counter: 0 }, { incarnation: 1, counter: 9 }, true],
  [{ incarnation: 1, counter: 9 }, { incarnation: 2, counter: 0 }, false],
  [{ incarnation: 1, counter: 2 }, { incarnation: 1, counter: 1 }, true],
  [{ incarnation: 1, counter: 1 }, { incarnation: 1, counter: 1 }, false],
])('%j is newer than %j: %s', (a, b, expected) => {
  expect(isNewerSequence(a, b)).toBe(expected);
});
