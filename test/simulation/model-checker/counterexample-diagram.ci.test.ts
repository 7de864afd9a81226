/** Tests the counterexample diagram that is printed when the model checker finds a violation. */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import { renderTrace } from '../../../simulation/model-checker/counterexample-diagram.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { electionModel } from '../../../simulation/model-checker/models/election.ts';
import type { Transition } from '../../../simulation/model-checker/node-model.ts';

const bounds = {
  crashes: 1,
  drops: 1,
  duplicates: 1,
  timeouts: 2,
  beats: 0,
  requests: 0,
  letters: 3,
};
const election = electionModel({
  name: 'election',
  title: 'three nodes, one new term',
  nodes: ['a', 'b', 'c'],
  termMax: 2,
  bounds,
});

/** Renders the shortest path to a transition that satisfies the predicate. */
const renderPathTo = (is: (transition: Transition) => boolean): string => {
  const model: Model = {
    ...election,
    stepProperties: [
      (transition) => (is(transition) ? 'the target transition was reached' : undefined),
    ],
  };
  const space = new StateSpace(model);
  const { moves, wrong } = explore(space);
  return renderTrace(space, moves, wrong);
};

test('shows timeouts, writes, state changes, and the step in which each message was sent', async () => {
  const leads = ({ after }: Transition) => after.stateOf('election') === 'leader';
  await expect(renderPathTo(leads)).toMatchFileSnapshot('../../golden/diagram-election.txt');
});

test('shows crashes, lost writes and restarts', async () => {
  const returns = ({ stimulus, after }: Transition) =>
    stimulus.kind === 'start' &&
    after.local.node === 'b' &&
    after.local.disk['vote'] !== undefined &&
    (after.local.disk['vote'] as { term: number }).term === 2;
  await expect(renderPathTo(returns)).toMatchFileSnapshot('../../golden/diagram-crash.txt');
});

test('shows lost and duplicated messages', async () => {
  const space = new StateSpace(election);
  const first = pick(space, space.initial, ({ details }) => details.stimulus.kind === 'fire');
  const duplicated = pick(space, first.next, ({ details }) => details.kind === 'keep');
  const dropped = pick(space, duplicated.next, ({ details }) => details.kind === 'drop');
  const drawn = renderTrace(space, [first.move, duplicated.move, dropped.move]);
  await expect(drawn).toMatchFileSnapshot('../../golden/diagram-letters.txt');
});

type Described = ReturnType<StateSpace['describe']> & { readonly move: number };

/** Returns the first transition from the given state that satisfies the predicate. */
const pick = (
  space: StateSpace,
  state: Int32Array,
  is: (described: Described) => boolean,
): Described => {
  const moves: number[] = [];
  space.expand(state, (_, move) => moves.push(move));
  const described = moves.map((move) => ({ ...space.describe(state, move), move }));
  const found = described.find(is);
  if (!found) throw new Error('no such move');
  return found;
};
