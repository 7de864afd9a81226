/** Every event that simulated cities hear leads to the same with a compiled machine as by XState. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type SimulateOptions, simulate } from '../../../simulation/scenarios/run-seed.ts';
import { compiledNodeMachines } from '../../../simulation/stepper/compiled-copies.ts';
import { type Comparison, compareSteps } from './both-ways.ts';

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
// Other files use the same machines after this one.
afterAll(() => {
  for (const { machine, transition } of machines) Object.assign(machine, { transition });
});

/** How many steps were compared in this city. */
const stepsIn = async (options: SimulateOptions): Promise<number> => {
  const { steps } = comparison;
  await simulate(options);
  expect(comparison.differences).toEqual([]);
  return comparison.steps - steps;
};

test('in a small city', { timeout: 60_000 }, async () => {
  const steps = await stepsIn({ seed: 1, nodes: 3, durationMs: 10_000, faults: 'light' });
  expect(steps).toBeGreaterThan(2_000);
});

test.each([1, 2, 3])(
  'in city %i of five nodes, with heavy faults and shared intersections',
  { tags: 'long', timeout: 300_000 },
  async (seed) => {
    const run = { seed, nodes: 5, durationMs: 60_000, faults: 'heavy', shared: true } as const;
    expect(await stepsIn(run)).toBeGreaterThan(20_000);
  },
);
