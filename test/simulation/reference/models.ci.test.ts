/** Repeats model checks on XState's own interpreter. */
import '../../by-xstate.ts';
import { describe, test } from 'vitest';
import { sized } from '../../size.ts';
import { expectExhausted, modelOf } from '../model-checker/expect-exhausted.ts';

/** Only the compiled machines have a minimum speed. */
const RATE_MIN = 0;

const replica = modelOf('replica');
const small = ['promotion', 'rights-intergreen'].map(modelOf);
const large = [
  ...['election', 'electorate', 'lease', 'genesis', 'voters', 'voters-added'].map(modelOf),
  ...['rights', 'rights-restarted', 'rights-called', 'rights-ordered'].map(modelOf),
  {
    ...replica,
    bounds: { ...replica.bounds, duplicates: 0 },
    counts: { states: 910_244, transitions: 4_830_931, depth: 35 },
  },
];

describe.shuffle('on the interpreter', () => {
  test.each(sized(small, [...small, ...large]))('the model $name has the same states', (model) =>
    expectExhausted(model, RATE_MIN),
  );
});
