/** Tests boards that run with `--wait-for-district` and have a store, in virtual time. */
import { describe, expect, test } from 'vitest';
import { isDisputed } from '../../../../machines/district/commands/merge-records.ts';
import type { DistrictFile } from '../../../../protocol/district/district.ts';
import { descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { countGreens } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';
import { districtWith, SHARED, SINGLE, startDistrict } from './power-cuts.ts';

const town: DistrictFile = { name: 'town', expect: 3, intersections: [1, 2, 3].map(crossroad) };
const wrong = (k: number) => ({ ...crossroad(k), conflicts: [] });

const greensWithin = async (district: ChangingDistrict, ms: number, ids: readonly string[]) => {
  const fromMs = district.clock.now();
  await district.pass(ms);
  return ids.filter((id) => countGreens(district.lampsOf(id, fromMs)) > 0);
};

const startWaiting = (district: ChangingDistrict, ids: readonly string[]) => {
  for (const id of ids) {
    district.host(id).waitForDistrict = true;
    district.host(id).powerOn();
  }
};

const cutPower = (district: ChangingDistrict) => {
  for (const host of district.hosts.values()) host.powerOff();
};

/** Runs new boards together with wrong files, apart from the town, and switches them off. */
const runOnBench = async (numbers: readonly number[], seed = 1) => {
  const district = new ChangingDistrict(town, seed);
  await district.pass(10_000);
  const boards = numbers.map((k) => `n${k}`);
  const file = { ...town, expect: boards.length, intersections: numbers.map(wrong) };
  for (const id of boards) district.hosts.get(id)?.powerOff();
  district.network.partition([boards]);
  for (const id of boards) district.replaceHost(id, id, file).powerOn();
  await district.pass(12_000);
  expect(district.host(boards[0] ?? '').state?.members).toHaveLength(boards.length);
  for (const id of boards) district.host(id).powerOff();
  return district;
};

const clustersOf = ({ hosts }: ChangingDistrict, ids: readonly string[]) =>
  new Set(ids.map((id) => hosts.get(id)?.state?.registers?.cluster));

describe('a waiting board with a store from the bench', () => {
  test.each([3, 4])('shows no green alone, and offers no file (x%i)', async (k) => {
    const district = await runOnBench([k, 5]);
    const [id, own] = [`n${k}`, `x${k}`];
    startWaiting(district, [id]);
    expect(await greensWithin(district, 30_000, [own])).toEqual([]);
    expect(district.host(id).alarms).toContainEqual(expect.stringMatching(/^descriptionUnchecked/));
    district.network.heal();
    expect(await greensWithin(district, 30_000, [own])).toEqual([]);
    const { state } = district.host('n1');
    expect(state?.members.map(({ intersection }) => intersection)).toEqual(town.intersections);
    expect(state && isDisputed(state, own)).toBe(false);
    if (k === 4) {
      const reason = /^mergeBlocked: .*without --wait-for-district/;
      expect(district.host(id).alarms).toContainEqual(expect.stringMatching(reason));
      return;
    }
    expect(clustersOf(district, ['n1', id]).size).toBe(1);
    district.host(id).copyFile(town);
    expect(await greensWithin(district, 30_000, [own])).toEqual([own]);
  });

  test.each([1, 2])(
    'offers no file beside the other board of the bench (seed %i)',
    async (seed) => {
      const district = await runOnBench([3, 4], seed);
      district.network.heal();
      startWaiting(district, ['n3', 'n4']);
      expect(await greensWithin(district, 40_000, ['x1', 'x3'])).toEqual(['x1']);
      const { state } = district.host('n1');
      expect(state?.members.map(({ intersection }) => intersection)).toEqual(town.intersections);
      expect(state && isDisputed(state, 'x3')).toBe(false);
      expect(clustersOf(district, ['n1', 'n3']).size).toBe(1);
    },
  );

  test.each([3, 4])('is not supplied by a new board that copies its log (x%i)', async (k) => {
    const district = await runOnBench([3, 4]);
    const other = `n${7 - k}`;
    district.replaceHost(other, other, { ...town, intersections: [3, 4].map(wrong) });
    startWaiting(district, ['n3', 'n4']);
    expect(await greensWithin(district, 30_000, [`x${k}`])).toEqual([]);
  });

  test('does not absorb a district that has lost its majority', async () => {
    const district = await runOnBench([2, 3]);
    district.network.heal();
    startWaiting(district, ['n2', 'n3']);
    expect(await greensWithin(district, 45_000, ['x1', 'x2', 'x3'])).toEqual(['x1']);
    const { state, alarms } = district.host('n1');
    expect(state && [descriptionOf(state, 'x3'), isDisputed(state, 'x3')]).toEqual([
      crossroad(3),
      false,
    ]);
    expect(alarms).toContainEqual(expect.stringMatching(/^mergeBlocked: .*recover/));
  });
});

test('a district restarts with the option, and its boards then need no peer', async () => {
  const district = await startDistrict(SINGLE.before);
  cutPower(district);
  startWaiting(district, ['n1', 'n2', 'n3']);
  expect(await greensWithin(district, 30_000, ['x1', 'x2', 'x3'])).toEqual(['x1', 'x2', 'x3']);
  expect([...district.hosts.values()].flatMap(({ alarms }) => alarms)).toEqual([]);
  cutPower(district);
  startWaiting(district, ['n1']);
  expect(await greensWithin(district, 30_000, ['x1'])).toEqual(['x1']);
});

test('a shared intersection with a new board is dark again one lease horizon after a power cut', async () => {
  const district = await startDistrict(SHARED.before);
  const readLamps = () => ['n1', 'n2'].flatMap((id) => Object.values(district.host(id).lamps));
  const { rightHorizonMs } = district.host('n1').file.timing;
  void district.host('n3').node?.propose({ kind: 'order.give', intersection: 'x1', order: 'dark' });
  await district.pass(rightHorizonMs);
  expect(readLamps()).toEqual(['dark', 'dark']);
  cutPower(district);
  district.replaceHost('n2', 'n2', districtWith(SHARED.before));
  startWaiting(district, ['n1', 'n2', 'n3']);
  expect(await greensWithin(district, rightHorizonMs, ['x1'])).toEqual([]);
  expect(readLamps()).toEqual(['flashingRed', 'flashingRed']);
  expect(await greensWithin(district, 10_000, ['x1'])).toEqual([]);
  expect(readLamps()).toEqual(['dark', 'dark']);
});
