/** Inspectors show only what a definition contains, so every statechart must explain itself. */
import { expect, test } from 'vitest';
import { type AnyStateMachine, and, createMachine, not } from 'xstate';
import { machinesByName } from '../../visualizer/inspector/machines.ts';
import {
  listStateNodes,
  listTransitions,
} from '../../xstate-tools/test-generator/chart-elements.ts';
import { LAYERS } from '../layers.ts';
import { readFolder } from '../source-text.ts';

/** A description is a short text of one line that starts with no lower-case Latin letter. */
const isDescription = (text = ''): boolean => /^[^a-z].{8,98}\.$/.test(text);

const findUnexplained = (machine: AnyStateMachine): string[] => [
  ...[...new Set([machine.root, ...listStateNodes(machine.root)])]
    .filter(({ description }) => !isDescription(description))
    .map(({ id }) => `describe ${id}`),
  ...listTransitions(machine).flatMap(({ name, definition: { description, guard } }) => [
    ...(isDescription(description) ? [] : [`describe ${name}`]),
    ...(typeof guard === 'function' ? [`name the guard of ${name}`] : []),
  ]),
];

test.each([...machinesByName])(
  'the %s machine names every guard, and describes every state and transition',
  (_, machine) => expect(findUnexplained(machine)).toEqual([]),
);

test('every production machine is checked', () => {
  const ids = Object.keys(LAYERS)
    // The machines in these folders are test models.
    .filter((folder) => !['simulation', 'xstate-tools', 'tools'].includes(folder))
    .flatMap(readFolder)
    // This machine has no states. It only restarts the invoked actors of a user's machine.
    .filter(({ path }) => path !== 'runtime/replicated-actor/machine-steps.ts')
    .flatMap(({ code }) => [...code.matchAll(/\bcreateMachine\(\{\s+(?:id: '(\w+)')?/g)])
    .map(([, id]) => id);
  expect([...machinesByName.keys()].sort()).toEqual(ids.sort());
});

const description = 'Explains the element.';
test.each([
  ['a state without a description', {}],
  ['a transition without a description', { description, on: { go: 'idle' } }],
  ['a delay without a description', { description, after: { 5: 'idle' } }],
  ['an eventless transition without a description', { description, always: { guard: 'isDue' } }],
  ['an inline guard', { description, on: { go: { description, guard: () => true } } }],
  ['an unnamed `and`', { description, on: { go: { description, guard: and(['a', not('b')]) } } }],
])('%s is detected', (_, idle) => {
  const machine = createMachine({ description, initial: 'idle', states: { idle } });
  expect(findUnexplained(machine)).toHaveLength(1);
});
