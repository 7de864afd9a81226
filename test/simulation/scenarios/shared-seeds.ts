/** A seeded simulation of shared intersections. */
import { expect } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';

const MINUTES = 4;

export const runSeed = async (seed: number, nodes: number, apart: boolean) => {
  const run = { seed, nodes, durationMs: MINUTES * 60_000, faults: 'heavy' as const };
  const outcome = await simulate({ ...run, shared: true, apart });
  const reproCommand = `greenwave simulate --seed ${seed} --nodes ${nodes} --minutes ${MINUTES} --faults heavy --shared${apart ? ' --partitioned' : ''}`;
  expect(outcome.violations, reproCommand).toEqual([]);
  expect(outcome.intersectionHours).toBeGreaterThan(((nodes / 4) * MINUTES) / 60);
  expect(outcome.crashes).toBeGreaterThan(0);
};
