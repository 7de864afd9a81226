/** Tests that an exported definition is a `createMachine` call that rebuilds the statechart. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { machinesByName } from '../../visualizer/inspector/machines.ts';
import {
  formatDefinition,
  toDefinition,
} from '../../visualizer/views/statecharts/machine-definition.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';

test.each([...machinesByName])('the export of %s has the same statechart', (name, machine) => {
  const source = formatDefinition(toDefinition(machine));
  const rebuilt = runInNewContext(source.slice(source.indexOf('createMachine(')), {
    createMachine,
  });
  const { guards } = machine.implementations;
  expect(readChart(name, rebuilt.provide({ guards }))).toEqual(readChart(name, machine));
});
