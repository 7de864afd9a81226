/**
 * Checks that rejecting an invalid message does not cost much more CPU time than accepting a valid
 * one.
 */
import { expect, test } from 'vitest';
import { admissionCosts } from '../../tools/bench/admission-cost.ts';
import { spreadOf } from '../../tools/bench/statistics.ts';

/**
 * Number of measurement rounds. Each round runs one batch of every kind of message, in a different
 * order.
 */
const TURNS = 300;

// Retrying is safe because machine load or JIT deoptimisation can only make a ratio worse.
test('rejecting a message costs less than twice as much as accepting one, or six times if unparsable', {
  retry: 2,
}, () => {
  const costs = admissionCosts(TURNS).map(({ values, ...kind }) => ({
    ...kind,
    median: spreadOf(values).median,
  }));
  for (const { what, isRejected, hasKeys, median, ratioMax } of costs) {
    if (!isRejected) continue;
    const heard = costs.find((one) => !one.isRejected && one.hasKeys === hasKeys)?.median ?? 0;
    expect(median / heard, `${what}, ${hasKeys ? 'with' : 'without'} keys`).toBeLessThan(ratioMax);
  }
});
