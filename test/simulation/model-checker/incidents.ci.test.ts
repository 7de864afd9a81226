/** Checks two successive incidents exhaustively, and that the search detects faults in the rule. */
import { expect, test } from 'vitest';
import type * as Search from '../../../simulation/model-checker/breadth-first-search.ts';
import type * as Space from '../../../simulation/model-checker/cluster-state-space.ts';
import type * as Models from '../../../simulation/model-checker/models/incidents.ts';
import { expectExhausted, INCIDENTS_RATE_MIN, modelOf } from './expect-exhausted.ts';
import { copyOf } from './sabotaged-copy.ts';

test('after two incidents, every cluster believes what its commands say', () => {
  const model = modelOf('incidents');
  const counts = { states: 19_339, transitions: 28_739, depth: 5 };
  expectExhausted(
    { ...model, bounds: { ...model.bounds, requests: 5 }, counts },
    INCIDENTS_RATE_MIN,
  );
});

test.each([
  {
    fault: 'a recovered cluster keeps the id of the old one',
    file: 'machines/district/merge/transfer/recovered-state.ts',
    replace: '{ ...registers, cluster: group }',
    by: 'registers',
    found: /instead of|alarm/,
  },
  {
    fault: 'a command does not record what it has seen',
    file: 'machines/district/replicated-state/register-writes.ts',
    replace: '[[position], ...former.map((one) => one.version)]',
    by: '[[position]]',
    found: /instead of|alarm/,
  },
  {
    fault: 'different files do not stop their intersection',
    file: 'machines/district/commands/intersection-change.ts',
    replace: 'candidates.some(isFile)',
    by: 'false',
    found: /must stop/,
  },
])('the model of incidents finds a violation if $fault', async ({ found, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const load = (file: string) => copy.load(`simulation/model-checker/${file}`);
  const { explore } = (await load('breadth-first-search.ts')) as typeof Search;
  const { StateSpace } = (await load('cluster-state-space.ts')) as typeof Space;
  const { incidents } = (await load('models/incidents.ts')) as typeof Models;
  expect(explore(new StateSpace(incidents)).wrong).toMatch(found);
});
