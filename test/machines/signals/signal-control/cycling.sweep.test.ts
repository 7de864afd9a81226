/**
 * Property test of generated joined lights, with a quarter of the seeds for each control mode. Set
 * `SEEDS` to run more seeds, and `FIRST_SEED` to start elsewhere.
 */
import { expect, test } from 'vitest';
import { runJoinedLight } from './cycling-run.ts';

const SEEDS = Number(process.env['SEEDS'] ?? 300);
const FIRST_SEED = Number(process.env['FIRST_SEED'] ?? 0);

test.each(Array.from({ length: SEEDS }, (_, k) => FIRST_SEED + k))(
  'the generated light of seed %d cycles within its waiting limit',
  (seed) => {
    expect(runJoinedLight(seed).failures).toEqual([]);
  },
);

test.each(Array.from({ length: Math.ceil(SEEDS / 3) }, (_, k) => FIRST_SEED + k))(
  'the generated light of seed %d keeps its limit while it skips groups and detectors die',
  (seed) => {
    expect(runJoinedLight(seed, { hasDeadDetectors: true }).failures).toEqual([]);
  },
);
