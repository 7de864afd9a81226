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

/** With this seed, a button is pressed after a walk that has begun and ended within a stage change. */
const LOST_CALL_SEED = 2014;
const deadDetectorSeeds = Array.from({ length: Math.ceil(SEEDS / 5) }, (_, k) => FIRST_SEED + k);

test.each([...deadDetectorSeeds, LOST_CALL_SEED])(
  'the generated light of seed %d keeps its limit while it skips groups and detectors die',
  (seed) => {
    expect(runJoinedLight(seed, { hasDeadDetectors: true }).failures).toEqual([]);
  },
);
