/** Ad hoc nodes that join and leave, in virtual time. */

import { expect, test } from 'vitest';
import type { Departure } from '../../../machines/cluster/member-lifecycle/departure.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { readClusterView } from '../../../runtime/departure/cluster-view.ts';
import { depart } from '../../../runtime/departure/depart.ts';
import { createRequestListener } from '../../../runtime/departure/retirement-requests.ts';
import { AD_HOC_IDS, createAdHocDistrict } from '../../../runtime/district/ad-hoc/district.ts';
import { AD_HOC_RETIREMENTS } from '../../../runtime/district/ad-hoc/retirement-rules.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const createCluster = (count: number, seed: number) => {
  const simulation = createSimulation({
    seed,
    district: createAdHocDistrict(AD_HOC_IDS.slice(0, count)),
    journal: (line) => {
      if (line.kind !== 'fact') return;
      const node = simulation.node(line.node);
      createRequestListener(node, node.clock, AD_HOC_RETIREMENTS)(line.event as Emitted);
    },
  });
  const run = async (ms: number) => {
    await simulation.run(simulation.now() + ms);
    expect(simulation.violations).toEqual([]);
  };
  const viewOf = (id: string) =>
    readClusterView(districtStateMachine, simulation.node(id).getSnapshot);
  const leave = async (ids: readonly string[]) => {
    const departures: Departure[] = [];
    for (const id of ids) {
      const node = simulation.node(id);
      depart(
        districtStateMachine,
        () => node,
        node.clock,
        (how) => {
          departures.push(how);
          simulation.stop(id);
        },
      );
    }
    for (let second = 0; second < 20 && departures.length < ids.length; second += 1)
      await run(1_000);
    await run(2_000);
    return departures.sort();
  };
  const expectCluster = (ids: readonly string[]) => {
    for (const { leader, members, voters } of ids.map(viewOf)) {
      expect(ids).toContain(leader);
      expect(members).toEqual(ids.toSorted().map((node) => ({ node, isLive: true })));
      expect(voters.filter(({ isLive }) => !isLive)).toEqual([]);
    }
  };
  simulation.start();
  return { simulation, run, viewOf, leave, expectCluster };
};

const startCluster = async (count: number, seed = 1) => {
  const cluster = createCluster(count, seed);
  const { simulation, run, viewOf, expectCluster } = cluster;
  await run(4_000);
  expectCluster(simulation.ids);
  const leader = viewOf('n1').leader ?? '';
  const followers = simulation.ids.filter((id) => id !== leader);
  return { ...cluster, leader, followers };
};

test('the ad hoc district is a valid district', () => {
  expect(checkDistrict(createAdHocDistrict(AD_HOC_IDS))).not.toHaveProperty('problems');
});

test.each([
  [2, 1],
  [3, 1],
  [3, 2],
  [5, 3],
])('of %i nodes, the leader can leave in a group of %i', async (count, leaving) => {
  const { leader, followers, leave, expectCluster } = await startCluster(count);
  const ids = [leader, ...followers];
  expect(await leave(ids.slice(0, leaving))).toEqual(Array(leaving).fill('retired'));
  expectCluster(ids.slice(leaving));
});

test.each(['n1', 'n2', 'n3', 'n1 and n2', 'n1 and n3', 'n2 and n3'])(
  '%s can leave as soon as the cluster has formed',
  async (names) => {
    const leavers = names.split(' and ');
    for (let seed = 1; seed <= 10; seed += 1) {
      const { simulation, run, viewOf, leave, expectCluster } = createCluster(3, seed);
      const hasVoters = () => leavers.every((id) => viewOf(id).voters.length === 3);
      await run(500);
      for (let ms = 0; ms < 4_000 && !hasVoters(); ms += 1) await run(1);
      expect(await leave(leavers), `seed ${seed}`).toEqual(leavers.map(() => 'retired'));
      expectCluster(simulation.ids.filter((id) => !leavers.includes(id)));
    }
  },
);

test('a node whose peers have all failed stops as the last one', async () => {
  const { simulation, leader, followers, run, leave } = await startCluster(3);
  for (const id of followers) simulation.kill(id);
  await run(4_000);
  expect(await leave([leader])).toEqual(['last']);
});

test('if all nodes leave at once, all but one are retired', async () => {
  const { simulation, leave } = await startCluster(3);
  expect(await leave(simulation.ids)).toEqual(['last', 'retired', 'retired']);
});

test('a node that leaves beside a dead voter does not take the majority with it', async () => {
  const { simulation, leader, followers, run, viewOf, leave, expectCluster } =
    await startCluster(3);
  simulation.kill(leader);
  await run(4_000);
  expect(await leave(followers.slice(0, 1))).toEqual(['retired']);
  expectCluster(followers.slice(1));
  simulation.restart(leader);
  await run(3_000);
  expect(viewOf(leader).isRemoved).toBe(true);
});

test('without a majority nobody is retired, and restarted nodes restore the cluster', async () => {
  const { simulation, leader, followers, run, leave, expectCluster } = await startCluster(5);
  for (const id of followers.slice(1)) simulation.kill(id);
  await run(4_000);
  expect(await leave([leader])).toEqual(['unconfirmed']);
  simulation.start();
  await run(6_000);
  expectCluster(simulation.ids);
});

test.for([1, 2, 3])(
  'all seven voters of twelve nodes can leave at once (seed %i)',
  async (seed) => {
    const { simulation, viewOf, leave, expectCluster } = await startCluster(12, seed);
    const voters = viewOf('n1').voters.map(({ node }) => node);
    expect(await leave(voters)).toEqual(Array(7).fill('retired'));
    expectCluster(simulation.ids.filter((id) => !voters.includes(id)));
  },
);
