/**
 * Tests a few fixed seeds, the fault schedules that seeds generate, and the shrinking of schedules.
 */

import { expect, test } from 'vitest';
import { generateSchedule } from '../../../simulation/scenarios/fault-schedule.ts';
import { generateFaults, simulate } from '../../../simulation/scenarios/run-seed.ts';
import { sumOutcomes } from '../../../simulation/scenarios/run-totals.ts';
import { shrink } from '../../../simulation/scenarios/shrink.ts';
import { listSeeds, sized } from '../../size.ts';
import { MINUTE_MS, runApart, runHeavy } from './heavy-seeds.ts';

test.each(listSeeds(1, sized(2, 8)))(
  'seed %i violates no invariant with five nodes and three minutes of heavy faults',
  (seed) => runHeavy(seed),
);
test.each(listSeeds(9, sized(1, 5)))(
  'seed %i violates no invariant under heavy faults without multicast',
  (seed) => runHeavy(seed, { seedPeers: true }),
);
test.each(listSeeds(1, sized(1, 3)))(
  'seed %i ends with one cluster when six nodes bootstrap separately under heavy faults',
  runApart,
);

test('without faults there is one leader and no crash', async () => {
  const outcome = await simulate({ seed: 1, nodes: 3, durationMs: 20_000, faults: 'none' });
  expect(outcome).toMatchObject({ violations: [], leaderChanges: 0, crashes: 0, groups: 1 });
  expect(outcome.settledSeconds).toBeLessThan(5);
});

test('a seed always generates the same schedule, which is sorted, ends in time and has every kind of fault', () => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const drawn = (seed: number) =>
    generateSchedule({ seed, nodes, level: 'heavy', untilMs: 60 * MINUTE_MS });
  expect(drawn(1)).toEqual(drawn(1));
  expect(drawn(1)).not.toEqual(drawn(2));
  const faults = drawn(1);
  const starts = faults.map(({ atMs }) => atMs);
  expect(starts).toEqual([...starts].sort((a, b) => a - b));
  expect(Math.max(...faults.map(({ atMs, forMs }) => atMs + forMs))).toBeLessThanOrEqual(
    60 * MINUTE_MS,
  );
  expect([...new Set(faults.map(({ kind }) => kind))].sort()).toEqual([
    'crash',
    'cut',
    'drift',
    'leave',
    'partition',
    'slowDisk',
    'stall',
    'suspend',
    'weather',
    'wipe',
  ]);
});

test('`only` selects faults by their index in the schedule', () => {
  const options = { seed: 4, nodes: 5, durationMs: 3 * MINUTE_MS, faults: 'heavy' as const };
  const all = generateFaults(options);
  expect(generateFaults({ ...options, only: [0, 2] })).toEqual([all[0], all[2]]);
  expect(generateFaults({ ...options, only: [] })).toEqual([]);
});

test('shrinking finds the minimal set of faults that causes the failure', async () => {
  let runs = 0;
  const indices = await shrink({
    indices: Array.from({ length: 40 }, (_, k) => k),
    runsMax: 200,
    fails: async (tried) => {
      runs += 1;
      return tried.includes(7) && tried.includes(31);
    },
  });
  expect(indices).toEqual([7, 31]);
  expect(runs).toBeLessThan(60);
});

test('shrinking returns its best result when it reaches the run limit', async () => {
  const indices = await shrink({ indices: [1, 2, 3, 4], runsMax: 1, fails: async () => true });
  expect(indices).toEqual([3, 4]);
});

test('a summary totals its runs and lists the failed seeds', async () => {
  const outcome = await simulate({ seed: 1, nodes: 1, durationMs: 5_000, faults: 'none' });
  const violation = { invariant: 'logs match' as const, t: 1, node: 'n1', message: 'no' };
  const total = sumOutcomes([outcome, { ...outcome, seed: 2, violations: [violation] }], 1_000);
  expect(total).toMatchObject({
    kind: 'summary',
    runs: 2,
    wallSeconds: 1,
    commits: outcome.commits * 2,
    failedSeeds: [2],
    violations: [{ seed: 2, invariant: 'logs match' }],
  });
});
