/** Seeded simulations with heavy faults. */

import { expect } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';

export const MINUTE_MS = 60_000;

export const runHeavy = async (seed: number, { seedPeers = false } = {}) => {
  const run = { seed, nodes: 5, durationMs: 3 * MINUTE_MS, faults: 'heavy' as const, seedPeers };
  const outcome = await simulate(run);
  const reproCommand = `greenwave simulate --seed ${seed} --nodes 5 --minutes 3 --faults heavy${seedPeers ? ' --seed-peers' : ''}`;
  expect(outcome.violations, reproCommand).toEqual([]);
  expect(outcome.commits).toBeGreaterThan(30);
  expect(outcome.crashes).toBeGreaterThan(0);
};

export const runApart = async (seed: number) => {
  const run = { seed, nodes: 6, durationMs: MINUTE_MS, faults: 'heavy' as const, apart: true };
  const outcome = await simulate(run);
  const reproCommand = `greenwave simulate --seed ${seed} --nodes 6 --minutes 1 --faults heavy --partitioned`;
  expect(outcome.violations, reproCommand).toEqual([]);
  expect(outcome.groups).toBeGreaterThan(1);
  expect(outcome.yields).toBeGreaterThan(0);
};
