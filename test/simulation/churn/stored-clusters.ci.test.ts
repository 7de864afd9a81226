/** When members with `data` keep a cluster that has no leader, and when they join another. */
import { expect, test } from 'vitest';
import { startCluster } from './scenarios.ts';

const THREE = ['a', 'b', 'c'];
const DATA = { hasData: true };
const LEAVES = expect.stringContaining('leaves its stored cluster');

/** Kills a cluster of three, and lets the given ids form another without their data. */
const startRival = async (ids: readonly string[]) => {
  const started = await startCluster(THREE, DATA);
  const { members, oracle, leader, expectLeader } = started;
  oracle.expectsProgress = false;
  for (const member of members.up) members.crash(member);
  for (const id of ids) members.start(id);
  return { ...started, stored: leader.cluster, rival: (await expectLeader(5_000)).cluster };
};

test.each([true, false])(
  'three members keep their cluster beside a newcomer after an outage only with data (%s)',
  async (hasData) => {
    const { members, oracle, leader, expectLeader } = await startCluster(THREE, { hasData });
    const { cluster } = leader;
    oracle.expectsProgress = false;
    members.setFilter({ drops: 'all', applies: () => true });
    const newcomer = members.start('d', { hasData });
    await members.run(20_000);
    // The members hear the newcomer before they hear each other.
    members.setFilter({ drops: 'all', applies: (...ids) => !ids.includes('d') });
    await members.run(6_000);
    members.setFilter();
    expect((await expectLeader(20_000)).cluster === cluster).toBe(hasData);
    expect(members.up.filter(({ warnings }) => warnings.length > 0)).toEqual(
      hasData ? [newcomer] : [],
    );
    if (hasData) expect(newcomer.warnings).toEqual([LEAVES]);
  },
);

test('a member waits beside a smaller cluster, names the missing ids, and resumes its own', async () => {
  const { members, stored, expectLeader } = await startRival(['a']);
  const waiting = members.start('b', DATA);
  await members.run(45_000);
  expect(waiting.cluster).toBe(stored);
  expect(waiting.warnings).toEqual([expect.stringMatching(/contact with a.* c.*smaller cluster/)]);
  expect(members.up[0]?.warnings).toEqual([
    expect.stringMatching(/^a: b at .* has no leader\. .* missing voters, then .* network/),
  ]);
  members.start('c', DATA);
  expect((await expectLeader(20_000)).cluster).toBe(stored);
});

test.each([
  { other: "has half of its voters' ids", ids: ['a', 'c'] },
  { other: 'is as large as its own', ids: ['x', 'y', 'z'] },
])('a member joins a cluster that $other, and says so', async ({ ids }) => {
  const { members, rival, expectLeader } = await startRival(ids);
  const moving = members.start('b', DATA);
  expect((await expectLeader(20_000)).cluster).toBe(rival);
  expect(moving.warnings).toEqual([LEAVES]);
});

test('a member does not wait for voters without data, which cannot return', async () => {
  const { members, oracle, expectLeader, listVoters } = await startCluster(['a'], DATA);
  for (const id of ['b', 'c']) members.start(id);
  await members.run(6_000);
  expect(listVoters()).toHaveLength(3);
  oracle.expectsProgress = false;
  for (const member of members.up) members.crash(member);
  members.start('x');
  const { cluster } = await expectLeader(5_000);
  members.start('a', DATA);
  expect((await expectLeader(20_000)).cluster).toBe(cluster);
});
