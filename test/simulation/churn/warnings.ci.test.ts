/** What members pass to `onError` while the network or the leadership has a fault. */
import { expect, test } from 'vitest';
import { runChurn, runOrdinaryChurn } from './random-churn.ts';
import { startCluster } from './scenarios.ts';
import { type Member, SimulatedMembers } from './simulated-members.ts';

const THREE = ['a', 'b', 'c'];
const matching = (pattern: string) => expect.stringMatching(new RegExp(pattern));
const addressOf = ({ id, address }: Member) => `${id} at ${address}:6000`;
const listWarnings = ({ all }: SimulatedMembers) => all.flatMap(({ warnings }) => warnings);

const startThree = async () => {
  const cluster = await startCluster(THREE);
  cluster.oracle.expectsProgress = false;
  return cluster;
};

test('a lone first member warns of nothing', async () => {
  const members = new SimulatedMembers(1);
  members.start('a');
  await members.run(90_000);
  expect(listWarnings(members)).toEqual([]);
});

test.each([2])('failovers and departures cause no warning (seed %i)', async (seed) => {
  expect(await runOrdinaryChurn(seed)).toEqual([]);
});

test.each([504])('no fault of the network is silent (seed %i)', async (seed) => {
  await runChurn(seed, { hasFilter: true });
});

test.each([false, true])(
  'a second leader behind a firewall is named once, after 30 s (key: %s)',
  async (hasKey) => {
    const { members, leader } = await startCluster(['a'], { hasKey });
    members.setFilter({ drops: 'all', applies: (_, to) => to === 'b' });
    const hidden = members.start('b');
    await members.run(30_000);
    expect(leader.warnings).toEqual([]);
    await members.run(10_000);
    expect(leader.warnings).toEqual([
      matching(`${addressOf(hidden)} .* leads another .* firewalls`),
    ]);
    await members.run(60_000);
    expect(listWarnings(members)).toHaveLength(1);
  },
);

test('a member that returns behind a firewall is named, although it never proves its key', async () => {
  const { members, oracle, leader, followers } = await startCluster(THREE, {
    hasData: true,
    hasKey: true,
  });
  oracle.expectsProgress = false;
  const { id } = followers[0] as Member;
  members.crash(followers[0] as Member);
  members.setFilter({ drops: 'all', applies: (_, to) => to === id });
  const hidden = members.start(id, { hasData: true });
  await members.run(40_000);
  expect(leader.warnings).toEqual([matching(`${addressOf(hidden)} is heard, but does not answer`)]);
});

test('a follower that is heard but cannot be connected is named with its address', async () => {
  const { members, leader, followers } = await startThree();
  const blocked = followers[0] as Member;
  members.setFilter({ drops: 'tcp', applies: (_, to) => to === blocked.id });
  await members.run(45_000);
  expect(leader.warnings).toEqual([
    matching(`${blocked.id}: .*TCP between .* ${blocked.address}:6000 fails`),
  ]);
});

test.each(['follower', 'leader'])('a %s whose packets are all dropped says so', async (role) => {
  const { members, leader, followers } = await startThree();
  const muted = role === 'leader' ? leader : (followers[0] as Member);
  members.setFilter({ drops: 'all', applies: (from) => from === muted.id });
  await members.run(30_000);
  expect(muted.warnings).toEqual([]);
  await members.run(10_000);
  const heard = members.up.find(({ id }) => id === muted.leader) as Member;
  expect(listWarnings(members)).toEqual([
    matching(`^${muted.id}: the leader ${addressOf(heard)} is heard, but does not answer`),
  ]);
});

test('a newcomer to a cluster without a majority causes no blame on firewalls', async () => {
  const { members, leader, followers } = await startThree();
  for (const follower of followers) members.crash(follower);
  await members.run(3_000);
  const newcomer = members.start('x');
  await members.run(40_000);
  expect(leader.warnings).toEqual([matching('a majority of the voters is missing')]);
  expect(newcomer.warnings).toEqual([matching(`${addressOf(leader)}.* missing voters`)]);
  expect(listWarnings(members).join()).not.toContain('firewall');
});

test('without multicast, members name it and advise no erasure, until the cause changes', async () => {
  const { members, leader, followers } = await startThree();
  members.setFilter({ drops: 'udp', applies: () => true });
  await members.run(90_000);
  for (const { warnings } of members.up) expect(warnings).toEqual([matching('multicast')]);
  expect(listWarnings(members).join()).not.toMatch(/empty|erase/);
  for (const follower of followers) members.crash(follower);
  await members.run(70_000);
  expect(leader.warnings.slice(1)).toEqual([matching('for 1\\d\\d s: a majority of the voters')]);
});

test('a member warns once for each time that it has had no leader for 30 s', async () => {
  const { members, followers, expectLeader } = await startThree();
  const cutOff = followers[0] as Member;
  const others = THREE.filter((id) => id !== cutOff.id).join('.*');
  for (const count of [0, 1]) {
    members.setFilter({ drops: 'all', applies: (...ids) => ids.includes(cutOff.id) });
    await members.run(30_000);
    expect(cutOff.warnings).toHaveLength(count);
    await members.run(40_000);
    expect(cutOff.warnings.slice(count)).toEqual([
      matching(`no leader for 30 s.*${others}.*check the network.*empty stores`),
    ]);
    members.setFilter();
    await expectLeader(15_000);
  }
  expect(listWarnings(members)).toEqual(cutOff.warnings);
});

test('a link that keeps failing is reported, although each outage is brief', async () => {
  const { members, followers } = await startThree();
  const flapping = followers[0] as Member;
  for (let outage = 0; outage < 6; outage += 1) {
    members.setFilter({ drops: 'all', applies: (...ids) => ids.includes(flapping.id) });
    await members.run(4_000);
    members.setFilter();
    await members.run(8_000);
  }
  expect(flapping.warnings).toEqual([matching('keeps losing leaders .* check the network')]);
});

test.each([
  { pauseMs: 500, count: 0 },
  { pauseMs: 3_000, count: 1 },
  { pauseMs: 40_000, count: 1 },
])('a leader that is paused for $pauseMs ms warns $count times', async ({ pauseMs, count }) => {
  const { members, leader } = await startThree();
  members.freeze(leader, pauseMs);
  await members.run(pauseMs + 45_000);
  expect(leader.warnings).toEqual(Array(count).fill(matching('paused .* worker thread')));
  expect(listWarnings(members)).toEqual(leader.warnings);
});

test('a job that blocks each new leader is reported once by each', async () => {
  const { members, leader } = await startThree();
  const blocked = new Set<Member>();
  members.listeners.push({
    onEvent: (member, event) => {
      if (event.type !== 'election.elected' || event.leader !== member.id) return;
      blocked.add(member);
      members.clock.setTimeout(() => members.freeze(member, 3_000), 100);
    },
  });
  members.freeze(leader, 3_000);
  await members.run(60_000);
  expect(blocked.size).toBeGreaterThan(1);
  for (const { warnings } of blocked) expect(warnings).toEqual([matching('event loop')]);
});
