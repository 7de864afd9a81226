/** Tests changes of an intersection in virtual time, judged by the lamp safety checker. */
import { describe, expect, test } from 'vitest';
import type { Replica } from '../../../../machines/district/state-machine.ts';
import type { DistrictFile, Intersection } from '../../../../protocol/district/district.ts';
import { descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { countGreens, findViolations, judgeChangeover } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';
import {
  changeWithPowerCut,
  districtWith,
  runUntilGreens,
  SHARED,
  SINGLE,
  startDistrict,
  withTimes,
} from './power-cuts.ts';

const ALL = ['n1', 'n2', 'n3'];
const { before, after } = SINGLE;
const lastLamps = (district: ChangingDistrict) => district.lampsOf('x1').at(-1)?.lamps;
const order = (district: ChangingDistrict, kind: 'dark' | 'flash') =>
  void district.host('n3').node?.propose({ kind: 'order.give', intersection: 'x1', order: kind });

describe('a power cut leaves the old or the new description', () => {
  test.each([
    ['after the file is copied', SINGLE, ALL, -200, 'old'],
    ['before the node knows of the change', SINGLE, ['n1'], -200, 'new'],
    ['while the node restarts', SINGLE, ALL, 310, 'new'],
    ['while the old green ends', SINGLE, ALL, 1_200, 'new'],
    ['during the all-red', SINGLE, ['n1'], 9_000, 'new'],
    ['when only one cabinet has the file', SHARED, ALL, -800, 'old'],
    ['in one cabinet during the changeover', SHARED, ['n2'], 3_000, 'new'],
  ])('%s', async (_, change, hosts, atMs, outcome) => {
    expect(await changeWithPowerCut({ change, hosts, atMs, forMs: 300 })).toBe(outcome);
  });
});

test('the judge rejects a changeover whose all-red is too short', async () => {
  const district = await startDistrict(before);
  district.host('n1').copyFile(districtWith(after));
  district.change(after, 'n3');
  await runUntilGreens(district, 5);
  expect(judgeChangeover(district.lampsOf('x1'), SINGLE)).toBe('new');
  expect(judgeChangeover(district.lampsOf('x1'), { ...SINGLE, redMs: 30_000 })).toMatch(/^mixture/);
});

test('a shortened time needs the command even after a clean stop', async () => {
  const district = await startDistrict(before);
  const host = district.host('n1');
  await host.stopNode();
  expect(district.host('n3').state?.members).toHaveLength(3);
  host.powerOff();
  host.copyFile(districtWith(after));
  host.powerOn();
  await runUntilGreens(district, 4);
  expect(judgeChangeover(district.lampsOf('x1'), SINGLE)).toBe('old');
  expect(host.alarms).toEqual([
    expect.stringMatching(/^descriptionDiffers: .* does not use the file/),
  ]);
});

test('a file that only lengthens a time runs after a restart, with an alarm until it is approved', async () => {
  const district = await startDistrict(before);
  const longer = withTimes(before, { EW: { amberS: 2 } });
  for (const host of district.hosts.values()) host.powerOff();
  const host = district.host('n1');
  host.copyFile(districtWith(longer));
  const restartMs = district.clock.now();
  for (const one of district.hosts.values()) one.powerOn();
  await runUntilGreens(district, 4);
  expect(findViolations(district.lampsOf('x1', restartMs), longer)).toEqual([]);
  expect(host.alarms).toEqual([expect.stringContaining('EW.amberS: 1 → 2')]);
  district.change(longer, 'n3');
  await district.pass(3_000);
  expect([host.alarms, district.failures]).toEqual([[], []]);
});

test('a driver without the new file shows no green until the file is copied', async () => {
  const district = await startDistrict(before);
  const host = district.host('n1');
  const shorter = withTimes(before, { NS: { amberS: 2 }, EW: { amberS: 2 } });
  district.change(shorter, 'n3');
  await district.pass(40_000);
  expect(countGreens(district.lampsOf('x1', district.clock.now() - 15_000))).toBe(0);
  expect(host.alarms).toContainEqual(
    expect.stringMatching(/^lampsMismatched: .*copy the district file/),
  );
  host.copyFile(districtWith(shorter));
  await runUntilGreens(district, 4);
  expect(judgeChangeover(district.lampsOf('x1'), { ...SINGLE, after: shorter })).toBe('new');
  expect(host.alarms).toEqual([]);
});

test('the leader replaces a plan that no longer fits with the one in its new file', async () => {
  const withPlan = (x1: Intersection, splitS: number): DistrictFile => {
    const file = districtWith(x1);
    const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS }));
    const intersections = file.intersections.map(({ id }) => ({ id, offsetS: 0, splits }));
    return { ...file, plans: [{ id: 'usual', cycleS: 2 * splitS, intersections }] };
  };
  const district = new ChangingDistrict(withPlan(after, 5));
  await district.pass(10_000);
  const { leader } = (district.host('n1').node?.getSnapshot('replica')?.context ??
    {}) as Partial<Replica>;
  expect(district.host('n3').state?.plan?.cycleS).toBe(10);
  // Change an intersection whose node is not the leader, because that node restarts anyway.
  const id = leader === 'n1' ? 'x2' : 'x1';
  const file = withPlan(after, 12);
  file.intersections = file.intersections.map((one) =>
    one.id === id ? withTimes(one, { NS: { amberS: 6 } }) : one,
  );
  for (const host of district.hosts.values()) host.copyFile(file);
  district.change(file.intersections.find((one) => one.id === id) as Intersection, 'n3');
  // The nodes first report their files, and the leader then loads the plans.
  await district.pass(8_000);
  expect(district.host('n3').state?.plan).toMatchObject({
    id: expect.stringMatching(/^usual/),
    cycleS: 24,
  });
});

test('a dark order and a latch survive a change', async () => {
  const district = await startDistrict(before);
  const host = district.host('n1');
  order(district, 'dark');
  await district.pass(20_000);
  const darkMs = district.clock.now();
  host.copyFile(districtWith(after));
  district.change(after, 'n3');
  await district.pass(5_000);
  expect(host.driver?.intersection).toEqual(after);
  const shown = district.lampsOf('x1', darkMs).flatMap(({ lamps }) => Object.values(lamps));
  expect(new Set(shown)).toEqual(new Set(['dark']));
  host.driver?.fail('a bulb failed');
  host.copyFile(districtWith(before));
  district.change(before, 'n3');
  await district.pass(5_000);
  expect(host.driver?.intersection).toEqual(before);
  expect(host.driver?.status()).toEqual({ mode: 'latched', reason: 'a bulb failed' });
});

const withCrossing = (base: Intersection): Intersection => ({
  ...base,
  ...(base.nodes && { nodes: { ...base.nodes, walk: 'n2' } }),
  groups: [
    ...base.groups,
    { id: 'walk', kind: 'pedestrian', minGreenS: 4, maxGreenS: 9, amberS: 4, redClearanceS: 4 },
  ],
  conflicts: [...base.conflicts, ['walk', 'NS'], ['walk', 'EW']],
  stages: [...base.stages, { id: 'walk', green: ['walk'] }],
});

test.each([
  ['added at an intersection with one node', before, withCrossing(before)],
  ['removed at a shared intersection', withCrossing(SHARED.before), SHARED.before],
])('a signal group is %s only under an order', async (_, from, to) => {
  const district = await startDistrict(from);
  const cabinets = [...district.hosts.values()].filter(({ configured }) => configured.id === 'x1');
  const agreed = () =>
    descriptionOf(district.host('n3').state ?? { voters: [], members: [] }, 'x1');
  for (const host of cabinets) host.copyFile(districtWith(to));
  district.change(to, 'n3');
  await district.pass(1_000);
  expect(agreed()).toEqual(from);
  for (const host of cabinets) host.killDriver();
  for (const host of cabinets) host.startDriver();
  const rewiredMs = district.clock.now() + 1;
  await district.pass(30_000);
  expect(cabinets[0]?.alarms).toEqual([expect.stringContaining('it shows no green')]);
  order(district, 'dark');
  await district.pass(1_000);
  district.change(to, 'n3');
  await district.pass(30_000);
  expect(new Set(Object.values(lastLamps(district) ?? {}))).toEqual(new Set(['dark']));
  expect(countGreens(district.lampsOf('x1', rewiredMs))).toBe(0);
  void district.host('n3').node?.propose({ kind: 'order.end', intersection: 'x1' });
  await runUntilGreens(district, 5);
  const lamps = district.lampsOf('x1', rewiredMs);
  expect(findViolations(lamps, to)).toEqual([]);
  for (const { id } of to.groups) expect(lamps.map((one) => one.lamps[id])).toContain('green');
  expect([cabinets.flatMap(({ alarms }) => alarms), district.failures]).toEqual([[], []]);
});

test('a shared intersection waits for a cabinet that is cut off with old leases', async () => {
  const district = await startDistrict(SHARED.before);
  for (const id of ['n1', 'n2']) district.host(id).copyFile(districtWith(SHARED.after));
  district.network.partition([['n1', 'n3'], ['n2']]);
  await district.pass(4_000);
  district.change(SHARED.after, 'n3');
  await district.pass(70_000);
  expect(district.host('n3').state?.changeovers).toMatchObject([{ waiting: ['n2'] }]);
  expect(countGreens(district.lampsOf('x1', district.clock.now() - 20_000))).toBe(0);
  district.network.heal();
  await runUntilGreens(district, 4);
  expect(judgeChangeover(district.lampsOf('x1'), SHARED)).toBe('new');
});
