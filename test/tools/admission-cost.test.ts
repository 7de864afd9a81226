/** A sender of invalid messages must not cause much more work than a sender of valid ones. */
import { expect, test } from 'vitest';
import { admissionCosts } from '../../tools/bench/admission-cost.ts';
import { spreadOf } from '../../tools/bench/statistics.ts';

/** Each turn is a batch of each kind, in another order. */
const TURNS = 300;

// A busy machine, or a compiler that has just dropped its code, can only make a ratio worse.
test('a rejected message costs less than twice an accepted one, or six times if it is unparsable', {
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
