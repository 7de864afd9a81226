/** Tests the first start of a district whose file does not state `expect`. */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const createTown = () => {
  const { expect: _, ...district } = createDistrict(3);
  const simulation = createSimulation({ seed: 1, district });
  const clusters = new Map<string, string[]>();
  for (const id of simulation.ids) {
    simulation.node(id).onEvent = (event) => {
      if (event.type !== 'genesis.formed') return;
      clusters.set(event.group, [...(clusters.get(event.group) ?? []), id].sort());
    };
  }
  return { simulation, listClusters: () => [...clusters.values()] };
};

test('a node that is cut off for a while forms no cluster beside that of the majority', async () => {
  const { simulation, listClusters } = createTown();
  simulation.partition([['n3']]);
  simulation.start();
  await simulation.runFor(100_000);
  expect(listClusters()).toEqual([['n1', 'n2']]);
});

test('the first cabinet forms a cluster by itself if the others are not yet installed', async () => {
  const { simulation, listClusters } = createTown();
  simulation.start(['n1']);
  await simulation.runFor(140_000);
  expect(listClusters()).toEqual([['n1']]);
  expect(simulation.violations).toEqual([]);
});
