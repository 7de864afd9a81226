/** Runs seeds of `simulate --maintenance` that are successions of incidents. */
import { expect, test, vi } from 'vitest';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import { incidents } from '../../../simulation/scenarios/incidents/incidents.ts';
import { generateRunSchedule, simulate } from '../../../simulation/scenarios/run-seed.ts';

vi.setConfig({ testTimeout: 180_000 });

const runs = [
  { nodes: 2, seed: 54 },
  { nodes: 3, seed: 83 },
  { nodes: 3, seed: 87 },
  { nodes: 3, seed: 89 },
  { nodes: 4, seed: 41 },
].map(
  (run) =>
    ({ ...run, durationMs: 180_000, faults: 'heavy', maintenance: true, operatorTools }) as const,
);

test.each(runs)(
  'the incidents of seed $seed with $nodes nodes violate no invariant',
  async (run) => {
    expect((await simulate(run)).violations).toEqual([]);
  },
);

test('these runs have every kind of incident', () => {
  const kinds = runs.flatMap(generateRunSchedule).map(({ kind }) => kind);
  expect(new Set(kinds)).toEqual(new Set(Object.keys(incidents)));
});
