/**
 * Tests which interpreter runs the machines. Simulations use compiled machines, but the tests in
 * `test/simulation/reference`, which repeat this file, must use XState's own interpreter.
 */
import { expect, type TestContext, test } from 'vitest';
import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { nodeMachines } from '../../../machines/node.ts';
import {
  createSimulation,
  type SimulationOptions,
} from '../../../simulation/district/simulation.ts';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import {
  compileCopy,
  compiledNodeMachines,
} from '../../../xstate-tools/compiler/compiled-copies.ts';
import { isCompiled } from '../../../xstate-tools/compiler/compiled-machine.ts';

const names = Object.keys(nodeMachines) as (keyof typeof nodeMachines)[];

const usesStepper = ({ task }: TestContext): boolean =>
  !task.file.name.includes('simulation/reference/');

/** Returns the machines that a simulated node is running. */
const runningMachines = async (options: Partial<SimulationOptions>): Promise<AnyStateMachine[]> => {
  const city = createSimulation({ seed: 1, district: 1, ...options });
  city.start();
  await city.run(1_000);
  return names.map((name) => (city.node('n1').getSnapshot(name) as AnyMachineSnapshot).machine);
};

test('a simulated node runs copies of the machines', async (context) => {
  const machines = await runningMachines({});
  expect(machines.map(isCompiled)).toEqual(names.map(() => usesStepper(context)));
  for (const [index, name] of names.entries()) expect(machines[index]).not.toBe(nodeMachines[name]);
});

test('a simulated node runs the exported machines if `reference` is set', async () => {
  const machines = await runningMachines({ reference: true });
  expect(machines.filter(isCompiled)).toEqual([]);
  for (const [index, name] of names.entries()) expect(machines[index]).toBe(nodeMachines[name]);
});

test('the model checker’s copies are compiled, except in the reference tests', (context) => {
  expect(isCompiled(compileCopy(nodeMachines.election))).toBe(usesStepper(context));
});

test.for([true, false])('`simulate` forwards `reference: %s`', async (reference, context) => {
  const copy = compiledNodeMachines().election;
  const { transition } = copy;
  context.onTestFinished(() => {
    copy.transition = transition;
  });
  let isCopyUsed = false;
  copy.transition = (...args) => {
    isCopyUsed = true;
    return transition(...args);
  };
  await simulate({ seed: 1, nodes: 1, durationMs: 1_000, faults: 'none', reference });
  expect(isCopyUsed).toBe(!reference);
});
