/**
 * Tests that the exported machines remain plain XState machines, regardless of which other parts of
 * the library run in the process.
 */
import { expect, test } from 'vitest';
import { type AnyStateMachine, createMachine, StateMachine } from 'xstate';
import * as library from '../../library/greenwave.ts';
import { PureMachine } from '../../simulation/model-checker/pure-machine.ts';
import { InstrumentedMachine } from '../../xstate-tools/test-generator/instrumented-machine.ts';

const machines = [...Object.values<unknown>(library), ...Object.values(library.machines)].filter(
  (value): value is AnyStateMachine => value instanceof StateMachine,
);

/**
 * Lists a machine's own properties, with the function name of each method. XState binds its
 * methods, so they are own properties.
 */
const shapeOf = (machine: AnyStateMachine): string[] =>
  Object.entries(machine).map(([key, value]) =>
    typeof value === 'function' ? `${key}: ${value.name}` : key,
  );

const plainShape = shapeOf(createMachine({}));

test('importing the library leaves every exported machine as XState created it', () => {
  expect(machines).toContain(library.nodeMachine);
  for (const machine of machines) expect(shapeOf(machine), machine.id).toEqual(plainShape);
});

test('simulation, model checking and test generation do not modify an exported machine', async () => {
  const definitions = () => machines.map((machine) => JSON.stringify(machine.definition));
  const before = definitions();
  await library.simulate({ seed: 1, nodes: 2, durationMs: 1_000, faults: 'none' });
  for (const machine of Object.values(library.machines)) {
    new PureMachine(machine);
    new InstrumentedMachine(machine);
  }
  for (const machine of machines) expect(shapeOf(machine), machine.id).toEqual(plainShape);
  expect(definitions()).toEqual(before);
});

test('the comparison detects a compiled machine', () => {
  expect(shapeOf(library.compiled(createMachine({})))).not.toEqual(plainShape);
});
