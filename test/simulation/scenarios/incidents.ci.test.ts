/** Runs seeds of `simulate --maintenance` that are successions of incidents. */
import { expect, test } from 'vitest';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import { HISTORY_MAX } from '../../../protocol/cluster/audit.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Field } from '../../../simulation/scenarios/incident-field.ts';
import { foundDistrict } from '../../../simulation/scenarios/incident-founding.ts';
import { incidents } from '../../../simulation/scenarios/incidents.ts';
import { generateRunSchedule, simulate } from '../../../simulation/scenarios/run-seed.ts';

const runs = [
  { nodes: 2, seed: 54 },
  { nodes: 3, seed: 83 },
  { nodes: 3, seed: 86 },
  { nodes: 3, seed: 89 },
  { nodes: 4, seed: 21 },
  { nodes: 3, seed: 3022 },
  { nodes: 4, seed: 6069 },
  // These fail with release 0.3.0.
  ...[1, 13, 23, 253].map((seed) => ({ nodes: 3, seed })),
  ...[22, 26, 27, 31, 39, 41].map((seed) => ({ nodes: 4, seed })),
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

test('an aged district has a full history of signed commands, and has merged', async () => {
  const field = new Field({
    seed: 1,
    district: createDistrict(3),
    hasKeys: true,
    tools: operatorTools,
  });
  const { simulation } = field;
  await foundDistrict(field, 'aged', simulation.random('founding'));
  const history = simulation.node('n2').observed.replica()?.state.history ?? [];
  expect(history).toHaveLength(HISTORY_MAX);
  expect(JSON.stringify(history[HISTORY_MAX / 2])).toContain('"key"');
  expect(simulation.counts.yields).toBeGreaterThan(0);
});
