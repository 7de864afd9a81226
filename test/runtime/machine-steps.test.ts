/** By what a process steps its machines. */
import { afterEach, expect, test } from 'vitest';
import { concerns } from '../../machines/node.ts';
import { interpretMachines, isCompiled } from '../../machines/steps.ts';
import { chooseSteps } from '../../runtime/machine-steps.ts';
import { compiled } from '../../simulation/stepper/compiled-machine.ts';

const machines = Object.values(concerns);
/** Whether all machines have a step of their own. */
const areCompiled = () => machines.map((machine) => Object.hasOwn(machine, 'transition'));
const all = (is: boolean) => machines.map(() => is);
const wasCompiled = areCompiled();

// Other files use the same machines after this one.
afterEach(() => {
  interpretMachines();
  for (const [k, machine] of machines.entries()) if (wasCompiled[k]) compiled(machine);
});

test('XState’s interpreter takes over when it is asked for, without a word', () => {
  for (const machine of machines) compiled(machine);
  const reports: string[] = [];
  const report = (message: string) => void reports.push(message);
  chooseSteps({ report });
  expect(areCompiled()).toEqual(all(true));
  expect(isCompiled()).toBe(true);
  chooseSteps({ reference: true, report });
  expect(areCompiled()).toEqual(all(false));
  expect(isCompiled()).toBe(false);
  expect(reports).toEqual([]);
});

test('and with a version of XState that nobody compared, with a word', () => {
  for (const machine of machines) compiled(machine);
  const reports: string[] = [];
  chooseSteps({ report: (message) => void reports.push(message) }, '5.34.0');
  expect(areCompiled()).toEqual(all(false));
  expect(reports).toEqual([expect.stringMatching(/^XState 5\.34\.0 was not compared/)]);
});
