/** Tests how an operator recovers a district that has permanently lost a majority of its voters. */
import { expect, test } from 'vitest';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { buildRecoveredStore } from '../../../runtime/district/store/new-cluster.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import {
  findConvergenceProblem,
  highestCommitIndex,
} from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';

const groupOf = (city: Simulation, id: string) =>
  (city.node(id).disk.read('group') as { group: string }).group;

const stateOf = (city: Simulation, id: string) => city.node(id).observed.replica()?.state as State;

/** Applies the equivalent of `greenwave recover --yes` to a simulated disk. */
const recover = async (city: Simulation, id: string): Promise<void> => {
  const { disk } = city.node(id);
  disk.settle({});
  const store = disk.open(
    (done) => done(),
    () => {},
  );
  store.reset(
    (now) => buildRecoveredStore(store.recovered, { node: id, store: now }).puts,
    () => {},
  );
  await city.run(city.now() + 100);
};

test('after a majority of voters is lost, one survivor is recovered and the other nodes join it', async () => {
  const city = createSimulation({ seed: 31, district: 5 });
  city.start();
  proposePlans(city, 1_000);
  await city.run(10_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  for (const id of ['n1', 'n2', 'n3']) city.kill(id, { silent: true });
  await city.run(25_000);
  // Without a majority, the remaining nodes wait and commit nothing.
  expect(leaderOf(city)).toBeUndefined();
  const { members, plan } = stateOf(city, 'n4');
  const since = highestCommitIndex(city);

  city.kill('n4');
  await recover(city, 'n4');
  city.restart('n4');
  await city.run(45_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(city.violations).toEqual([]);
  expect(groupOf(city, 'n4')).toMatch(/^2\.1\.n4\./);
  expect(groupOf(city, 'n5')).toBe(groupOf(city, 'n4'));
  expect(city.counts.yields).toBe(1);
  expect(leaderOf(city)).toBe('n4');
  const after = stateOf(city, 'n5');
  expect(after.members.map(({ node }) => node)).toEqual(members.map(({ node }) => node));
  expect(plan).toBeDefined();
  expect(city.node('n5').observed.replica()?.commit).toBeGreaterThan(since);

  // A node that was considered lost restarts, leaves its old cluster and joins the new one.
  city.restart('n1');
  await city.run(60_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(groupOf(city, 'n1')).toBe(groupOf(city, 'n4'));
  expect(stateOf(city, 'n4').voters).toHaveLength(3);
  expect(city.violations).toEqual([]);
});
