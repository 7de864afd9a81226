/**
 * Tests operator overrides (flashing amber, dark, hold a stage) in simulated districts during
 * leader failures, partitions, power cuts and preemption.
 */

import { expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import {
  createSharedDistrict,
  type NodesPerIntersection,
} from '../../../simulation/district/shared-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { withAmberFlash } from '../../cabinet/amber-flash.ts';
import { sampled } from '../../size.ts';
import { LIT_MS } from '../scenarios/shared-scenarios.ts';

/** Starts a simulation that records the current lamps of each intersection. */
const startSimulation = (district: District, seed: number) => {
  const lamps = new Map<string, Readonly<Record<string, Lamp>>>();
  const city = createSimulation({
    seed,
    district: withAmberFlash(district),
    shown: ({ intersection, lamps: all }) => lamps.set(intersection, all),
  });
  city.start();
  /** Returns the distinct lamp states that an intersection currently shows, sorted. */
  const shows = (id: string): string =>
    [...new Set(Object.values(lamps.get(id) ?? {}))].sort().join(' ');
  return { city, shows };
};

const propose = (city: Simulation, command: Command) =>
  city.node(leaderOf(city) as string).propose(command);

const flash = (intersection: string, rest: { untilMs?: number } = {}): Command => ({
  kind: 'order.give',
  intersection,
  order: 'flash',
  ...rest,
});

const FLASHING = /^flashingAmber flashingRed$/;
const SIGNALS = /^(amber )?(green )?red$/;

test('a flash override survives a leader failure, a preemption and a partition, and expires on time', async () => {
  const { city, shows } = startSimulation(createDistrict(5), 81);
  await city.run(60_000);
  const intersection = city.district.intersections.find(({ node }) => node !== leaderOf(city));
  const [id, node] = [intersection?.id ?? '', intersection?.node ?? ''];
  propose(city, flash(id, { untilMs: city.now() + 400_000 }));
  await city.run(city.now() + 30_000);
  expect(shows(id)).toMatch(FLASHING);
  const group = intersection?.groups[0]?.id ?? '';
  propose(city, { kind: 'preempt.call', id: 'fire', intersection: id, group, forS: 60 });
  const leader = leaderOf(city) as string;
  city.kill(leader);
  await city.run(city.now() + 60_000);
  expect(shows(id)).toMatch(FLASHING);
  city.restart(leader);
  city.partition([[node]]);
  await city.run(city.now() + 250_000);
  expect(shows(id)).toMatch(FLASHING);
  await city.run(city.now() + 90_000);
  expect(shows(id)).toMatch(SIGNALS);
  expect(city.violations).toEqual([]);
});

test('a flash override at a node that restarts in isolation ends late by the downtime, never early', async () => {
  const { city, shows } = startSimulation(createDistrict(5), 81);
  await city.run(60_000);
  const intersection = city.district.intersections[0];
  const [id, node] = [intersection?.id ?? '', intersection?.node ?? ''];
  const [untilMs, downtimeMs, savingIntervalMs] = [city.now() + 400_000, 60_000, 40_000];
  propose(city, flash(id, { untilMs }));
  await city.run(city.now() + 30_000);
  city.kill(node);
  await city.run(city.now() + downtimeMs);
  city.restart(node);
  city.partition([[node]]);
  await city.run(untilMs);
  expect(shows(id)).toMatch(FLASHING);
  await city.run(untilMs + downtimeMs + savingIntervalMs + 30_000);
  expect(shows(id)).toMatch(SIGNALS);
  expect(city.violations).toEqual([]);
});

test('an override that switches the lamps off survives a power cut, even without a quorum', async () => {
  const { city, shows } = startSimulation(createDistrict(3), 82);
  await city.run(60_000);
  const [intersection, ...others] = city.district.intersections;
  const id = intersection?.id ?? '';
  propose(city, { ...flash(id), order: 'dark' } as Command);
  await city.run(city.now() + 30_000);
  expect(shows(id)).toBe('dark');
  for (const { node } of city.district.intersections) city.kill(node ?? '');
  await city.run(city.now() + 400_000);
  city.restart(intersection?.node ?? '');
  await city.run(city.now() + 10_000);
  expect(shows(id)).toBe('dark');
  for (const { node } of others) city.restart(node ?? '');
  await city.run(city.now() + 30_000);
  expect(shows(id)).toBe('dark');
  propose(city, { kind: 'order.end', intersection: id });
  await city.run(city.now() + 20_000);
  expect(shows(id)).toMatch(SIGNALS);
  expect(city.violations).toEqual([]);
});

test.each(sampled(2, [[2], [3], [4]] as [NodesPerIntersection][]))(
  'a shared intersection of %i nodes flashes amber only while all its nodes are running',
  async (sharers) => {
    const { city, shows } = startSimulation(createSharedDistrict([sharers, 2]), 83);
    await city.run(LIT_MS);
    const intersection = city.district.intersections[0];
    const id = intersection?.id ?? '';
    const [away = ''] = Object.values(intersection?.nodes ?? {});
    city.kill(away);
    await city.run(city.now() + 10_000);
    propose(city, flash(id));
    await city.run(city.now() + 60_000);
    expect(shows(id)).toBe('flashingRed');
    city.restart(away);
    await city.run(city.now() + 60_000);
    expect(shows(id)).toMatch(FLASHING);
    city.kill(leaderOf(city) as string);
    await city.run(city.now() + 15_000);
    expect(shows(id)).toMatch(FLASHING);
    city.kill(away);
    await city.run(city.now() + 60_000);
    expect(shows(id)).toBe('flashingRed');
    for (const node of city.ids) city.restart(node);
    await city.run(city.now() + 60_000);
    expect(shows(id)).toMatch(FLASHING);
    propose(city, { kind: 'order.end', intersection: id });
    await city.run(city.now() + 60_000);
    expect(shows(id)).toMatch(SIGNALS);
    expect(city.violations).toEqual([]);
  },
);

test('a stage override holds its stage at a shared intersection until an operator changes it', async () => {
  const greens: string[] = [];
  const intersection = createSharedDistrict([4]).intersections[0];
  const city = createSimulation({
    seed: 84,
    district: createSharedDistrict([4]),
    shown: ({ lamps }) => {
      const green = Object.keys(lamps).filter((group) => lamps[group] === 'green');
      if (green.length > 0 && greens.at(-1) !== green.join()) greens.push(green.join());
    },
  });
  city.start();
  await city.run(LIT_MS);
  const holdStage = async (stage: string) => {
    propose(city, { ...flash(intersection?.id ?? ''), order: 'stage', of: stage } as Command);
    await city.run(city.now() + 45_000);
    const before = greens.length;
    await city.run(city.now() + 120_000);
    expect(greens.slice(before)).toEqual([]);
    return greens.at(-1);
  };
  const [first, second] = intersection?.stages ?? [];
  expect(first?.green.join()).toContain(await holdStage(first?.id ?? ''));
  expect(second?.green.join()).toContain(await holdStage(second?.id ?? ''));
  propose(city, { kind: 'order.end', intersection: intersection?.id ?? '' });
  const before = greens.length;
  await city.run(city.now() + 120_000);
  expect(greens.length).toBeGreaterThan(before + 2);
  expect(city.violations).toEqual([]);
});
