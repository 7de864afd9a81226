/** Model-checks the changeover of a shared intersection, with and without planted faults. */
import { expect, test } from 'vitest';
import { assign } from 'xstate';
import { descriptionMachine } from '../../../machines/district/description/description.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import {
  changeover,
  changeoverModel,
} from '../../../simulation/model-checker/models/changeover.ts';
import { expectExhausted } from './expect-exhausted.ts';

const withFault = (fault: Parameters<typeof descriptionMachine.provide>[0]): Model => {
  const machines = { ...changeover.setup.machines, description: descriptionMachine.provide(fault) };
  return { ...changeover, setup: { ...changeover.setup, machines } };
};
const withLog = (applyCommand: typeof apply) => changeoverModel({ ...changeover, applyCommand });

test('greens of two descriptions never meet, whichever nodes crash', () =>
  expectExhausted(changeover));

test.each<[string, Model, RegExp]>([
  [
    'an outdated node does not block greens',
    withFault({ actions: { blockGreens: assign({}) } }),
    /another description/,
  ],
  [
    'leases are granted during the changeover',
    withLog((state, command) => ({ ...apply(state, command), changeovers: [] })),
    /may meet/,
  ],
  [
    'a node confirms before its driver has loaded',
    withFault({ actions: { recordDisplay: assign({ display: 'red', hasDriver: true }) } }),
    /may meet/,
  ],
  [
    'the first confirmation ends the changeover',
    withLog((state, command) =>
      command.kind === 'order.ready' ? { ...state, changeovers: [] } : apply(state, command),
    ),
    /may meet/,
  ],
])('the changeover model finds the planted fault: %s', (_name, model, violation) => {
  expect(explore(new StateSpace(model)).wrong).toMatch(violation);
});
