/**
 * Tests that merges keep what operators committed, with complete nodes in virtual time.
 */
import { expect, test } from 'vitest';
import { isDisputed, isUndecided } from '../../../machines/district/commands/merge-records.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { buildRetireCommand, descriptionOf } from '../../../protocol/district/log/roster.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { buildRecoveredStore } from '../../../runtime/district/store/new-cluster.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { changeIntersection, installBoard } from '../../../simulation/scenarios/maintenance.ts';
import { FRAME_BYTES_MAX } from '../../../transport/transport.ts';
import {
  alarmsOf,
  expectMerged,
  give,
  growDistrict,
  listCycling,
  stateOf,
  wait,
} from './merges.ts';

const district = createDistrict(3);
const dark = (intersection: string) =>
  ({ kind: 'order.give', intersection, order: 'dark' }) as const;

const bootApart = async (city: Simulation, file: 'old' | 'wrong', ...nodes: string[]) => {
  city.partition([nodes]);
  for (const node of nodes) installBoard(city, { node, file, isApart: false });
  await wait(city, 12_000);
};

const recover = async (city: Simulation, node: string) => {
  city.kill(node);
  const store = city.node(node).disk.open(
    (done) => done(),
    () => {},
  );
  store.reset(
    (id) => buildRecoveredStore(store.recovered, { node, store: id }).puts,
    () => {},
  );
  await wait(city, 200);
  city.restart(node);
  await wait(city, 8_000);
};

test.each([0, 500])(
  'an empty board that booted apart joins the district at a latency of %i ms',
  async (ms) => {
    const city = await growDistrict(district);
    await give(city, 'n2', dark('x3'));
    await bootApart(city, 'old', 'n1');
    city.weather({ latencyMsMin: ms, latencyMsMax: ms + 1 });
    expect((await expectMerged(city)).orders).toMatchObject([
      { intersection: 'x3', order: 'dark' },
    ]);
    expect(city.counts.yields).toBe(1);
  },
);

test('an intersection whose files differ shows no green until the next change, and no other stops', async () => {
  const city = await growDistrict(district);
  await bootApart(city, 'wrong', 'n1');
  await expectMerged(city);
  expect(alarmsOf(city, 'n1')).toContain('descriptionDiffers');
  expect(alarmsOf(city, 'n2')).toEqual(['mergeConflict']);
  expect(await listCycling(city)).toEqual(['x2', 'x3']);
  changeIntersection(city, 'n1');
  await expectMerged(city);
  expect(await listCycling(city)).toEqual(['x1', 'x2', 'x3']);
  expect(alarmsOf(city, 'n2')).toEqual([]);
});

test('a board with a wrong file is held to an operator’s description, and keeps its order', async () => {
  const city = await growDistrict(district);
  changeIntersection(city, 'n1');
  await wait(city, 8_000);
  const changed = city.node('n1').description;
  await bootApart(city, 'wrong', 'n1');
  await give(city, 'n1', dark('x1'));
  const state = await expectMerged(city);
  expect(state.orders).toMatchObject([{ intersection: 'x1' }]);
  expect([descriptionOf(state, 'x1'), isDisputed(state, 'x1')]).toEqual([changed, false]);
  expect(alarmsOf(city, 'n1')).toContain('descriptionDiffers');
});

test('the last node of a district hands its commands over to two new boards, whose files do not prevail', async () => {
  const city = await growDistrict(district);
  const plan = { ...stateOf(city, 'n3').plan!, id: 'fair' };
  await give(city, 'n3', { kind: 'plan.adopt', plan });
  await give(city, 'n3', { ...dark('x3'), alsoAt: ['x1'] });
  const to = { ...district.timing, retryMs: 500 };
  await give(city, 'n3', { kind: 'contract.prepare', from: district.timing, to });
  city.kill('n3');
  await bootApart(city, 'wrong', 'n1', 'n2');
  city.restart('n3');
  const state = await expectMerged(city);
  expect(state).toMatchObject({ plan, contract: { timing: to } });
  expect(state.orders).toHaveLength(2);
  expect(['x1', 'x2', 'x3'].filter((id) => isUndecided(state, id))).toEqual(['x1', 'x2']);
});

test('an order that expired on a node without a leader does not start again', async () => {
  const city = await growDistrict(district);
  await give(city, 'n3', { ...dark('x3'), forMs: 40_000, untilMs: city.now() + 40_000 });
  await bootApart(city, 'old', 'n1', 'n2');
  await wait(city, 30_000);
  expect(stateOf(city, 'n3').orders).toHaveLength(1);
  expect((await expectMerged(city)).orders).toBeUndefined();
});

test('a node stays dark if it loses power and its network right after it has moved', async () => {
  const city = await growDistrict(district);
  await bootApart(city, 'old', 'n1');
  await give(city, 'n1', dark('x1'));
  city.heal();
  for (let k = 0; k < 3_000 && city.counts.yields === 0; k += 1) await wait(city, 10);
  city.partition([['n1']]);
  city.kill('n1');
  city.restart('n1');
  await wait(city, 45_000);
  expect(city.node('n1').disk.lastIndex()).toBe(0);
  expect(city.node('n1').getSnapshot('orders')?.context).toMatchObject({
    activeOrders: [{ order: 'dark' }],
  });
});

test('of two orders that exclude each other, one is reported until an operator acknowledges it', async () => {
  const city = await growDistrict(district);
  await bootApart(city, 'old', 'n1');
  await give(city, 'n1', dark('x1'));
  await give(city, 'n2', { ...dark('x1'), order: 'stage', of: 'ns' });
  const { orders, history } = await expectMerged(city);
  expect(orders).toMatchObject([{ order: 'dark' }]);
  expect(history?.findLast(({ isAutomatic }) => !isAutomatic)).toMatchObject({
    kind: 'merge.conflict',
    by: { atMs: expect.any(Number) },
  });
  expect(alarmsOf(city, 'n2')).toContain('mergeConflict');
  await give(city, 'n2', buildAcknowledgementRecord('merge', {}));
  expect(city.ids.flatMap((id) => alarmsOf(city, id))).toEqual([]);
});

test('a cabinet keeps its own approved description until the next change', async () => {
  const city = await growDistrict(district);
  changeIntersection(city, 'n1');
  await wait(city, 8_000);
  const agreed = city.node('n1').description;
  await bootApart(city, 'old', 'n1');
  changeIntersection(city, 'n1');
  await wait(city, 8_000);
  const own = city.node('n1').description;
  expect(own).not.toEqual(agreed);
  expect(descriptionOf(await expectMerged(city), 'x1')).toEqual(agreed);
  expect(city.node('n1').description).toEqual(own);
  changeIntersection(city, 'n1');
  const state = await expectMerged(city);
  expect(isDisputed(state, 'x1')).toBe(false);
  expect(city.node('n1').description).toEqual(descriptionOf(state, 'x1'));
});

test('a shared intersection with two approved descriptions shows no green until the next change', async () => {
  const city = await growDistrict(createSharedDistrict([3]));
  const [first = ''] = city.ids;
  const countGreens = async (ms: number) => {
    const { greens } = city.invariants.streets.counts;
    await wait(city, ms);
    return city.invariants.streets.counts.greens - greens;
  };
  changeIntersection(city, first);
  await wait(city, 30_000);
  await bootApart(city, 'old', first);
  changeIntersection(city, first);
  await wait(city, 8_000);
  await expectMerged(city);
  await wait(city, 30_000);
  expect(await countGreens(40_000)).toBe(0);
  changeIntersection(city, first);
  expect(await countGreens(90_000)).toBeGreaterThan(0);
});

test('a recovered cluster wins, takes over later commands, and revives nothing that it has ended', async () => {
  const city = await growDistrict(district);
  await give(city, 'n3', { ...dark('x1'), alsoAt: ['x2'] });
  city.partition([['n1']]);
  await recover(city, 'n1');
  await give(city, 'n1', { kind: 'order.end', intersection: 'x1' });
  await give(city, 'n3', { kind: 'order.end', intersection: 'x2' });
  await give(city, 'n3', dark('x3'));
  expect((await expectMerged(city)).orders).toMatchObject([{ intersection: 'x3' }]);
  expect(city.node('n3').disk.read('group')).toMatchObject({
    group: expect.stringMatching(/^2\./),
  });
});

test('a recovered cluster without a leader stays apart from new boards until it is recovered again', async () => {
  const city = await growDistrict(district);
  await recover(city, 'n3');
  await expectMerged(city);
  await give(city, 'n3', dark('x3'));
  await bootApart(city, 'old', 'n1', 'n2');
  city.heal();
  await wait(city, 15_000);
  expect(alarmsOf(city, 'n3')).toContain('mergeBlocked');
  await recover(city, 'n3');
  expect((await expectMerged(city)).orders).toHaveLength(1);
  expect(alarmsOf(city, 'n3')).toEqual([]);
});

test('a retirement is handed over, and the retired node does not return through the merge', async () => {
  const city = await growDistrict(createDistrict(4));
  city.partition([['n1']]);
  await recover(city, 'n1');
  await wait(city, 10_000);
  await give(
    city,
    'n3',
    buildRetireCommand(stateOf(city, 'n3'), { nodes: [], intersections: ['x2'] }),
  );
  city.heal();
  await wait(city, 30_000);
  expect(stateOf(city, 'n1').members.map(({ node }) => node)).toEqual(['n1', 'n3', 'n4']);
  expect(alarmsOf(city, 'n2')).toEqual(expect.arrayContaining(['mergeBlocked', 'nodeRetired']));
  expect(await listCycling(city)).not.toContain('x2');
});

test('a node that another cluster has retired shows no green, even after a restart without its network', async () => {
  const city = await growDistrict(district);
  city.partition([['n3']]);
  await recover(city, 'n3');
  const retire = { nodes: ['n1', 'n2'], intersections: [] };
  await give(city, 'n3', buildRetireCommand(stateOf(city, 'n3'), retire));
  city.heal();
  await wait(city, 20_000);
  city.partition([['n3']]);
  city.kill('n1');
  city.restart('n1');
  expect(await listCycling(city)).toEqual(['x3']);
});

test('a hundred crossroads are handed over in parts', async () => {
  const large = createDistrict(100);
  const crossroads = readDistrict('districts/arterial.json').intersections[0]!;
  const city = createSimulation({ seed: 5, district: { ...large, expect: 1 } });
  city.partition([['n100']]);
  city.start(['n100', 'n001']);
  await wait(city, 8_000);
  const { features } = stateOf(city, 'n100').members[0] ?? {};
  for (const intersection of large.intersections.slice(1, -1)) {
    const { id, node = '' } = intersection;
    const member = {
      node,
      store: 's',
      links: [],
      features: features ?? [],
    };
    void city
      .node('n100')
      .propose({ kind: 'district.admit', ...member, intersection: { ...crossroads, id, node } });
  }
  const ids = large.intersections.slice(1).map(({ id }) => id);
  await give(city, 'n100', { ...dark('x002'), alsoAt: ids });
  city.partition([['n100']]);
  await recover(city, 'n001');
  city.heal();
  await wait(city, 20_000);
  const merged = stateOf(city, 'n001');
  expect(JSON.stringify(merged).length).toBeGreaterThan(FRAME_BYTES_MAX);
  expect([merged.members.length, merged.orders?.length, city.counts.yields]).toEqual([100, 99, 1]);
});
