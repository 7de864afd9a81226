/** Runs seeds of members behind firewalls and one-way links, without a fault, and with seed peers. */
import { expect, test } from 'vitest';
import { runChurn, runOrdinaryChurn } from './random-churn.ts';

const listSeeds = (first: number, length: number) =>
  Array.from({ length }, (_, index) => first + index);

test.each(listSeeds(501, 100))('no fault of the network is silent (seed %i)', async (seed) => {
  await runChurn(seed, { hasFilter: true });
});

test.each(listSeeds(1, 20))('failovers and departures cause no warning (seed %i)', async (seed) => {
  expect(await runOrdinaryChurn(seed)).toEqual([]);
});

test.each(listSeeds(701, 20))(
  'members without multicast keep a leader, and report each fault (seed %i)',
  async (seed) => {
    await runChurn(seed, { hasFilter: seed > 710, isUnicast: true });
  },
);
