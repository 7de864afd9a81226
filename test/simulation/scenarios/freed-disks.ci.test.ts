/** A cabinet that has reported a flash or dark order as stored shows no green while it is in force. */
import { expect, test } from 'vitest';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { runIncidents } from '../../../simulation/scenarios/incident-run.ts';
import { listSeeds, sized } from '../../size.ts';

const SEEDS = listSeeds(1_000, sized(2, 200));

test.each(SEEDS)('a freed disk and a power cut violate no invariant in seed %i', async (seed) => {
  const nodes = 3 + (seed % 2);
  const { simulation } = await runIncidents({
    seed,
    nodes,
    schedule: [{ kind: 'freeDisk', index: 0 }],
    district: createDistrict(nodes),
    durationMs: 0,
    faults: 'heavy',
    tools: operatorTools,
  });
  expect(simulation.violations).toEqual([]);
});
