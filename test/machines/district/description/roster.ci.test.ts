/** Tests clean stops, retirements and changes of nodes, on complete nodes in virtual time. */
import { describe, expect, test } from 'vitest';
import { readQuorumStatus } from '../../../../actors/district/node/roster-view.ts';
import type { Replica } from '../../../../machines/district/state-machine.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, descriptionOf } from '../../../../protocol/district/log/roster.ts';
import { formatVoters } from '../../../../protocol/quorum-status.ts';
import { resolveRetirement } from '../../../../runtime/district/operator/retirement.ts';
import { crossroads } from '../../../e2e/crossroads.ts';
import { countGreens, findViolations } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';
import { districtWith, runUntilGreens, SHARED, SINGLE } from './power-cuts.ts';

const threeNodes = districtWith(SINGLE.before);

const start = async (file = threeNodes) => {
  const district = new ChangingDistrict(file);
  await district.pass(12_000);
  const leader = () => {
    const found = [...district.hosts.values()].find(
      ({ id, node }) =>
        (node?.getSnapshot('replica')?.context as Replica | undefined)?.leader === id,
    );
    return district.host(found?.id ?? 'that leads');
  };
  const state = () => leader().state as State;
  const commit = async (command: Command) => {
    void leader().node?.propose(command);
    await district.pass(8_000);
  };
  const retire = (id: string) =>
    commit(buildRetireCommand(state(), resolveRetirement(state(), [id])));
  const voters = ({ node } = leader()) =>
    formatVoters((node && readQuorumStatus(node.getSnapshot))?.voters ?? []);
  return { district, leader, state, commit, retire, voters };
};

describe('a stopped node', () => {
  test('keeps its vote, so that the district survives the loss of the leader', async () => {
    const { district, leader, voters } = await start();
    await district.host('n1').stopNode();
    await district.pass(10_000);
    expect(voters()).toBe('n1 (unreachable), n2, n3; tolerates 0 failures');
    expect(leader().alarms).toContainEqual(
      expect.stringContaining('of x1 is stopped or unreachable'),
    );
    leader().powerOff();
    district.host('n1').powerOn();
    await district.pass(10_000);
    expect(leader().alarms).not.toContainEqual(expect.stringContaining('x1'));
  });

  test.each([['x1 x2 x3'], ['x2 x3']])(
    'cancels neither an order nor a plan for %s when it returns',
    async (ids) => {
      const { district, leader, state, commit } = await start();
      await district.host('n1').stopNode();
      const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: 11 }));
      const intersections = ids.split(' ').map((id) => ({ id, offsetS: 1, splits }));
      const plan = { id: 'works', cycleS: 22, intersections };
      await commit({ kind: 'plan.adopt', plan });
      await commit({ kind: 'order.give', intersection: 'x1', order: 'dark' });
      district.host('n1').powerOn();
      await district.pass(15_000);
      expect(district.host('n1').lamps).toEqual({ NS: 'dark', EW: 'dark' });
      await leader().stopNode();
      await district.pass(5_000);
      expect(state()).toMatchObject({ plan, orders: [{ order: 'dark' }] });
    },
  );

  test('is reported after a power cut, even without a majority', async () => {
    const { district, voters } = await start();
    for (const host of district.hosts.values()) host.powerOff();
    const host = district.host('n1');
    host.powerOn();
    await district.pass(15_000);
    expect(host.alarms.join()).toMatch(/of x2 is stopped or unreachable.*of x3 is stopped or/);
    expect(voters(host)).toBe('n1, n2 (unreachable), n3 (unreachable); no majority');
  });
});

describe('retiring', () => {
  test.each([2, 3, 4])(
    'the running leader of %i nodes ends its vote and its greens for good',
    async (count) => {
      const { district, leader, state, retire } = await start({
        ...crossroads(count, 6000),
        expect: count,
      });
      const host = leader();
      await retire(host.configured.id);
      expect(state().voters).toHaveLength(count === 4 ? 3 : 1);
      await district.pass(20_000);
      const fromMs = district.clock.now();
      await district.pass(15_000);
      host.powerOff();
      host.powerOn();
      await district.pass(25_000);
      expect([...state().voters, ...state().members].map(({ node }) => node)).not.toContain(
        host.id,
      );
      expect(host.alarms).toEqual([expect.stringMatching(/^nodeRetired/)]);
      host.powerOff();
      await district.pass(10_000);
      expect([leader().alarms, district.failures]).toEqual([[], []]);
      expect(countGreens(district.lampsOf(host.configured.id, fromMs))).toBe(0);
    },
  );

  test('a dead node keeps its intersection, until that is retired too', async () => {
    const { district, leader, state, commit, retire } = await start();
    await commit({ kind: 'order.give', intersection: 'x1', order: 'dark' });
    district.host('n1').powerOff();
    await district.pass(8_000);
    const { plan, orders } = state();
    await retire('n1');
    expect(state()).toMatchObject({ plan, orders, voters: [{ node: leader().id }] });
    expect(descriptionOf(state(), 'x1')).toEqual(SINGLE.before);
    expect(leader().alarms).toEqual([
      expect.stringMatching(/^nodeLost.* n1, which is retired; replace its board/),
    ]);
    await retire('x1');
    expect(state().plan?.intersections.map(({ id }) => id)).toEqual(['x2', 'x3']);
    expect([state().orders, leader().alarms]).toEqual([undefined, []]);
  });
});

test.each([
  [false, /which is retired/, /still cycle if the node was down when it was retired/],
  [true, /^nodeLost: connection refused/, /Its signals should still cycle/],
] as const)(
  'the alarms about a lost node depend on whether its retired board was replaced: %s',
  async (isReplaced, lost, fallback) => {
    const file = { ...threeNodes, fallbackCycle: true };
    const { district, leader, retire } = await start(file);
    await retire('n3');
    if (isReplaced) {
      district.host('n3').powerOff();
      district.replaceHost('n3', 'n3', file).powerOn();
      await district.pass(20_000);
    }
    district.host('n3').powerOff();
    await district.pass(10_000);
    expect(leader().alarms).toContainEqual(expect.stringMatching(lost));
    expect(leader().alarms).toContainEqual(expect.stringMatching(fallback));
  },
);

test('a shared intersection loses a node and regains it, without a violation', async () => {
  const { district, state, commit } = await start(districtWith(SHARED.before));
  for (const [{ before: to }, nodes] of [
    [SINGLE, ['n1']],
    [SHARED, ['n1', 'n2']],
  ] as const) {
    await commit({ kind: 'order.give', intersection: 'x1', order: 'flash' });
    await district.pass(20_000);
    for (const id of ['n1', 'n2']) district.host(id).powerOff();
    district.host('n2').lamps = {};
    for (const id of nodes) {
      district.host(id).copyFile(districtWith(to));
      district.host(id).powerOn();
    }
    await district.pass(10_000);
    district.change(to, 'n3');
    await district.pass(10_000);
    await commit({ kind: 'order.end', intersection: 'x1' });
    const fromMs = district.clock.now();
    await runUntilGreens(district, 4);
    expect(state().members.map(({ node }) => node)).toEqual([...nodes, 'n3']);
    expect(findViolations(district.lampsOf('x1', fromMs), to)).toEqual([]);
  }
});
