/**
 * Model-checks voter set management (`electorate`) with a timed model in which voters may fail and
 * recover at any time.
 */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import { electorate } from '../../../simulation/model-checker/models/electorate.ts';

test('a failed voter is removed only after settleMs, and a majority of the voters is always alive', () => {
  const space = new StateSpace(electorate);
  const { verdict, states, transitions, depth } = explore(space);
  expect({ verdict, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...electorate.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(electorate.sometimes).sort());
});
