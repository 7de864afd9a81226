/** Tests the totals that `greenwave simulate` prints. */
import { expect, test } from 'vitest';
import { formatRunTotals } from '../../../cli/output/simulation-text.ts';
import type { RunTotals } from '../../../simulation/scenarios/run-totals.ts';

test.each([
  [150, '2.5 min'],
  [36_000, '10 h'],
])('%d s of virtual time are printed as %s', (virtualSeconds, text) => {
  const totals = { virtualSeconds, violations: [] } as unknown as RunTotals;
  expect(formatRunTotals(totals)).toContain(`${text} of virtual time`);
});
