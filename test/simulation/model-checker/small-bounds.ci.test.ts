/**
 * Searches the large models exhaustively within smaller bounds, which still reach every situation
 * that a model is about. The sweep searches them within their full bounds.
 */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { modelOf } from './expect-exhausted.ts';

const reliable = { drops: 0, duplicates: 0 };

test.each<[string, Partial<Model['bounds']>]>([
  ['elections', reliable],
  ['election-of-five', reliable],
  ['genesis', { duplicates: 0 }],
  ['replica', reliable],
  ['voters', reliable],
  ['voters-added', { duplicates: 0 }],
  ['rights', reliable],
  ['rights-restarted', reliable],
  ['rights-called', {}],
  ['rights-turned', reliable],
  ['rights-intergreen', {}],
  ['rights-ordered', { ticks: 4 }],
  ['rights-resumed', { stalls: 1 }],
])('no state of the model %s violates a property within the bounds %o', (name, bounds) => {
  const model = modelOf(name);
  const space = new StateSpace({ ...model, bounds: { ...model.bounds, ...bounds } });
  const { wrong, verdict } = explore(space);
  expect({ wrong, verdict }).toEqual({ wrong: undefined, verdict: 'exhausted' });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
});
