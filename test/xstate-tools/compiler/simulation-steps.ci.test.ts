/**
 * Tests that compiled machines and XState produce the same result for every event in a simulation.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import type { SimulateOptions } from '../../../simulation/scenarios/simulate-options.ts';
import { compiledNodeMachines } from '../../../xstate-tools/compiler/compiled-copies.ts';
import { listSeeds, sized } from '../../size.ts';
import { type Comparison, compareSteps } from './step-comparison.ts';

const comparison: Comparison = { steps: 0, differences: [] };
const machines = Object.values(compiledNodeMachines()).map((machine) => ({
  machine,
  transition: machine.transition,
}));
beforeAll(() => {
  for (const { machine } of machines) {
    Object.assign(machine, { transition: compareSteps(machine, comparison).transition });
  }
});
// Restores the original machine definitions, because later test files use the same objects.
afterAll(() => {
  for (const { machine, transition } of machines) Object.assign(machine, { transition });
});

/**
 * Runs a simulation, and returns the number of transitions for which the compiled machines were
 * compared with XState.
 */
const stepsIn = async (options: SimulateOptions): Promise<number> => {
  const { steps } = comparison;
  await simulate(options);
  expect(comparison.differences).toEqual([]);
  return comparison.steps - steps;
};

test('compiled machines match XState in a small simulation', async () => {
  const steps = await stepsIn({ seed: 1, nodes: 3, durationMs: 10_000, faults: 'light' });
  expect(steps).toBeGreaterThan(2_000);
});

test.each(listSeeds(1, sized(1, 3)))(
  'compiled machines match XState with five nodes, heavy faults and shared intersections: seed %i',
  async (seed) => {
    const run = {
      seed,
      nodes: 5,
      durationMs: sized(20_000, 60_000),
      faults: 'heavy',
      shared: true,
    } as const;
    expect(await stepsIn(run)).toBeGreaterThan(sized(6_000, 20_000));
  },
);
