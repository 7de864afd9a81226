/** Tests the classic cluster scenarios, each against a readable golden journal. */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import {
  findConvergenceProblem,
  highestCommitIndex,
} from '../../../simulation/scenarios/convergence.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { expectSettled, replicaOf, SETTLED_MS, startFiveNodes } from './five-nodes.ts';
import { GoldenJournal } from './golden-journal.ts';

test('five nodes bootstrap a cluster, elect a leader, enrol and adopt a plan', async () => {
  const golden = new GoldenJournal();
  const city = createSimulation({ seed: 21, district: 5, journal: golden.add });
  city.start();
  await city.run(SETTLED_MS);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(replicaOf(city, 'n1').state.plan?.intersections).toHaveLength(5);
  golden.expectGolden('founding', 'Five nodes found a group, elect a leader and adopt a plan');
});

test('a crashed leader is replaced and rejoins as a follower', async () => {
  const { city, golden, leader } = await startFiveNodes(22);
  city.kill(leader);
  await city.run(15_000);
  const next = leaderOf(city);
  expect(next).toBeDefined();
  expect(next).not.toBe(leader);
  city.restart(leader);
  await expectSettled(city, 25_000);
  golden.expectGolden('leader-crash', 'The leader crashes and comes back');
});

test('when five nodes are partitioned into two and three, only the majority keeps committing', async () => {
  const { city, golden, leader, others } = await startFiveNodes(23);
  const two = [leader, others[0] as string].sort();
  const three = others.slice(1);
  const before = highestCommitIndex(city);
  city.partition([two, three]);
  await city.run(20_000);
  for (const id of three) expect(replicaOf(city, id).commit).toBeGreaterThan(before);
  for (const id of two) expect(replicaOf(city, id).commit).toBeLessThan(highestCommitIndex(city));
  expect(three).toContain(leaderOf(city));
  city.heal();
  await expectSettled(city, 32_000);
  golden.expectGolden('partition', 'Five nodes are split into two, with the leader, and three');
});

test('an isolated leader steps down, and does not disrupt the new leader when it rejoins', async () => {
  const { city, golden, leader, others } = await startFiveNodes(24);
  city.partition([[leader]]);
  await city.run(18_000);
  const next = leaderOf(city) as string;
  expect(others).toContain(next);
  expect(city.node(leader).getSnapshot('election')?.value).not.toBe('leader');
  const { term } = replicaOf(city, next);
  city.heal();
  await expectSettled(city, 30_000);
  expect(leaderOf(city)).toBe(next);
  expect(replicaOf(city, next).term).toBe(term);
  golden.expectGolden('cut-off-leader', 'The leader is cut off and returns');
});

test('a new node joins and becomes a voter', async () => {
  const golden = new GoldenJournal(SETTLED_MS);
  const district = { ...createDistrict(5), expect: 4 };
  const city = createSimulation({ seed: 26, district, journal: golden.add });
  city.start(['n1', 'n2', 'n3', 'n4']);
  proposePlans(city, 1_000);
  await city.run(SETTLED_MS);
  expect(findConvergenceProblem(city)).toBeUndefined();
  city.restart('n5');
  await expectSettled(city, 25_000);
  const { state } = replicaOf(city, 'n1');
  expect(state.members.map(({ node }) => node)).toContain('n5');
  expect(state.voters).toHaveLength(5);
  golden.expectGolden('join', 'A fifth node joins four');
});

test('a stopped leader transfers leadership and its vote, and stays on the roster', async () => {
  const { city, golden, leader, others } = await startFiveNodes(27);
  city.stop(leader);
  await expectSettled(city, 25_000);
  expect(city.running()).toEqual(others);
  const { state } = replicaOf(city, others[0] as string);
  expect(state.members.map(({ node }) => node)).toEqual(city.ids);
  expect(state.voters.map(({ node }) => node)).not.toContain(leader);
  golden.expectGolden('leave', 'The leader leaves cleanly');
});

test('a node that lost its disk rejoins as a learner and becomes a voter again', async () => {
  const { city, golden, others } = await startFiveNodes(28);
  const lost = others[1] as string;
  const store = city.node(lost).observed.store;
  city.kill(lost);
  await city.run(12_000);
  city.restart(lost, { wipe: true });
  await expectSettled(city, 30_000);
  const { state } = replicaOf(city, others[0] as string);
  expect(state.voters.filter(({ node }) => node === lost)).toHaveLength(1);
  expect(state.voters.map((voter) => voter.store)).not.toContain(store);
  golden.expectGolden('lost-disk', 'A voter loses its disk');
});

test('two separately bootstrapped clusters merge soon after the partition heals', async () => {
  const golden = new GoldenJournal(SETTLED_MS);
  const district = { ...createDistrict(5), expect: 1 };
  const city = createSimulation({ seed: 29, district, journal: golden.add });
  const [three, two] = [
    ['n1', 'n2', 'n3'],
    ['n4', 'n5'],
  ];
  city.partition([three, two]);
  city.start();
  proposePlans(city, 1_000);
  await city.run(SETTLED_MS);
  const groupOf = (id: string) => (city.node(id).disk.read('group') as { group: string }).group;
  expect(groupOf('n1')).toMatch(/^1\.3\.n1\./);
  expect(groupOf('n4')).toMatch(/^1\.2\.n4\./);
  city.heal();
  await expectSettled(city, 25_000);
  expect(new Set(city.ids.map(groupOf))).toEqual(new Set([groupOf('n1')]));
  expect(city.counts.yields).toBe(2);
  const { state } = replicaOf(city, 'n5');
  expect(state.members.map(({ node }) => node)).toEqual(city.ids);
  expect(state.voters).toHaveLength(5);
  golden.expectGolden('merge', 'Three nodes and two have founded groups apart, and meet');
});
