/**
 * Checks that rejecting an invalid message does not cost much more CPU time than accepting a valid
 * one.
 */
import { expect, test } from 'vitest';
import { measureAdmissionCosts } from '../../tools/bench/admission-cost.ts';
import { summariseSamples } from '../../tools/bench/statistics.ts';

/**
 * Number of measurement rounds. Each round runs one batch of every kind of message, in a different
 * order.
 */
const ROUNDS = 300;

// Retrying cannot hide a regression, because machine load or JIT deoptimisation can only increase
// the measured cost ratio.
test('rejecting a message costs less than twice as much as accepting one, or four times if nested too deeply', {
  retry: 2,
}, () => {
  const costs = measureAdmissionCosts(ROUNDS).map(({ values, ...kind }) => ({
    ...kind,
    median: summariseSamples(values).median,
  }));
  for (const { description, isRejected, hasKeys, median, ratioMax } of costs) {
    if (!isRejected) continue;
    const acceptedMedian =
      costs.find((one) => !one.isRejected && one.hasKeys === hasKeys)?.median ?? 0;
    expect(
      median / acceptedMedian,
      `${description}, ${hasKeys ? 'with' : 'without'} keys`,
    ).toBeLessThan(ratioMax);
  }
});
