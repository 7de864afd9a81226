/** Tests what a cabinet follows while its leader commits commands that no valid key has signed. */
import { expect, test } from 'vitest';
import {
  listSignedCommands,
  signCommand,
} from '../../../actors/district/wire/command-signature.ts';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import type { Context as Orders } from '../../../machines/district/orders/orders.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { buildRetireCommand, descriptionOf } from '../../../protocol/district/log/roster.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import { commandDigest } from '../../../runtime/keys/holders/key-pair.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { shiftMaximumGreens } from '../../../simulation/scenarios/maintenance.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { TestRoot } from '../../runtime/keys/test-root.ts';
import { SeededKeyring } from './revocation-field.ts';

const startTown = async ({ isMigrating = false } = {}) => {
  const shown = new Map<string, Lamps>();
  const greenAt = new Map<string, number>();
  const town = createSimulation({
    seed: 1,
    district: 3,
    shown: ({ intersection, lamps }) => {
      shown.set(intersection, lamps);
      if (Object.values(lamps).includes('green')) greenAt.set(intersection, town.now());
    },
  });
  const root = new TestRoot(town.district.name);
  const boards = town.ids.map((id) => {
    const file = root.createFile(id, { role: 'board' }, isMigrating ? [] : undefined);
    const keyring = Object.assign(new SeededKeyring(root.district, file), { salt: id });
    town.node(id).seal = keyring;
    return keyring;
  });
  // The checker of the other simulations expects every cabinet to follow the log.
  const wait = async (ms: number) => {
    const untilMs = town.now() + ms;
    do {
      await town.run(untilMs);
      expect(town.violations.splice(0).map(({ invariant }) => invariant)).not.toContainEqual(
        expect.stringMatching(/^(lamps are safe|nodes )/),
      );
    } while (town.now() < untilMs);
  };
  town.start();
  await wait(6_000);
  const leader = leaderOf(town) ?? '';
  const [victim = '', third = ''] = town.ids.filter((id) => id !== leader);
  const own = intersectionOf(town.district, victim) as Intersection;
  const readState = () =>
    town.node(leaderOf(town) ?? '').observed.replica()?.state ?? expect.fail('no leader');
  let count = 0;
  const identify = () => ({ requestId: `request-${++count}`, by: {} });
  const ann = root.createKeyring('ann', { role: 'person', commands: ['order', 'change'] });
  /** A leader appends its own proposals without checking a key. */
  const commit = async (command: Command) => {
    town.node(leaderOf(town) ?? '').propose(command);
    await wait(3_000);
  };
  const order = (kind: 'flash' | 'dark', more = {}): Command => ({
    kind: 'order.give',
    intersection: own.id,
    order: kind,
    ...identify(),
    ...more,
  });
  const change = (intersection: Intersection): Command => {
    const from = digestOf(descriptionOf(readState(), own.id));
    const member = { node: victim, store: town.node(victim).disk.storeId, links: [] };
    return {
      kind: 'district.admit',
      ...member,
      intersection,
      change: { id: `c${count}`, from },
      ...identify(),
    };
  };
  return {
    town,
    root,
    boards,
    leader,
    victim,
    third,
    own,
    ann,
    wait,
    commit,
    order,
    change,
    readState,
    endOrders: () => commit({ kind: 'order.end', intersection: own.id }),
    /** Pushes earlier request ids out of the part of the log in which the leader looks for them. */
    compactLog: async () => {
      const read = () => town.node(leader).observed.replica() ?? expect.fail('the leader is down');
      const { commit: index } = read();
      for (let round = 0; round < 50 && read().log.offset <= index; round += 1) {
        for (let k = 0; k < 200; k += 1) town.node(leader).propose({ kind: 'timetable.set' });
        await wait(200);
      }
    },
    restart: async () => {
      town.kill(victim);
      town.restart(victim);
      await wait(4_000);
    },
    listFollowed: () =>
      (town.node(victim).getSnapshot('orders')?.context as Orders | undefined)?.activeOrders.map(
        (one) => one.order,
      ),
    listAlarms: () =>
      town
        .node(victim)
        .alarms.map(({ alarm }) => alarm)
        .filter((one) => one.startsWith('command')),
    isDark: () => Object.values(shown.get(own.id) ?? {}).every((lamp) => lamp === 'dark'),
    /** True if the cabinet still shows green after any order would have ended its greens. */
    isCycling: async () => {
      await wait(15_000);
      const sinceMs = town.now();
      for (let k = 0; k < 40 && (greenAt.get(own.id) ?? 0) <= sinceMs; k += 1) await wait(1_000);
      return (greenAt.get(own.id) ?? 0) > sinceMs;
    },
  };
};

test('a cabinet follows no order without a valid signature and permission, also after a restart', async () => {
  const { town, root, boards, leader, victim, own, ann, commit, order, readState, ...cabinet } =
    await startTown();
  const elsewhere = root.createKeyring('bob', {
    role: 'person',
    commands: ['order'],
    intersections: ['other'],
  });
  const forgeries = [
    order('dark'),
    signCommand(order('flash'), boards[town.ids.indexOf(leader)] ?? ann),
    signCommand(order('dark'), elsewhere),
    signCommand(order('dark'), new TestRoot(root.district, 'other').createKeyring('administrator')),
    Object.assign(signCommand(order('flash'), ann), { order: 'dark' }),
  ];
  for (const forgery of forgeries) {
    await commit(forgery);
    expect(readState().orders).toHaveLength(1);
    expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual([[], ['commandRefused']]);
  }
  town.partition([[victim]]);
  await cabinet.restart();
  expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual([[], ['commandRefused']]);
  expect(await cabinet.isCycling()).toBe(true);
  town.heal();
  await commit(signCommand(order('dark'), ann));
  await cabinet.wait(20_000);
  expect([cabinet.isDark(), cabinet.listAlarms()]).toEqual([true, []]);
});

test('an order that a cabinet has seen end cannot be replayed, even after a merge has reset its store', async () => {
  const { town, victim, third, leader, ann, commit, order, readState, ...cabinet } =
    await startTown();
  const dark = signCommand(order('dark'), ann);
  await commit(dark);
  expect(cabinet.listFollowed()).toEqual(['dark']);
  await cabinet.endOrders();
  await cabinet.compactLog();
  const { storeId } = town.node(victim).disk;
  town.kill(leader);
  town
    .node(leader)
    .disk.rewrite(
      (stored, store) => operatorTools.buildRecoveredStore(stored, { node: leader, store }).puts,
    );
  town.restart(leader);
  await cabinet.wait(15_000);
  expect(town.node(victim).disk.storeId).not.toBe(storeId);
  await commit(dark);
  expect(readState().orders).toMatchObject([{ order: 'dark' }]);
  expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual([[], ['commandRefused']]);
});

test('a cabinet takes no forged or replayed description, and no forged retirement', async () => {
  const { town, victim, own, ann, commit, change, readState, ...cabinet } = await startTown();
  const [second, last] = [shiftMaximumGreens(own, 1), shiftMaximumGreens(own, 2)];
  const expectRunning = (description: Intersection, alarms: string[]) =>
    expect([town.node(victim).description, cabinet.listAlarms()]).toEqual([description, alarms]);
  await commit(change(last));
  expect(descriptionOf(readState(), own.id)).toEqual(last);
  expectRunning(own, ['commandRefused']);
  await cabinet.restart();
  expectRunning(own, ['commandRefused']);
  expect(await cabinet.isCycling()).toBe(true);
  await commit(change(own));
  const toSecond = signCommand(change(second), ann);
  await commit(toSecond);
  expectRunning(second, []);
  await commit(signCommand(change(own), ann));
  await cabinet.compactLog();
  await commit(toSecond);
  expect(descriptionOf(readState(), own.id)).toEqual(second);
  expectRunning(own, ['commandRefused']);
  await commit(buildRetireCommand(readState(), { nodes: [victim], intersections: [] }));
  expect(readState().retired).toMatchObject([{ node: victim }]);
  await cabinet.restart();
  expect(await cabinet.isCycling()).toBe(true);
});

test.each([
  { isListed: true, alarms: [] },
  { isListed: false, alarms: ['commandRevoked'] },
])(
  'an order stays in force after its key is revoked (listed: $isListed)',
  async ({ isListed, alarms }) => {
    const { town, root, boards, victim, ann, commit, order, readState, ...cabinet } =
      await startTown();
    await commit(signCommand(order('dark'), ann));
    const signed = isListed ? listSignedCommands(readState(), root.pairOf('ann').public) : [];
    boards[0]?.registry.add([
      root.revoke(
        'ann',
        signed.map((one) => commandDigest(one.signedText)),
      ),
    ]);
    await cabinet.wait(3_000);
    await cabinet.restart();
    expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual([['dark'], alarms]);
    // A new board without the leader's log gets the order from a peer, and verifies it.
    const leader = leaderOf(town) ?? '';
    town.kill(victim);
    town.cut(leader, victim);
    town.node(victim).waitsForDistrict = true;
    town.restart(victim, { wipe: true });
    await cabinet.wait(20_000);
    expect(town.node(victim).observed.replica()?.commit ?? 0).toBe(0);
    expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual(
      isListed ? [['dark'], []] : [[], ['commandRefused']],
    );
  },
);

test('an unsigned order from before the shared keys were disabled stays in force, but no new one begins', async () => {
  const { root, boards, commit, order, ...cabinet } = await startTown({ isMigrating: true });
  await commit(order('dark'));
  boards[0]?.registry.add([root.revoke('shared')]);
  await cabinet.wait(3_000);
  await cabinet.restart();
  expect([cabinet.listFollowed(), cabinet.listAlarms()]).toEqual([['dark'], ['commandRevoked']]);
  await commit(order('flash', { suspends: true, forMs: 60_000, untilMs: 60_000 }));
  expect(cabinet.listFollowed()).toEqual(['dark']);
});

test('a board cannot submit an order, not even as the leader for its own intersection', async () => {
  const { town, leader, wait } = await startTown();
  const intersection = intersectionOf(town.district, leader)?.id ?? '';
  const outcomes: unknown[] = [];
  town
    .node(leader)
    .submit({ kind: 'order.give', intersection, order: 'dark' }, (one) => outcomes.push(one));
  await wait(1_000);
  expect(outcomes).toEqual([
    { outcome: 'refused', problems: [expect.stringContaining('key of a board')] },
  ]);
});
