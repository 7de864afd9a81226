/** A renewed preemption keeps its place before a later call of the same rank, and keeps its green. */
import { describe, expect, test } from 'vitest';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

/** Starts a district, and selects two conflicting groups, the first of which a follower controls. */
const start = async (district: District, warmUpMs: number) => {
  const lamps = new Map<string, string>();
  let interruptions = 0;
  let firstKey = '';
  const simulation = createSimulation({
    seed: 1,
    district,
    shown: (change) => {
      for (const [group, lamp] of Object.entries(change.lamps)) {
        const key = `${change.intersection} ${group}`;
        if (key === firstKey && lamps.get(key) === 'green' && lamp !== 'green') interruptions += 1;
        lamps.set(key, lamp);
      }
    },
  });
  simulation.start();
  await simulation.runFor(warmUpMs);
  const leader = leaderOf(simulation) ?? '';
  const [site] = district.intersections.flatMap(({ id, node, nodes, groups, conflicts }) =>
    conflicts
      .filter((pair) => pair.every((one) => groups.find((g) => g.id === one)?.kind === 'vehicle'))
      .flatMap(([a, b]) => [[a, b] as const, [b, a] as const])
      .map(([first, second]) => ({ id, first, second, node: nodes?.[first] ?? node ?? '' }))
      .filter((one) => one.node !== leader),
  );
  if (!site) throw new Error('no follower controls a conflicting group');
  firstKey = `${site.id} ${site.first}`;
  return {
    simulation,
    leader,
    ...site,
    // The leader clears a call at a shared intersection if the node of its group is down.
    restarted:
      district.intersections.length > 1
        ? site.node
        : (simulation.ids.find((id) => id !== leader && id !== site.node) ?? ''),
    call: (group: string, forS: number, afterS = 0) =>
      simulation
        .node(leaderOf(simulation) ?? '')
        .propose({ kind: 'preempt.call', id: group, intersection: site.id, group, forS, afterS }),
    wait: async (seconds: number) => {
      await simulation.runFor(seconds * 1000);
      expect(simulation.violations).toEqual([]);
    },
    listGreens: () =>
      [site.first, site.second].filter((group) => lamps.get(`${site.id} ${group}`) === 'green'),
    countInterruptions: () => interruptions,
  };
};

describe.each([
  ['one node', () => start(createDistrict(3), 20_000)],
  ['three nodes', () => start(createSharedDistrict([3]), 70_000)],
])('at an intersection with %s', (_, begin) => {
  test('no renewal interrupts the green, with or without a delay', async () => {
    const { first, second, call, wait, listGreens, countInterruptions } = await begin();
    call(first, 60);
    await wait(25);
    call(second, 200);
    const before = countInterruptions();
    for (const afterS of [0, 15, 0]) {
      await wait(5);
      call(first, 30, afterS);
      await wait(15);
    }
    expect([listGreens(), countInterruptions()]).toEqual([[first], before]);
    // After its end, the call is a new arrival.
    await wait(25);
    call(first, 60);
    await wait(25);
    expect(listGreens()).toEqual([second]);
  });

  test.each([
    ['postponed', 10, 100],
    ['brought forward', 100, 5],
  ])('a delayed call that is %s starts at the earlier time', async (_, firstS, secondS) => {
    const { first, second, call, wait, listGreens } = await begin();
    call(first, 120, firstS);
    await wait(5);
    call(first, 120, secondS);
    call(second, 120, 8);
    await wait(45);
    expect(listGreens()).toEqual([first]);
  });

  test.each([
    ['a follower', 3],
    ['the leader, and then a follower,', 3],
    ['a follower that got both calls at once', 0],
  ])('a renewed call keeps its place when %s restarts', async (what, gapS) => {
    const { simulation, leader, restarted, first, second, call, wait, listGreens } = await begin();
    call(first, 300);
    if (gapS > 0) await wait(gapS);
    call(second, 300);
    await wait(3);
    call(first, 300);
    for (const id of what.startsWith('the leader') ? [leader, restarted] : [restarted]) {
      await wait(5);
      simulation.kill(id);
      await wait(3);
      simulation.restart(id);
    }
    await wait(60);
    expect(listGreens()).toEqual([first]);
  });
});
