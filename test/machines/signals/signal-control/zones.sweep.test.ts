/** Property test of adaptive control with long zones. Set `SEEDS` to run more seeds. */
import { expect, test } from 'vitest';
import { drawZoneFaults, runZones } from './zone-run.ts';

const SEEDS = Number(process.env['SEEDS'] ?? 60);

test.each(Array.from({ length: SEEDS }, (_, k) => k + 3))(
  'a stuck zone, a dead neighbour and lost forecasts keep every wait within its limit (seed %d)',
  (seed) => {
    const run = drawZoneFaults(seed);
    const { longestWaitS, violations } = runZones(run);
    expect(violations).toEqual([]);
    expect(longestWaitS).toBeLessThanOrEqual(run.maxWaitS);
  },
);
