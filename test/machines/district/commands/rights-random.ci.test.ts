/**
 * Runs thousands of randomised right-of-way simulations. Checks that two conflicting signal groups
 * are never green or amber at the same real time, provided that clocks, nodes and messages behave
 * within their assumed bounds.
 */
import { expect, test } from 'vitest';
import * as rights from '../../../../machines/district/commands/right-of-way.ts';
import * as state from '../../../../machines/district/replicated-state/apply-command.ts';
import { sized } from '../../../size.ts';
import { RightsSimulation, STEPS } from './rights-simulation.ts';

const SEED_FACTOR = sized(1, 50);
const SIMULATIONS = 1000 * SEED_FACTOR;

test('two conflicting signal groups are never lit together in any simulation', {
  timeout: 1_200_000 * SEED_FACTOR,
}, () => {
  let granted = 0;
  for (let seed = 1; seed <= SIMULATIONS; seed += 1) {
    const simulation = new RightsSimulation({ state, rights }, seed);
    expect({ seed, wrong: simulation.run(STEPS) }).toEqual({ seed, wrong: undefined });
    granted += simulation.granted;
  }
  // Check that some right-of-way leases were granted, because the simulations would otherwise pass
  // trivially.
  expect(granted).toBeGreaterThan(8 * SIMULATIONS);
});
