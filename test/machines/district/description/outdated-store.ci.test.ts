/** Tests nodes at real lamps whose store is older than the orders of those lamps, in virtual time. */
import { expect, test } from 'vitest';
import { crossroad } from '../../../e2e/crossroads.ts';
import { countGreens } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';

const DARK = { kind: 'order.give', intersection: 'x1', order: 'dark', requestId: 'crew' } as const;
const END = { kind: 'order.end', intersection: 'x1' } as const;

const setUp = async (count: number) => {
  const intersections = Array.from({ length: count }, (_, k) => crossroad(k + 1));
  const file = { name: 'town', expect: count, intersections };
  const district = new ChangingDistrict(file);
  district.host('n1').powerOff();
  const host = district.replaceHost('n1', 'n1', file);
  host.hasRealLamps = true;
  host.powerOn();
  await district.pass(30_000);
  const showsGreen = async () => {
    const fromMs = district.clock.now();
    await district.pass(60_000);
    return countGreens(district.lampsOf('x1', fromMs)) > 0;
  };
  const readStatus = () => host.node?.description?.startupStatus;
  return { district, host, showsGreen, readStatus };
};

const rollBack = async (count: number) => {
  const scene = await setUp(count);
  const restore = scene.host.copyStore();
  void scene.host.node?.propose(DARK);
  await scene.district.pass(30_000);
  scene.host.powerOff();
  restore();
  return scene;
};

test.each([0, 30_000])(
  'a lone crossing waits, with a driver that is %i ms late',
  async (lateMs) => {
    const { district, host, showsGreen, readStatus } = await rollBack(1);
    for (let starts = 0; starts < 2; starts += 1) {
      host.powerOff();
      host.startNode();
      if (lateMs > 0) await district.pass(lateMs);
      host.startDriver();
      expect([await showsGreen(), readStatus()]).toEqual([false, 'damagedStore']);
      expect(new Set(Object.values(host.lamps))).toEqual(new Set(['dark']));
    }
    host.node?.description?.acceptLostOrders();
    expect(await showsGreen()).toBe(true);
    host.powerOff();
    host.powerOn();
    expect(await showsGreen()).toBe(true);
  },
);

test('a peer ends the wait, and supplies the order', async () => {
  const { district, host, showsGreen, readStatus } = await rollBack(3);
  district.network.partition([['n1']]);
  host.powerOn();
  expect([await showsGreen(), readStatus()]).toEqual([false, 'damagedStore']);
  district.network.heal();
  expect([await showsGreen(), readStatus()]).toEqual([false, 'verified']);
  void district.host('n2').node?.propose(END);
  expect(await showsGreen()).toBe(true);
});

test('a power cut at any moment of an order or of its end stops no intact cabinet', async () => {
  const { district, host, showsGreen, readStatus } = await setUp(1);
  for (let step = 0; step < 12; step += 1)
    for (const command of [{ ...DARK, requestId: `crew ${step}` }, END]) {
      void host.node?.propose(command).catch(() => {});
      await district.pass(step / 2);
      host.powerOff();
      host.powerOn();
      await district.pass(12_000);
      expect(readStatus()).toMatch(/^(un)?verified$/);
    }
  expect(host.commands.storeVersion?.count).toBeGreaterThan(1);
  expect(await showsGreen()).toBe(true);
});

test('an order that was ended while the node was down stops no intact cabinet', async () => {
  const { district, host, showsGreen } = await setUp(3);
  void host.node?.propose(DARK);
  await district.pass(30_000);
  host.powerOff();
  await district.pass(10_000);
  void district.host('n2').node?.propose(END);
  await district.pass(10_000);
  host.powerOn();
  expect(await showsGreen()).toBe(true);
});

test('the count of another store, as before a merge or a recovery, stops no cabinet', async () => {
  const { host, showsGreen } = await setUp(1);
  host.powerOff();
  host.commands = { ...host.commands, storeVersion: { store: 'earlier', count: 9 } };
  host.powerOn();
  expect(await showsGreen()).toBe(true);
});

test('after its driver has moved, a lone crossing with another store waits once', async () => {
  const { host, showsGreen, readStatus } = await setUp(1);
  host.powerOff();
  const storeVersion = { store: 'elsewhere', count: 1, isExclusive: true };
  host.commands = { ...host.commands, storeVersion };
  host.powerOn();
  expect([await showsGreen(), readStatus()]).toEqual([false, 'damagedStore']);
  host.node?.description?.acceptLostOrders();
  expect(await showsGreen()).toBe(true);
  host.powerOff();
  host.powerOn();
  expect(await showsGreen()).toBe(true);
});

test('after its driver has moved, a node with the same store starts, and ends the exclusion', async () => {
  const { district, host, showsGreen } = await setUp(1);
  for (const command of [DARK, END]) {
    void host.node?.propose(command);
    await district.pass(10_000);
  }
  host.powerOff();
  const { storeVersion } = host.commands;
  if (!storeVersion) throw new Error('the driver has no version');
  host.commands = { ...host.commands, storeVersion: { ...storeVersion, isExclusive: true } };
  host.powerOn();
  expect(await showsGreen()).toBe(true);
  expect(host.commands.storeVersion).toEqual(storeVersion);
});
