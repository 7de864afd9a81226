/** Runs seeds of members behind firewalls and one-way links, without a fault, and with seed peers. */
import { expect, test } from 'vitest';
import { listSeeds, sized } from '../../size.ts';
import { runChurn, runOrdinaryChurn } from './random-churn.ts';

test.each(listSeeds(501, sized(2, 100)))(
  'no fault of the network is silent (seed %i)',
  async (seed) => {
    await runChurn(seed, { hasFilter: true });
  },
);

test.each(listSeeds(1, sized(1, 20)))(
  'failovers and departures cause no warning (seed %i)',
  async (seed) => {
    expect(await runOrdinaryChurn(seed)).toEqual([]);
  },
);

test.each(sized([710, 711], listSeeds(701, 20)))(
  'members without multicast keep a leader, and report each fault (seed %i)',
  async (seed) => {
    await runChurn(seed, { hasFilter: seed > 710, isUnicast: true });
  },
);
