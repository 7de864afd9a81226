/** Repeats model checks on XState's own interpreter. */
import { test } from 'vitest';
import { expectExhausted, modelOf } from '../model-checker/expect-exhausted.ts';
import '../model-checker/election.ci.test.ts';
import '../model-checker/electorate.ci.test.ts';
import '../model-checker/lease.ci.test.ts';
import '../model-checker/small-bounds.ci.test.ts';

test.each(['genesis', 'voters', 'voters-added'])('the model %s has the same states', (name) =>
  expectExhausted(modelOf(name)),
);

test('the model replica has the same states, if no message is duplicated', () => {
  const { bounds, ...model } = modelOf('replica');
  const counts = { states: 910_244, transitions: 4_830_931, depth: 35 };
  expectExhausted({ ...model, counts, bounds: { ...bounds, duplicates: 0 } });
});
