/** A seeded simulation of a district in a city. */
import { expect } from 'vitest';
import { simulateDistrictInCity } from '../../../../gateways/city/scenarios/district-in-city.ts';

export const MINUTE_MS = 60_000;

export const runSeed = async (seed: number) => {
  const heavy = { seed, nodes: 3, durationMs: 8 * MINUTE_MS, faults: 'heavy' as const };
  const { problems, violations, ...counts } = await simulateDistrictInCity(heavy);
  expect({ problems, violations }).toEqual({ problems: [], violations: [] });
  expect(counts.events).toBeGreaterThan(10);
  expect(counts.outages).toBeGreaterThan(0);
  expect(counts.gatewayStarts).toBeGreaterThan(2);
};
