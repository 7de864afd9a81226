/** What `docs/reference/leader-election.md` says about the stores, roster and limits of members. */

import { expect, test } from 'vitest';
import { MEMBERS_MAX } from '../../../protocol/cluster/log-commands.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import { FREE_PLACES } from '../../../runtime/cluster-member/roster-eviction.ts';
import { startCluster } from './scenarios.ts';
import { type Member, replicaOf, type SimulatedMembers } from './simulated-members.ts';

const THREE = ['a', 'b', 'c'];
const LONG_MS = 45_000;

const listLeaders = ({ up }: SimulatedMembers) => up.filter(({ id, leader }) => leader === id);
const listRoster = (member: Member) =>
  replicaOf(member)?.state.members.map(({ node }) => node) ?? [];

test('three members tolerate the crash of their leader, and two do not', async () => {
  const [three, two] = [await startCluster(THREE), await startCluster(['a', 'b'])];
  for (const { members, leader } of [three, two]) members.crash(leader);
  await three.expectLeader(5_000);
  await two.members.run(LONG_MS);
  expect(listLeaders(two.members)).toEqual([]);
  expect(two.followers[0]?.cluster).toBe(two.leader.cluster);
  two.members.start(two.leader.id);
  expect((await two.expectLeader(30_000)).cluster).not.toBe(two.leader.cluster);
});

test('a member whose store was corrupt votes again with its new store', async () => {
  const { members, leader, followers } = await startCluster(THREE, { hasData: true });
  const damaged = followers[0] as Member;
  members.crash(damaged);
  damaged.disk.settle({ wipe: true, cause: 'damagedStore' });
  const restarted = members.start(damaged.id, { hasData: true });
  const isVoter = () =>
    replicaOf(leader)?.state.voters.some(({ store }) => store === replicaOf(restarted)?.store) ===
    true;
  expect(await members.run(LONG_MS, isVoter)).toBe(true);
});

test('a member with a log that is cut off never leads, and keeps its store', async () => {
  const { members, followers, leader, expectLeader } = await startCluster(THREE);
  const cutOff = followers[0] as Member;
  const { store } = replicaOf(cutOff) ?? {};
  cutOff.side = 1;
  members.partition();
  expect(await members.run(LONG_MS, () => cutOff.leader === cutOff.id)).toBe(false);
  cutOff.side = 0;
  members.partition();
  expect(await expectLeader(15_000)).toBe(leader);
  expect(replicaOf(cutOff)?.store).toBe(store);
});

test('a member that starts again while it is cut off leads until the merge', async () => {
  const { members, followers, expectLeader } = await startCluster(THREE);
  const killed = followers[0] as Member;
  members.crash(killed);
  const apart = members.start(killed.id, { side: 1 });
  await members.run(5_000);
  expect(listLeaders(members)).toHaveLength(2);
  apart.side = 0;
  members.partition();
  await expectLeader(15_000);
});

test.each(['a', 'z'])('the larger cluster remains when it meets the lone member %s', async (id) => {
  const { members, leader, expectLeader } = await startCluster(['m'], { hasData: true });
  const { cluster } = leader;
  for (const other of ['n', 'o']) members.start(other, { hasData: true });
  const apart = members.start(id, { hasData: true, side: 1 });
  await members.run(6_000);
  apart.side = 0;
  members.partition();
  expect((await expectLeader(15_000)).cluster).toBe(cluster);
});

test('a member that was cut off while all others left waits until their ids have returned', async () => {
  const { members, oracle, leader, followers, expectLeader, stop } = await startCluster(THREE);
  const [cutOff, other] = followers as [Member, Member];
  oracle.expectsProgress = false;
  cutOff.side = 1;
  members.partition();
  for (const member of [other, leader]) await stop(member);
  expect(await members.run(LONG_MS, () => cutOff.leader === cutOff.id)).toBe(false);
  for (const { id } of [other, leader]) members.start(id, { side: 1 });
  await expectLeader(30_000);
});

test.each([
  { voters: 'return under other ids', hasData: false, suffix: '2' },
  { voters: 'had data, and return without it', hasData: true, suffix: '' },
])('a cluster is not abandoned if its killed voters $voters', async ({ hasData, suffix }) => {
  const { members, leader, followers } = await startCluster(THREE, { hasData });
  const { cluster } = leader;
  for (const member of followers) members.crash(member);
  for (const { id } of followers) members.start(id + suffix);
  await members.run(3_000);
  expect(await members.run(LONG_MS, () => listLeaders(members).length > 0)).toBe(false);
  expect(members.up.map((member) => member.cluster)).toEqual([cluster, cluster, cluster]);
});

test('no member abandons its cluster within 8 s of knowing a leader, and each reports it', async () => {
  const { members, leader, followers, expectLeader } = await startCluster(THREE);
  for (const member of followers) members.crash(member);
  for (const { id } of followers) members.start(id);
  await members.run(5_000, () => leader.leader === null);
  await members.run(7_900);
  expect(leader.warnings).toEqual([]);
  await expectLeader(30_000);
  expect(leader.warnings).toEqual([expect.stringContaining('can elect no leader')]);
});

test.each([false, true])(
  'a restart of all members keeps the cluster only with data (%s)',
  async (hasData) => {
    const { members, leader, expectLeader } = await startCluster(THREE, { hasData });
    const { cluster } = leader;
    for (const member of members.up) members.stop(member);
    expect(await members.run(15_000, () => members.up.length === 0)).toBe(true);
    for (const id of THREE) members.start(id, { hasData });
    expect((await expectLeader(5_000)).cluster === cluster).toBe(hasData);
  },
);

test('a cluster with data shrinks if each leaver starts once without data, and stops', async () => {
  const { members, leader, followers, expectLeader, listVoters, stop } = await startCluster(THREE, {
    hasData: true,
  });
  for (const member of followers) {
    await stop(member);
    const storeless = members.start(member.id);
    await expectLeader(5_000);
    await stop(storeless);
    await members.run(3_000);
  }
  expect([listVoters(), listRoster(leader)]).toEqual([[leader.id], [leader.id]]);
  await expectLeader(0);
});

test('a member with data that was retired while it was down joins again with a new store', async () => {
  const { members, leader, followers, expectLeader, stop } = await startCluster(THREE, {
    hasData: true,
  });
  const away = followers[0] as Member;
  const { storeId } = away.disk;
  await stop(away);
  const storeless = members.start(away.id);
  await expectLeader(5_000);
  await stop(storeless);
  const returned = members.start(away.id, { hasData: true });
  expect((await expectLeader(5_000)).cluster).toBe(leader.cluster);
  expect(returned.disk.storeId).not.toBe(storeId);
  expect(returned.warnings).toEqual([expect.stringContaining('was retired')]);
});

/** Registers ids that never run, in batches that fit into the places that the leader keeps free. */
const fillRoster = async (members: SimulatedMembers, leader: Member, count: number) => {
  for (let k = 0; k < count; k += 1) {
    const member = { node: `pod-${k}`, store: `s${k}`, links: [], features: [...NODE_FEATURES] };
    void leader.handle?.currentNode.propose({ kind: 'district.admit', ...member });
    if (k % 25 === 0) await members.run(100);
  }
  await members.run(1_000);
};

test('on a full roster, the longest-dead member without a vote makes room, and can return', async () => {
  const { members, leader, followers, expectLeader, stop } = await startCluster(THREE, {
    hasData: true,
  });
  await fillRoster(members, leader, MEMBERS_MAX + 10);
  expect(listRoster(leader)).toHaveLength(MEMBERS_MAX - FREE_PLACES);
  const learner = members.start('d', { hasData: true });
  await expectLeader(5_000);
  for (const member of [learner, followers[0] as Member]) await stop(member);
  await fillRoster(members, leader, 50);
  expect(listRoster(leader)).toEqual(expect.arrayContaining([...THREE, 'd']));

  void leader.handle?.currentNode.propose({ kind: 'district.dismiss', node: 'd' });
  await members.run(1_000);
  const { storeId } = learner.disk;
  members.start('d', { hasData: true });
  await members.run(3_000);
  await expectLeader(0);
  expect(learner.disk.storeId).toBe(storeId);
});

test('a member that the leader refuses fails, with the reason', async () => {
  const { members, leader } = await startCluster(['a']);
  // Without its deferred calls, the leader makes no room, like one of release 0.6.0.
  const { setTimeout } = leader.loop;
  leader.loop.setTimeout = (fire, ms) => setTimeout(ms === 0 ? () => {} : fire, ms);
  await fillRoster(members, leader, MEMBERS_MAX);
  const refused = members.start('b');
  await members.run(3_000);
  expect(refused.failures).toEqual([expect.stringContaining('maximum number of members')]);
});
