/** Delay must not create traffic: what a node receives and causes behind a narrow link. */
import { describe, expect, test } from 'vitest';
import { entriesAfter } from '../../../machines/cluster/consensus/log.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { generateNarrowLinks } from '../../../simulation/scenarios/fault-schedule.ts';
import { generateFaults } from '../../../simulation/scenarios/run-seed.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';
import { replicaOf } from './five-nodes.ts';

const CELLULAR = { kbitPerS: 128, bufferBytes: 64_000 };
const REPLICATION = ['replica.prepare', 'replica.chunk'];

/** Starts six nodes with keys, except `absent`, and records what is sent from then on. */
const startDistrict = async (absent?: string) => {
  const sent: { type: string; peer: string; bytes: number }[] = [];
  const city = createSimulation({
    seed: 125,
    district: 6,
    network: { latencyMsMin: 20, latencyMsMax: 40 },
    seal: new SampleKeys('town').sharedKeyring('operator'),
    journal: (line) => {
      if (line.kind === 'said') sent.push(line);
    },
  });
  city.start(city.ids.filter((id) => id !== absent));
  await city.run(20_000);
  const leader = leaderOf(city) as string;
  const countBytes = (types: readonly string[], to: string) =>
    sent.reduce(
      (sum, one) => sum + (types.includes(one.type) && one.peer === to ? one.bytes : 0),
      0,
    );
  sent.length = 0;
  return { city, leader, sent, countBytes };
};

const runUntil = async (city: Simulation, condition: () => boolean, limitMs: number) => {
  const untilMs = city.now() + limitMs;
  while (!condition() && city.now() < untilMs) await city.runFor(250);
  return condition();
};

/** Commits orders that all stay in force, so that the state grows with the log. */
const commitOrders = async (city: Simulation, leader: string, count: number) => {
  const { intersections } = city.district;
  for (let k = 0; k < count; k += 1) {
    city.node(leader).propose({
      kind: 'order.give',
      intersection: intersections[k % intersections.length]?.id ?? '',
      order: 'sensitivity',
      of: `${k % 150}`.padStart(60, 'loop '),
      value: 1 + (k % 7),
    });
    await city.runFor(10);
  }
  await city.runFor(1_000);
};

describe('a follower at 128 kbit/s', () => {
  const catchUp = async (entryCount: number) => {
    const { city, leader, countBytes } = await startDistrict();
    const late = city.ids.find((id) => id !== leader) as string;
    const { commit: before, term } = replicaOf(city, leader);
    city.kill(late);
    await commitOrders(city, leader, entryCount);
    const { commit, log, state } = replicaOf(city, leader);
    expect(commit - before).toBeGreaterThanOrEqual(entryCount);
    city.limit(late, CELLULAR);
    city.restart(late);
    const hasCaughtUp = await runUntil(city, () => replicaOf(city, late)?.commit >= commit, 40_000);
    await city.runFor(5_000);
    expect(city.violations).toEqual([]);
    return {
      outcome: {
        hasCaughtUp,
        terms: new Set(city.ids.map((id) => replicaOf(city, id).term - term)),
      },
      receivedBytes: countBytes(REPLICATION, late),
      entryBytes: JSON.stringify(entriesAfter(log, before, entryCount)).length,
      snapshotBytes: JSON.stringify(state).length,
    };
  };

  test('receives 120 missed entries at most twice, and causes no election', async () => {
    const { outcome, receivedBytes, entryBytes } = await catchUp(120);
    expect.soft(outcome).toEqual({ hasCaughtUp: true, terms: new Set([0]) });
    expect(receivedBytes / entryBytes).toBeGreaterThan(1);
    expect(receivedBytes / entryBytes).toBeLessThanOrEqual(2);
  });

  test('receives a snapshot of several chunks at most twice, and causes no election', async () => {
    const { outcome, receivedBytes, snapshotBytes } = await catchUp(400);
    expect(snapshotBytes).toBeGreaterThan(65_536);
    expect.soft(outcome).toEqual({ hasCaughtUp: true, terms: new Set([0]) });
    expect(receivedBytes / snapshotBytes).toBeGreaterThan(1);
    expect(receivedBytes / snapshotBytes).toBeLessThanOrEqual(2);
  });
});

test('a new board at 128 kbit/s joins within 30 s, and is admitted once', async () => {
  const { city, leader } = await startDistrict('n6');
  city.limit('n6', CELLULAR);
  city.restart('n6');
  const isMember = () => replicaOf(city, 'n6')?.state.members.some(({ node }) => node === 'n6');
  expect.soft(await runUntil(city, isMember, 30_000)).toBe(true);
  await city.runFor(10_000);
  const admissions = replicaOf(city, leader).log.entries.filter(
    ({ command }) => command.kind === 'district.admit' && command.node === 'n6',
  );
  expect(admissions).toHaveLength(1);
});

test('an observer at 96 kbit/s gets the state, and few announcements and proofs', async () => {
  const { city, countBytes } = await startDistrict();
  city.limit('laptop', { kbitPerS: 96, bufferBytes: 24_000 });
  const observer = city.startObserver('laptop', new SampleKeys('town').sharedKeyring('operator'));
  await city.runFor(10_000);
  expect.soft(observer.observed.replica()?.state.members).toHaveLength(6);
  expect(countBytes(['membership.announce', 'wire.proof'], 'all')).toBeLessThan(35_000);
});

test('narrow links follow the other faults of a seed, which keep their indices', () => {
  const faults = generateFaults({ seed: 1, nodes: 5, durationMs: 600_000, faults: 'heavy' });
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const narrow = generateNarrowLinks({ seed: 1, nodes, level: 'heavy', untilMs: 600_000 });
  expect(narrow.length).toBeGreaterThan(5);
  expect(faults.slice(faults.findIndex(({ kind }) => kind === 'narrow'))).toEqual(narrow);
});
