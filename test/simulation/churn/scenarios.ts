/** Fixed scenarios of members that come and go. Each takes the delay on which its outcome depended. */
import { expect } from 'vitest';
import { Oracle } from './oracle.ts';
import { expectNoViolation, haveOneLeader } from './random-churn.ts';
import { type Member, replicaOf, SimulatedMembers } from './simulated-members.ts';

/** Starts a cluster, and waits until its voters are complete. */
export const startCluster = async (
  ids: readonly string[],
  { hasData = false, hasKey = false, seed = 1 } = {},
) => {
  const members = new SimulatedMembers(seed, { hasKey });
  const oracle = new Oracle(members);
  const expectLeader = async (withinMs: number) => {
    const isLed = await members.run(withinMs, () => haveOneLeader(members));
    expect(isLed, members.history.join('\n')).toBe(true);
    expectNoViolation(members, oracle);
    return members.up.find(({ id, leader }) => leader === id) as Member;
  };
  for (const id of ids) members.start(id, { hasData });
  const leader = await expectLeader(5_000);
  await members.run(1_000);
  const followers = members.up.filter((member) => member !== leader);
  const listVoters = () => replicaOf(members.up[0] as Member)?.state.voters.map(({ node }) => node);
  const stop = async (member: Member) => {
    members.stop(member);
    expect(await members.run(20_000, () => member.status === 'stopped')).toBe(true);
  };
  return { members, oracle, leader, followers, expectLeader, listVoters, stop };
};

const three = async () => {
  const cluster = await startCluster(['a', 'b', 'c']);
  const [first, second] = cluster.followers as [Member, Member];
  return { ...cluster, first, second };
};

interface Scenario {
  readonly name: string;
  readonly delayMsMax: number;
  readonly run: (delayMs: number) => Promise<void>;
}

export const scenarios: readonly Scenario[] = [
  ...[true, false].map((isSilent) => ({
    name: `two members keep their leader if a third ${isSilent ? 'falls silent' : 'is killed'} after it joins`,
    delayMsMax: 5_000,
    run: async (delayMs: number) => {
      const { members, leader, expectLeader } = await startCluster(['a', 'z']);
      await members.run(2_000);
      const newcomer = members.start('b');
      await members.run(delayMs);
      members.crash(newcomer, { isSilent });
      await members.run(8_000);
      expect(await expectLeader(0)).toBe(leader);
    },
  })),
  {
    name: 'a member that pauses while another leaves gets a vote again',
    delayMsMax: 5_000,
    run: async (delayMs) => {
      const { members, first, second, expectLeader, listVoters, stop } = await three();
      members.freeze(first, 5_000);
      await members.run(delayMs);
      await stop(second);
      members.start('d');
      await members.run(12_000);
      expect(listVoters()).toHaveLength(3);
      members.crash(await expectLeader(0));
      await expectLeader(5_000);
    },
  },
  ...[2, 3].map((count) => ({
    name: `one of ${count} members leads after a pause in which all others have left`,
    delayMsMax: 6_000,
    run: async (delayMs: number) => {
      const { members, followers, expectLeader } = await startCluster([...'abc'].slice(0, count));
      members.freeze(followers[0] as Member, 10_000);
      await members.run(delayMs);
      for (const member of members.up) if (!member.isFrozen) members.stop(member);
      await members.run(20_000, () => members.up.length === 1 && !followers[0]?.isFrozen);
      await expectLeader(15_000);
    },
  })),
  // The successor is not in the view until 50 ms after it has joined the cluster.
  ...[
    { moment: 'starts', delayMsMax: 3_000 },
    { moment: 'joins', delayMsMax: 60 },
  ].map(({ moment, delayMsMax }) => ({
    name: `the successor of the only member leads if that member stops after it ${moment}`,
    delayMsMax,
    run: async (delayMs: number) => {
      const { members, leader, expectLeader, stop } = await startCluster(['old']);
      const successor = members.start('new');
      if (moment === 'joins') await members.run(5_000, () => successor.cluster !== null);
      await members.run(delayMs);
      await stop(leader);
      await expectLeader(12_000);
    },
  })),
  {
    name: 'members without a log do not keep each other in a dead cluster',
    delayMsMax: 12_000,
    run: async (delayMs) => {
      const { members, leader, expectLeader } = await startCluster(['old']);
      const successor = members.start('new');
      await members.run(5_000, () => successor.cluster !== null);
      members.crash(leader);
      for (const id of ['later1', 'later2']) {
        await members.run(delayMs / 2);
        members.start(id);
      }
      await expectLeader(15_000);
    },
  },
  {
    name: 'two members form a cluster although more have died while they all started',
    delayMsMax: 1_000,
    run: async (delayMs) => {
      const members = new SimulatedMembers(1);
      const started = [...'abcdefg'].map((id) => members.start(id));
      await members.run(600 + delayMs);
      for (const member of started.slice(2)) members.crash(member);
      expect(await members.run(25_000, () => haveOneLeader(members))).toBe(true);
    },
  },
  {
    name: 'the last of three members leads if one falls silent while another leaves',
    delayMsMax: 4_000,
    run: async (delayMs) => {
      const { members, leader, first, expectLeader, stop } = await three();
      members.crash(first, { isSilent: true });
      await members.run(delayMs);
      await stop(leader);
      await expectLeader(3_000);
    },
  },
  {
    name: 'three members elect again if two are killed together and restarted',
    delayMsMax: 12_000,
    run: async (delayMs) => {
      const { members, leader, first, expectLeader } = await three();
      const { cluster } = leader;
      for (const member of [leader, first]) members.crash(member);
      await members.run(delayMs);
      for (const { id } of [leader, first]) members.start(id);
      expect((await expectLeader(30_000)).cluster).not.toBe(cluster);
    },
  },
  {
    name: 'three members elect again if two are killed and restarted one after the other',
    delayMsMax: 6_000,
    run: async (delayMs) => {
      const { members, first, second, expectLeader } = await three();
      for (const member of [first, second]) {
        members.crash(member);
        members.start(member.id);
        await members.run(delayMs);
      }
      await members.run(3_000);
      await expectLeader(30_000);
    },
  },
];

/** Returns `count` cases of each scenario, with evenly spaced delays. */
export const listCases = (count: number) =>
  scenarios.flatMap((scenario) =>
    Array.from({ length: count }, (_, index) => ({
      ...scenario,
      delayMs: Math.round((scenario.delayMsMax * (index + 0.5)) / count),
    })),
  );
