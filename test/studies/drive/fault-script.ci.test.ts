/**
 * Tests the parsing of `--kill` and `--cut`, and the effects of these faults on a simulated
 * district without traffic.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Simulation } from '../../../simulation/district/simulation.ts';
import { FaultEffects, findLeader } from '../../../studies/drive/fault-effects.ts';
import { type FaultOptions, parseFaults } from '../../../studies/drive/fault-script.ts';

test('every invalid fault is reported with its option and the expected format', () => {
  const options = { kill: ['bob@60', 'n1@soon'], cut: ['n1-n9@60', 'third@900..10', 'n1-n2'] };
  expect(() => parseFaults(options, createDistrict(3))).toThrow(
    [
      '--kill bob@60: unknown node bob; use a node id, leader (the current leader) ' +
        'or majority (the leader and enough voters to form a majority)',
      '--kill n1@soon: expected a time in seconds after @, as in n3@600, or a range, as in n3@600..900',
      '--cut n1-n9@60: unknown link; use a pair of nodes such as n1-n2, third (a third of the links) ' +
        'or all (every link); the nodes are n1, n2, n3',
      '--cut third@900..10: expected a time in seconds after @, as in n3@600, or a range, as in n3@600..900',
      '--cut n1-n2: expected a time in seconds after @, as in n3@600, or a range, as in n3@600..900',
    ].join('\n'),
  );
});

/** Runs a simulation for 30 s without faults, and then for `forS` seconds with the given faults. */
const runWithFaults = async (options: Partial<FaultOptions>, { seed = 1, forS = 60 } = {}) => {
  const effects = new FaultEffects();
  const city = new Simulation({
    seed,
    district: createDistrict(5),
    shown: ({ intersection, lamps }) => effects.show(intersection, lamps),
  });
  city.start();
  await city.run(30_000);
  effects.begin([city], new Map());
  const before = findLeader(city);
  for (const { atS, act } of parseFaults({ kill: [], cut: [], ...options }, city.district)) {
    city.at(30_000 + atS * 1000, () => act(city, effects.recordFault));
  }
  for (let second = 1; second <= forS; second += 1) {
    await city.run(30_000 + second * 1000);
    effects.recordLeaders(1);
  }
  expect(city.violations).toEqual([]);
  return { before, city, ...effects.end() };
};

test('another node takes over from a killed leader, which restarts after ten seconds', async () => {
  const { before, deeds, leaders, leaderlessS, flashing } = await runWithFaults({
    kill: ['leader@5'],
  });
  expect(deeds).toEqual([
    { atS: 5, what: `kill ${before?.leader}` },
    { atS: 15, what: `start ${before?.leader}` },
  ]);
  expect(leaders[0]).toEqual({ atS: 0, ...before });
  expect(leaders[1]?.leader).not.toBe(before?.leader);
  expect(leaderlessS).toBeLessThanOrEqual(5);
  expect(flashing.length).toBeLessThanOrEqual(1);
});

test('after a majority of the voters is killed, there is no leader until they restart', async () => {
  const { deeds, leaders, leaderlessS } = await runWithFaults({ kill: ['majority@5..35'] });
  expect(deeds[0]?.what.split(', ')).toHaveLength(3);
  expect(leaderlessS).toBeGreaterThan(29);
  expect(leaders.at(-1)?.atS).toBeGreaterThan(35);
});

test('while all links are cut there is no leader, and no intersection flashes', async () => {
  const { deeds, leaderlessS, flashing } = await runWithFaults({ cut: ['all@5..35'] });
  expect(deeds).toEqual([
    { atS: 5, what: 'cut 10 of 10 links' },
    { atS: 35, what: 'restore 10 links' },
  ]);
  expect(leaderlessS).toBeGreaterThan(20);
  expect(flashing).toEqual([]);
});

test('a node that is killed with an open-ended range stays down', async () => {
  const { city, flashing } = await runWithFaults({ kill: ['n4@5..'] });
  expect(city.node('n4').standing).toBe('down');
  expect(flashing.at(-1)).toMatchObject({ intersection: 'x4' });
});

test('the seed selects a third of the links, which are restored at the given time', async () => {
  const cut = async (seed: number) => {
    const { deeds } = await runWithFaults({ cut: ['third@0..1'] }, { seed, forS: 2 });
    expect(deeds[1]).toEqual({ atS: 1, what: 'restore 3 links' });
    return deeds[0]?.what;
  };
  const first = await cut(1);
  expect(first).toMatch(/^cut 3 of 10 links: n\d-n\d, n\d-n\d, n\d-n\d$/);
  expect(await cut(1)).toBe(first);
  expect(await cut(2)).not.toBe(first);
});
