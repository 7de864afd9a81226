/** Tests with complete nodes that a district runs the plans in its log, whatever its files say. */
import { expect, test } from 'vitest';
import { listOtherPlanFiles } from '../../../machines/district/commands/plan-set.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { injectFaults } from '../../../simulation/scenarios/faults.ts';
import { generateFaults } from '../../../simulation/scenarios/run-seed.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import {
  createPlan,
  editSplit,
  listAgreedSplits,
  listSplits,
} from '../../machines/district/plan-fixtures.ts';
import { listSeeds, sized } from '../../size.ts';
import { stateOf, wait } from './merges.ts';

/** 2027-01-04 is a Monday. */
const startWallMs = Date.parse('2027-01-04T00:00:00Z');
const base = createDistrict(3);

const createFile = (nsS: number, more: Partial<District> = {}): District => ({
  ...base,
  intersections: base.intersections.map((one) => ({ ...one, control: 'coordinated' })),
  timeZone: 'UTC',
  plans: [
    createPlan('day', nsS),
    { ...createPlan('feast', 26), hours: { from: '00:02', to: '09:00', days: ['holiday'] } },
  ],
  ...more,
});

const start = async (district: District) => {
  const city = createSimulation({ seed: 3, district, startWallMs });
  city.start();
  await wait(city, 12_000);
  return city;
};

const restartWith = async (city: Simulation, id: string, file: District) => {
  city.kill(id);
  city.node(id).file = file;
  city.restart(id);
  await wait(city, 10_000);
};

const followedPlanOf = (city: Simulation, id: string) =>
  city.node(id).getSnapshot('phases')?.context.plan;

/** Returns the split that each running node follows at its own intersection. */
const listFollowed = (city: Simulation) =>
  city.running().map((id) => listSplits(followedPlanOf(city, id))?.[city.ids.indexOf(id)]);

const propose = async (city: Simulation, command: Command) => {
  city.node(leaderOf(city) ?? '').propose(command);
  await wait(city, 2_000);
};

test('a failover changes no split, and the last new file changes all that are not edited', async () => {
  const city = await start(createFile(20));
  const missed = leaderOf(city) ?? '';
  const others = city.ids.filter((id) => id !== missed);
  for (const id of others) await restartWith(city, id, createFile(24));
  expect(listOtherPlanFiles(stateOf(city, missed))).toEqual(others);
  city.kill(missed);
  await wait(city, 20_000);
  expect(leaderOf(city)).toBeDefined();
  expect(listFollowed(city)).toEqual([20, 20]);
  await propose(city, editSplit('day', 'x2', 22));
  await restartWith(city, missed, createFile(24));
  expect(listFollowed(city)).toEqual([24, 22, 24]);
  expect(listOtherPlanFiles(stateOf(city, missed))).toEqual([]);
});

test('an edit is one entry, the schedule goes on, and a cabinet without a leader follows it', async () => {
  const city = await start(createFile(20, { holidays: ['01-04'] }));
  const [cut = ''] = city.ids.filter((id) => id !== leaderOf(city));
  await restartWith(city, cut, createFile(15));
  const readCommit = () => city.node(cut).observed.replica()?.commit ?? 0;
  const before = readCommit();
  await propose(city, editSplit('day', 'x1', 22));
  for (const id of ['x1', 'x2', 'x3']) await propose(city, editSplit('feast', id, 27));
  expect([listFollowed(city), readCommit() - before]).toEqual([[22, 20, 20], 4]);
  city.partition([[cut]]);
  await wait(city, 160_000);
  expect(listFollowed(city)).toEqual([27, 27, 27]);
});

test('a plan that runs by hand ends on time, also in a cabinet without a leader', async () => {
  const city = await start(createFile(20));
  const leader = leaderOf(city) ?? '';
  const by = { atMs: city.node(leader).readWallMs() };
  await propose(city, { kind: 'plan.adopt', plan: createPlan('fair', 25), forS: 75, by });
  const [cut = '', kept = ''] = city.ids.filter((id) => id !== leader);
  city.partition([[cut]]);
  await wait(city, 70_000);
  expect(listFollowed(city)).toEqual([25, 25, 25]);
  await wait(city, 5_000);
  expect(followedPlanOf(city, kept)?.id).toMatch(/^day\./);
  expect(stateOf(city, kept).planExpiry).toBeUndefined();
  await wait(city, 10_000);
  expect(listFollowed(city)).toEqual([20, 20, 20]);
});

test.each(listSeeds(1, sized(2, 40)))(
  'under faults, merges and differing files, all nodes run the committed timing (seed %i)',
  async (seed) => {
    const [durationMs, apart] = [90_000, seed % 2 === 0];
    const district = createFile(20, apart ? { expect: 1 } : {});
    const city = createSimulation({ seed, district, startWallMs });
    const rng = city.random('plans');
    const replaceFile = (id: string) => {
      city.node(id).file = { ...district, plans: createFile(rng.pick([18, 20, 24])).plans };
    };
    city.ids.forEach(replaceFile);
    for (let atMs = 10_000; atMs < durationMs; atMs += 8_000)
      city.at(atMs, () => {
        const id = rng.pick(city.ids);
        replaceFile(id);
        const edit = editSplit('day', rng.pick(['x1', 'x2']), rng.pick([19, 21, 23]));
        if (city.running().includes(id)) city.node(id).propose(edit);
      });
    city.start();
    injectFaults(
      city,
      generateFaults({ seed, nodes: 3, district, durationMs, faults: 'heavy', apart }),
    );
    await wait(city, durationMs);
    city.heal();
    for (const id of city.ids) city.restart(id);
    await wait(city, 45_000);
    const state = stateOf(city, 'n1');
    expect(state.planSet?.digest).toBeDefined();
    expect(listFollowed(city)).toEqual(listAgreedSplits(state, 'day'));
  },
);
