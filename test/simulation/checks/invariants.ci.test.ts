/** Tests that a simulation reports a district that does not converge. */
import { expect, test } from 'vitest';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import {
  CONVERGENCE_MS_MAX,
  findConvergenceProblem,
  progressOf,
} from '../../../simulation/scenarios/convergence.ts';
import { proposePlans } from '../../../simulation/scenarios/workload.ts';

test('it settles: a partitioned district is reported as not converged, with the reason', async () => {
  const city = createSimulation({ seed: 2, district: 4 });
  city.start();
  proposePlans(city, 1_000);
  await city.run(10_000);
  city.partition([
    ['n1', 'n2'],
    ['n3', 'n4'],
  ]);
  const since = progressOf(city);
  await city.run(10_000 + CONVERGENCE_MS_MAX);
  expect(findConvergenceProblem(city, since)).toMatch(
    /has no leader|membership view|has committed/,
  );
  city.heal();
  await city.run(10_000 + 2 * CONVERGENCE_MS_MAX);
  expect(findConvergenceProblem(city, since)).toBeUndefined();
  expect(city.violations).toEqual([]);
});
