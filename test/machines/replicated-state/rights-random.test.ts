/**
 * Runs thousands of randomised right-of-way simulations. Checks that two conflicting signal groups
 * are never lit together in true time, provided that clocks, leaders, holders and messages stay
 * within their bounds.
 *
 * @module-tag long
 */
import { expect, test } from 'vitest';
import * as state from '../../../machines/replicated-state/apply-command.ts';
import * as rights from '../../../machines/replicated-state/right-of-way.ts';
import { RightsWorld, STEPS } from './rights-world.ts';

/** `RIGHTS_SEEDS=50` runs fifty times as many simulations. */
const MORE = Number(process.env['RIGHTS_SEEDS'] ?? 1);
const WORLDS = 1000 * MORE;

test('two conflicting signal groups are never lit together in any simulation', {
  timeout: 120_000 * MORE,
}, () => {
  let granted = 0;
  for (let seed = 1; seed <= WORLDS; seed += 1) {
    const world = new RightsWorld({ state, rights }, seed);
    expect({ seed, wrong: world.run(STEPS) }).toEqual({ seed, wrong: undefined });
    granted += world.granted;
  }
  // Simulations without any grants would pass trivially.
  expect(granted).toBeGreaterThan(8 * WORLDS);
});
