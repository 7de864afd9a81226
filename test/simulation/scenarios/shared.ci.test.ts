/**
 * Tests shared intersections in simulated districts while leaders fail, clusters split and nodes
 * move to another cluster.
 */
import { expect, test } from 'vitest';
import { computeSettlingTimeMs } from '../../../machines/district/commands/right-of-way.ts';
import { type GrantCommand, tailMs } from '../../../machines/signals/shared-intersection/grant.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Group } from '../../../protocol/district/district.ts';
import {
  createSharedDistrict,
  type NodesPerIntersection,
} from '../../../simulation/district/shared-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { leaderOf, proposePlans } from '../../../simulation/scenarios/workload.ts';
import { LIT_MS, separateClusters } from './shared-scenarios.ts';

const MINUTE_MS = 60_000;

const shared = (mix: readonly NodesPerIntersection[], seed: number): Simulation => {
  const clocks = { offsetMsMax: 100_000_000, driftPpmMax: lan().clockDriftPpmMax };
  const city = createSimulation({ seed, district: createSharedDistrict(mix), clocks });
  city.start();
  proposePlans(city, 3_000);
  return city;
};

const greensOf = (city: Simulation) => city.invariants.streets.counts.greens;

test('a leader failure at any time does not interrupt the greens of the surviving nodes', async () => {
  const city = shared([4, 4], 61);
  await city.run(LIT_MS);
  expect(greensOf(city)).toBeGreaterThan(0);
  const draw = city.random('deaths');
  for (let k = 0; k < 6; k += 1) {
    await city.run(city.now() + draw.between(5_000, 25_000));
    const before = greensOf(city);
    const leader = leaderOf(city) as string;
    city.kill(leader, { silent: draw.chance(0.5) });
    await city.run(city.now() + 20_000);
    city.restart(leader);
    // The invariants only check that no green is cut short, so also check that new greens start
    // while the leader is down.
    expect(city.violations).toEqual([]);
    expect(greensOf(city)).toBeGreaterThan(before);
  }
});

test('new nodes show red until all right-of-way leases of a previous cluster have expired', async () => {
  const city = shared([4], 62);
  await city.run(computeSettlingTimeMs(lan()));
  expect(greensOf(city)).toBe(0);
  await city.run(LIT_MS);
  expect(greensOf(city)).toBeGreaterThan(0);
  expect(city.violations).toEqual([]);
});

test('the first stage after flashing is lit for the whole of its right of way', async () => {
  const lit: { group: string; lamp: string; t: number }[] = [];
  const grants: GrantCommand[] = [];
  const city = createSimulation({
    seed: 66,
    district: createSharedDistrict([4]),
    journal: (line) => {
      if (line.kind === 'lamps') {
        const all = Object.entries(line.lamps).map(([group, lamp]) => ({ group, lamp, t: line.t }));
        lit.push(...all);
      }
      if (line.kind !== 'fact' || line.event.type !== 'replica.committed') return;
      if (line.event.command.kind === 'right.grant') grants.push(line.event.command);
    },
  });
  city.start();
  await city.run(LIT_MS);
  const [first] = grants;
  for (const { group, fromMs } of first?.grants ?? []) {
    const own = lit.filter((one) => one.group === group);
    const green = own.findIndex(({ lamp }) => lamp === 'green');
    const amber = own.findIndex(({ lamp }, k) => k > green && lamp === 'amber');
    const rights = grants.flatMap(({ grants: all }) => all).filter((one) => one.group === group);
    const ends = rights.filter((one) => one.fromMs === fromMs).map(({ untilMs }) => untilMs);
    const described = createSharedDistrict([4]).intersections[0]?.groups.find(
      ({ id }) => id === group,
    );
    const grantedMs = Math.max(...ends) - fromMs - tailMs(described as Group);
    const lastedMs = (own[amber]?.t ?? 0) - (own[green]?.t ?? 0);
    expect(Math.abs(lastedMs - grantedMs)).toBeLessThan(100);
  }
  expect(first?.grants.length).toBeGreaterThan(0);
});

test('two clusters never control the same intersection, even if one is unaware of the other', async () => {
  const { city, moved } = await separateClusters({ createSimulation });
  // The rights of way that the old cluster has already granted are used first. After that, the
  // intersection shows no green until the nodes of the new cluster have completed their mandatory
  // wait after joining.
  await city.run(city.now() + 20_000);
  const left = greensOf(city);
  await city.run(city.now() + computeSettlingTimeMs(lan()) + 40_000);
  expect(city.violations).toEqual([]);
  expect(greensOf(city)).toBeGreaterThan(left);
  city.heal();
  await city.run(city.now() + 2 * MINUTE_MS);
  expect(city.violations).toEqual([]);
  const groups = moved.map((id) => city.node(id).getSnapshot('membership')?.context);
  expect(new Set(groups.map((known) => (known as { group: string }).group)).size).toBe(1);
  const healed = greensOf(city);
  await city.run(city.now() + MINUTE_MS);
  expect(greensOf(city)).toBeGreaterThan(healed);
});
