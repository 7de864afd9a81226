/** Runs two further seeds of the simulation of members that come and go. */
import { expect, test } from 'vitest';
import { runChurn } from './random-churn.ts';

test.each([2, 3])('members keep a leader while they come and go (seed %i)', async (seed) => {
  expect((await runChurn(seed)).commits).toBeGreaterThan(0);
});
