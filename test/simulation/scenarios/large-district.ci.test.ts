/**
 * Tests a district that is too large for all-to-all heartbeats. Every node learns of crashes, a
 * partition and its end, although each node is monitored by only a few others. A node's network
 * traffic does not depend on the size of the district.
 */
import { expect, test } from 'vitest';
import type { Pairs } from '../../../machines/collections/immutable-map.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { findConvergenceProblem } from '../../../simulation/scenarios/convergence.ts';
import { proposePlans } from '../../../simulation/scenarios/workload.ts';

const COUNT = 40;
const viewsOf = (city: ReturnType<typeof createSimulation>, ids: readonly string[]) => {
  const views = ids.map((id) => {
    const context = city.node(id).getSnapshot('membership')?.context as
      | { view: Pairs<unknown> }
      | undefined;
    return [id, ...(context?.view ?? []).map(([peer]) => peer)].sort().join(' ');
  });
  return [...new Set(views)];
};

test('forty nodes agree on the membership within seconds of crashes, a partition and its end', async () => {
  const city = createSimulation({ seed: 3, district: COUNT });
  city.start();
  proposePlans(city, 3_000);
  await city.run(10_000);
  expect(findConvergenceProblem(city)).toBeUndefined();

  // Two nodes fail with their hosts and are detected by timeout. A third is killed and is detected
  // because its connection closes.
  const dead = ['n05', 'n17', 'n30'];
  city.kill('n05', { silent: true });
  city.kill('n17', { silent: true });
  city.kill('n30');
  await city.run(14_000);
  const alive = city.ids.filter((id) => !dead.includes(id));
  expect(viewsOf(city, alive)).toEqual([alive.sort().join(' ')]);

  const there = alive.slice(0, 15);
  const here = alive.filter((id) => !there.includes(id));
  city.partition([here, there]);
  await city.run(28_000);
  expect(viewsOf(city, here)).toEqual([here.join(' ')]);
  expect(viewsOf(city, there)).toEqual([there.join(' ')]);

  city.heal();
  for (const id of dead) city.restart(id);
  await city.run(34_000);
  expect(findConvergenceProblem(city)).toBeUndefined();
  expect(city.violations).toEqual([]);
});

/**
 * Returns the highest network traffic of any non-voter in an idle district, in bytes per second.
 */
const measureTraffic = async (count: number) => {
  const [fromMs, untilMs] = [12_000, 22_000];
  const sent = new Map<string, number>();
  const received = new Map<string, number>();
  const journal = (line: JournalLine) => {
    if ((line.kind !== 'said' && line.kind !== 'heard') || line.t < fromMs) return;
    const sums = line.kind === 'said' ? sent : received;
    sums.set(line.node, (sums.get(line.node) ?? 0) + line.bytes / ((untilMs - fromMs) / 1000));
  };
  const city = createSimulation({ seed: 1, district: count, journal });
  city.start();
  await city.run(untilMs);
  const [configured] = [...city.invariants.groups.values()].flatMap(({ configurations }) => [
    ...configurations.values(),
  ]);
  const voters = new Set(configured?.voters.map(({ node }) => node));
  expect(voters.size).toBeGreaterThan(0);
  const ordinary = city.ids.filter((id) => !voters.has(id));
  const most = (sums: ReadonlyMap<string, number>) =>
    Math.max(...ordinary.map((id) => sums.get(id) ?? 0));
  return { sent: most(sent), received: most(received) };
};

test('the traffic of an idle non-voter does not grow from twenty to forty nodes', async () => {
  const [few, many] = [await measureTraffic(20), await measureTraffic(COUNT)];
  expect(many.sent).toBeLessThan(Math.max(500, few.sent * 1.1));
  expect(many.received).toBeLessThan(2_000);
});
