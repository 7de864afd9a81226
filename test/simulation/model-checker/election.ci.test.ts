/**
 * Model-checks the election: every interleaving of deliveries, losses, duplicates, timeouts,
 * crashes and restarts of a few nodes, within bounds. The model runs the same machines as a real
 * node.
 */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { expectExhausted, modelOf } from './expect-exhausted.ts';

test('all properties hold in every state with three nodes and one new term', () =>
  expectExhausted(modelOf('election')));

test('the vote of a restored store elects no leader that lacks a committed entry', () =>
  expectExhausted(modelOf('election-restored')));

test('it does elect such a leader if the store is not recognised as a copy', () => {
  const model = modelOf('election-restored');
  const setup = { ...model.setup, inputs: modelOf('election').setup.inputs };
  expect(explore(new StateSpace({ ...model, setup })).wrong).toContain('without a committed entry');
});

test('a violated property is reported with a shortest counterexample', () => {
  const model = modelOf('election');
  const noLeader: Model = {
    ...model,
    stepProperties: [
      ...model.stepProperties,
      ({ events }) =>
        events.some(({ type }) => type === 'election.elected') ? 'a leader was elected' : undefined,
    ],
  };
  const found = explore(new StateSpace(noLeader));
  expect(found).toMatchObject({
    verdict: 'violated',
    wrong: expect.stringContaining('a leader was elected'),
  });
  expect(found.moves.length).toBeLessThan(12);
});
