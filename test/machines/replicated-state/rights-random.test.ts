/**
 * Rights of way in thousands of random worlds: in true time no two conflicting groups are ever lit
 * together, whatever clocks, leaders, holders and messages do within their bounds.
 *
 * @module-tag long
 */
import { expect, test } from 'vitest';
import * as state from '../../../machines/replicated-state/apply-command.ts';
import * as rights from '../../../machines/replicated-state/right-of-way.ts';
import { RightsWorld, STEPS } from './rights-world.ts';

/** `RIGHTS_SEEDS=50` runs fifty times as many worlds. */
const MORE = Number(process.env['RIGHTS_SEEDS'] ?? 1);
const WORLDS = 1000 * MORE;

test('in no world are two conflicting groups lit together', { timeout: 120_000 * MORE }, () => {
  let granted = 0;
  for (let seed = 1; seed <= WORLDS; seed += 1) {
    const world = new RightsWorld({ state, rights }, seed);
    expect({ seed, wrong: world.run(STEPS) }).toEqual({ seed, wrong: undefined });
    granted += world.granted;
  }
  // A world in which nothing is granted would prove nothing.
  expect(granted).toBeGreaterThan(8 * WORLDS);
});
