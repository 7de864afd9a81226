/**
 * Simulates a district that is connected to a city through gateways. The control centre must
 * receive every event once, gaps must be reported, and the gateways must not affect the lamps.
 */
import { expect, test } from 'vitest';
import { simulateDistrictInCity } from '../../../../gateways/city/scenarios/district-in-city.ts';
import type { JournalLine } from '../../../../protocol/district/journal/journal.ts';
import { listSeeds, sized } from '../../../size.ts';
import { MINUTE_MS, runSeed } from './city-seeds.ts';

test.each(listSeeds(1, sized(1, 9)))(
  'seed %i: the control centre receives every event once while nodes, gateways and servers fail',
  runSeed,
);

test('the lamp sequence is the same whether or not the district belongs to a city', async () => {
  const lampsOf = async (isInCity: boolean) => {
    const lamps: JournalLine[] = [];
    const journal = (line: JournalLine) => void (line.kind === 'lamps' && lamps.push(line));
    const options = { seed: 11, nodes: 3, durationMs: 2 * MINUTE_MS, faults: 'light' as const };
    await simulateDistrictInCity({ ...options, isInCity, journal });
    return lamps;
  };
  const inCity = await lampsOf(true);
  expect(inCity.length).toBeGreaterThan(50);
  expect(await lampsOf(false)).toEqual(inCity);
});
