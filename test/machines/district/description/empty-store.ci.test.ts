/** Tests nodes that start with an empty store at real lamps, in virtual time. */
import { expect, test } from 'vitest';
import type { DistrictFile } from '../../../../protocol/district/district.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { countGreens } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';

const createFile = (count: number, expect = count): DistrictFile => ({
  name: 'town',
  expect,
  intersections: Array.from({ length: count }, (_, k) => crossroad(k + 1)),
});

/** Installs an empty board at real lamps, and leaves it switched off. */
const install = (district: ChangingDistrict, id: string, file: DistrictFile, hasRun = false) => {
  district.hosts.get(id)?.powerOff();
  const host = district.replaceHost(id, id, file);
  host.hasRealLamps = true;
  host.commands = { hasRun };
  return host;
};

const showsGreen = async (district: ChangingDistrict, id = 'x1') => {
  const fromMs = district.clock.now();
  await district.pass(60_000);
  return countGreens(district.lampsOf(id, fromMs)) > 0;
};

const createNew = (file: DistrictFile) => {
  const district = new ChangingDistrict(file);
  for (const id of [...district.hosts.keys()]) install(district, id, file);
  return district;
};

const darken = async (file: DistrictFile) => {
  const district = new ChangingDistrict(file);
  await district.pass(10_000);
  const { node } = district.host('n1');
  void node?.propose({ kind: 'order.give', intersection: 'x1', order: 'dark', requestId: 'crew' });
  await district.pass(20_000);
  return district;
};

const CASES = [
  { name: 'a replacement board', file: createFile(3), hasRun: false, status: 'awaitingPeer' },
  {
    name: 'a board that may found a cluster',
    file: createFile(3, 1),
    hasRun: false,
    status: 'awaitingPeer',
  },
  { name: 'an emptied store', file: createFile(3), hasRun: true, status: 'damagedStore' },
  { name: 'a lone crossing', file: createFile(1), hasRun: true, status: 'damagedStore' },
];

test.each(CASES)('$name shows no green alone, until a technician accepts the loss', async (one) => {
  const district = await darken(one.file);
  district.network.partition([['n1']]);
  const host = install(district, 'n1', one.file, one.hasRun);
  for (let starts = 0; starts < 2; starts += 1) {
    host.powerOff();
    host.powerOn();
    expect(await showsGreen(district)).toBe(false);
    expect(host.alarms).toContainEqual(expect.stringContaining(`ordersUnknown: ${one.status}`));
  }
  host.node?.description?.acceptLostOrders();
  expect(await showsGreen(district)).toBe(true);
  host.powerOff();
  host.powerOn();
  expect(await showsGreen(district)).toBe(true);
});

test.each(CASES)(
  '$name also waits if the driver starts after the node has restarted',
  async (one) => {
    const district = await darken(one.file);
    district.network.partition([['n1']]);
    const host = install(district, 'n1', one.file, one.hasRun);
    for (let starts = 0; starts < 2; starts += 1) {
      host.powerOff();
      host.startNode();
      await district.pass(30_000);
    }
    host.startDriver();
    expect(await showsGreen(district)).toBe(false);
    expect(host.node?.description?.startupStatus).toBe(one.status);
  },
);

test.each(CASES.slice(0, 3))('$name goes dark once it reaches its district', async (one) => {
  const district = await darken(one.file);
  district.network.partition([['n1']]);
  const host = install(district, 'n1', one.file, one.hasRun);
  host.powerOn();
  await district.pass(20_000);
  district.network.heal();
  expect(await showsGreen(district)).toBe(false);
  expect(new Set(Object.values(host.lamps))).toEqual(new Set(['dark']));
  expect(host.node?.description?.startupStatus).toBe('verified');
});

test('a new lone crossing starts by itself, also a second time', async () => {
  const district = createNew(createFile(1));
  for (let starts = 0; starts < 2; starts += 1) {
    district.host('n1').powerOff();
    district.host('n1').powerOn();
    expect(await showsGreen(district)).toBe(true);
  }
});

test('a new district starts by itself as soon as two of its nodes run', async () => {
  const district = createNew(createFile(3));
  district.host('n1').powerOn();
  expect(await showsGreen(district)).toBe(false);
  district.host('n2').powerOn();
  expect(await showsGreen(district)).toBe(true);
  expect(await showsGreen(district, 'x2')).toBe(true);
});

test('a new intersection starts by itself, even while a node of its district is off', async () => {
  const district = new ChangingDistrict(createFile(3));
  await district.pass(10_000);
  district.host('n3').powerOff();
  install(district, 'n4', createFile(4, 3)).powerOn();
  expect(await showsGreen(district, 'x4')).toBe(true);
});
