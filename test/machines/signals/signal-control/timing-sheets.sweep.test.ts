/**
 * The property test of `timing-sheets.ci.test.ts` with many seeds, half of them free and half
 * coordinated. Set `SEEDS` to run more seeds, and `FIRST_SEED` to start elsewhere.
 */
import { test } from 'vitest';
import { expectActuation, expectKeptCycle } from './timing-sheet-run.ts';

const SEEDS = Number(process.env['SEEDS'] ?? 300);
const FIRST_SEED = Number(process.env['FIRST_SEED'] ?? 0);

test.each([
  ['free', 0],
  ['coordinated', 1],
])(
  'imported %s signals behave as their timing sheets say',
  { timeout: SEEDS * 30_000 },
  (_, remainder) => {
    const seeds = Array.from({ length: SEEDS }, (_, k) => FIRST_SEED + k);
    expectActuation(
      seeds.filter((seed) => seed % 2 === remainder),
      Math.floor(SEEDS / 20),
    );
  },
);

test('on fast roads, adaptive control is safe and shows one amber in each cycle', {
  timeout: SEEDS * 30_000,
}, () => {
  const seeds = Array.from({ length: SEEDS }, (_, k) => FIRST_SEED + k);
  expectKeptCycle(seeds.filter((seed) => seed % 2 === 1));
});
