/** Tests that a replacement board is held to the agreed description, in virtual time. */
import { describe, expect, test } from 'vitest';
import type { DistrictFile, Intersection } from '../../../../protocol/district/district.ts';
import { countGreens, findViolations } from './changeover-judge.ts';
import type { ChangingDistrict } from './changing-district.ts';
import {
  districtWith,
  runUntilGreens,
  SHARED,
  SINGLE,
  startDistrict,
  withTimes,
} from './power-cuts.ts';

const agreed = SINGLE.before;
const unsafe: Intersection = {
  ...agreed,
  conflicts: [],
  stages: agreed.stages.map((stage, index) =>
    index === 0 ? { ...stage, green: ['NS', 'EW'] } : stage,
  ),
};
const right = districtWith(agreed);
const wrong = districtWith(unsafe);
const DIFFERS = expect.stringMatching(/^descriptionDiffers: /);
const UNCHECKED = expect.stringMatching(/^descriptionUnchecked: /);

type Condition = (district: ChangingDistrict, board: string) => void;
const lan: Condition = () => {};
const slowLink: Condition = ({ network }, board) => {
  for (const peer of ['n2', 'n3']) {
    network.delay(board, peer, 500);
    network.delay(peer, board, 500);
  }
};
const noLeader: Condition = (district) => district.host('n2').powerOff();
const offline: Condition = ({ network }, board) => network.partition([[board], ['n2', 'n3']]);
const afterPowerCut: Condition = (district) => {
  for (const id of ['n2', 'n3']) district.host(id).powerOff();
  for (const id of ['n2', 'n3']) district.host(id).powerOn();
};

/** Replaces the board of x1, and returns 25 s after it has started. */
const replaceBoard = async (
  file: DistrictFile,
  condition: Condition,
  { waitForDistrict = false } = {},
) => {
  const district = await startDistrict(agreed);
  district.host('n1').powerOff();
  await district.pass(5_000);
  const fromMs = district.clock.now();
  const board = district.replaceHost('n1', file.intersections[0]?.node ?? '', file);
  board.waitForDistrict = waitForDistrict;
  condition(district, board.id);
  board.powerOn();
  await district.pass(25_000);
  const greens = (sinceMs = fromMs) => countGreens(district.lampsOf(board.configured.id, sinceMs));
  return { district, board, greens, fromMs };
};

test('a board with a wrong file shows no green until the agreed file is copied', async () => {
  const { district, board, greens, fromMs } = await replaceBoard(wrong, lan);
  expect(greens()).toBe(0);
  expect(board.alarms).toContainEqual(DIFFERS);
  board.copyFile(right);
  await runUntilGreens(district);
  expect(findViolations(district.lampsOf('x1', fromMs), agreed)).toEqual([]);
  expect(board.alarms).toEqual([]);
});

describe('a replacement board', () => {
  test.each<[string, DistrictFile, Condition]>([
    ['on a slow link', wrong, slowLink],
    ['with expect 1 on a slow link', { ...wrong, expect: 1 }, slowLink],
    ['that lists no other node', { ...wrong, expect: 1, intersections: [unsafe] }, slowLink],
    ['under another node id', districtWith({ ...unsafe, node: 'a0' }), lan],
    [
      'under another node id with expect 1',
      { ...districtWith({ ...unsafe, node: 'a0' }), expect: 1 },
      slowLink,
    ],
    ['under another intersection id', districtWith({ ...unsafe, id: 'x9' }), lan],
    ['with another cluster configuration', { ...wrong, expect: 1, timing: { beatMs: 321 } }, lan],
    ['in a district without a leader', wrong, noLeader],
    ['that starts together with its district', wrong, afterPowerCut],
  ])('shows no green with a wrong file %s', async (_, file, condition) => {
    const { board, greens } = await replaceBoard(file, condition);
    expect(greens()).toBe(0);
    expect(board.alarms).toContainEqual(DIFFERS);
  });

  test.each<[string, DistrictFile, Condition]>([
    ['the agreed file on a slow link', { ...right, expect: 1 }, slowLink],
    ['the agreed file without a leader', right, noLeader],
    ['a stricter file', districtWith(withTimes(agreed, { EW: { amberS: 2 } })), lan],
  ])('runs %s', async (_, file, condition) => {
    const { greens } = await replaceBoard(file, condition);
    expect(greens()).toBeGreaterThan(0);
  });

  test.each([
    [1, lan],
    [3, lan],
    [3, noLeader],
  ])(
    'follows its file offline, and ends its greens at first contact (%#)',
    async (count, condition) => {
      const { district, board, greens } = await replaceBoard({ ...wrong, expect: count }, offline);
      expect(greens()).toBeGreaterThan(0);
      condition(district, board.id);
      await district.pass(3_000);
      district.network.heal();
      await district.pass(40_000);
      expect(greens(district.clock.now() - 30_000)).toBe(0);
      expect(board.alarms).toContainEqual(DIFFERS);
    },
  );

  test.each([
    ['the whole district', wrong],
    ['no other node', { ...wrong, intersections: [unsafe] }],
  ])('is checked although it has run offline with a file that lists %s', async (_, file) => {
    const { district, board, greens } = await replaceBoard({ ...file, expect: 1 }, offline);
    board.powerOff();
    district.network.heal();
    // With seed peers and keys, first contact takes up to four round trips of 1 s.
    for (const peer of ['n2', 'n3']) district.network.delay(peer, board.id, 4_000);
    const installedMs = district.clock.now();
    board.powerOn();
    await district.pass(25_000);
    expect(greens(installedMs)).toBe(0);
  });

  test('that must wait shows no green until it reaches its district', async () => {
    const { district, board, greens } = await replaceBoard({ ...right, expect: 1 }, offline, {
      waitForDistrict: true,
    });
    await district.pass(60_000);
    expect([greens(), board.alarms]).toEqual([0, [UNCHECKED]]);
    district.network.heal();
    await runUntilGreens(district);
    expect(board.alarms).toEqual([]);
    // The option has no effect once the store holds the agreed description.
    board.powerOff();
    offline(district, board.id);
    board.powerOn();
    await runUntilGreens(district);
  });

  const cutFromLeader: Condition = (district, board) => {
    const leader = district.host('n2').node?.getSnapshot('replica')?.context.leader ?? '';
    district.network.cut(leader, board);
    district.network.cut(board, leader);
  };

  test.each([
    ['in a district without a leader', noLeader, true],
    ['behind a broken link to the leader', cutFromLeader, true],
    ['although it need not wait', noLeader, false],
  ])('follows the dark order that its peers hold %s', async (_, condition, waitForDistrict) => {
    const district = await startDistrict(agreed);
    void district
      .host('n3')
      .node?.propose({ kind: 'order.give', intersection: 'x1', order: 'dark' });
    await district.pass(2_000);
    district.host('n1').powerOff();
    await district.pass(8_000);
    const fromMs = district.clock.now();
    const board = district.replaceHost('n1', 'n1', right);
    board.waitForDistrict = waitForDistrict;
    condition(district, 'n1');
    board.powerOn();
    await district.pass(45_000);
    expect(countGreens(district.lampsOf('x1', fromMs))).toBe(0);
    expect(board.node?.getSnapshot('orders')?.context.activeOrders).toMatchObject([
      { order: 'dark' },
    ]);
  });

  test('under another id shows no green after a restart without its network', async () => {
    const { district, board, greens } = await replaceBoard(
      districtWith({ ...unsafe, node: 'a0' }),
      lan,
    );
    board.powerOff();
    offline(district, board.id);
    board.powerOn();
    await district.pass(40_000);
    expect(greens()).toBe(0);
  });
});

describe('after an operator changes the roster', () => {
  test('a retired node shows no green, even after a restart without its network', async () => {
    const district = await startDistrict(agreed);
    const retire = { nodes: [], intersections: ['x1'] };
    void district.host('n3').node?.propose({ kind: 'district.dismiss', node: 'n1', retire });
    await district.pass(20_000);
    const retiredMs = district.clock.now();
    await district.pass(20_000);
    district.host('n1').powerOff();
    offline(district, 'n1');
    district.host('n1').powerOn();
    await district.pass(30_000);
    expect(countGreens(district.lampsOf('x1', retiredMs))).toBe(0);
  });

  test('a board under another id starts once a change names it', async () => {
    const renamed = { ...agreed, node: 'a0' };
    const { district, board, greens } = await replaceBoard(districtWith(renamed), lan);
    expect(greens()).toBe(0);
    district.change(renamed, 'n3');
    await runUntilGreens(district);
    expect(board.alarms).toEqual([]);
  });

  test('the last cabinet of a shared intersection waits for the leases of a removed one', async () => {
    const district = await startDistrict(SHARED.before);
    const [host, operator] = [district.host('n1'), district.host('n3')];
    const single = withTimes(agreed, { NS: { flash: 'amber' } });
    district.host('n2').powerOff();
    district.hosts.delete('n2');
    await district.pass(5_000);
    void operator.node?.propose({ kind: 'order.give', intersection: 'x1', order: 'flash' });
    await district.pass(1_000);
    district.change(single, 'n3');
    await district.pass(1_000);
    void operator.node?.propose({ kind: 'order.end', intersection: 'x1' });
    await district.pass(1_000);
    host.powerOff();
    host.copyFile(districtWith(single));
    const changedMs = district.clock.now();
    host.powerOn();
    await district.pass(host.file.timing.rightHorizonMs);
    expect(countGreens(district.lampsOf('x1', changedMs))).toBe(0);
    await runUntilGreens(district);
  });
});
