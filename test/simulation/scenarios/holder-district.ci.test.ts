/** Tests a district in which every board and person has a key of its own, in virtual time. */
import { expect, test } from 'vitest';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import {
  ann,
  grant,
  keyringOf,
  revoke,
  type TestHolder,
} from '../../runtime/keys/holders/authority.ts';

const startTown = async () => {
  const rejections = new Set<string | undefined>();
  const town = createSimulation({
    seed: 1,
    district: 3,
    journal: (line) => {
      if (line.kind === 'refused') rejections.add(line.code);
    },
  });
  const district = town.district.name;
  const boards = town.ids.map((name) => grant(ann, { name, role: 'board' }));
  // Each board knows only its own grant.
  const keyrings = boards.map((board) => keyringOf(board, district));
  for (const [k, id] of town.ids.entries()) town.node(id).seal = keyrings[k];
  town.start();
  const wait = (ms: number) => town.run(town.now() + ms);
  await wait(8_000);
  let count = 0;
  const join = async (holder: TestHolder, id = `client-${++count}`) => {
    const keyring = keyringOf(holder, district);
    const observer = town.startObserver(id, keyring);
    await wait(3_000);
    const isAccepted = async (command: Command) => {
      let isCommitted = false;
      observer.submit({ ...command, by: {} } as Command, ({ outcome }) => {
        isCommitted = outcome === 'committed';
      });
      await wait(1_500);
      return isCommitted;
    };
    return { keyring, isAccepted };
  };
  const listAlarms = (id: string) => town.node(id).alarms.map(({ alarm }) => alarm);
  const intersection = town.district.intersections[0]?.id ?? '';
  const flash: Command = { kind: 'order.give', intersection, order: 'flash' };
  return { town, boards, keyrings, wait, join, flash, listAlarms, rejections };
};

test('a command needs a key that has the permission, has not expired and is not revoked', async () => {
  const { town, join, flash, wait, listAlarms } = await startTown();
  const person = (name: string, more = {}) =>
    grant(ann, { name, role: 'person', commands: ['order'], ...more });
  const refused = [
    person('reader', { commands: [] }),
    person('elsewhere', { intersections: ['other'] }),
    person('expired', { expiresMs: 1 }),
    grant(ann, { name: 'n9', role: 'board' }),
  ];
  for (const holder of refused) expect(await (await join(holder)).isAccepted(flash)).toBe(false);
  const eve = await join(person('eve'));
  expect(await eve.isAccepted(flash)).toBe(true);
  (await join(ann)).keyring.registry.add([revoke(ann, person('eve'))]);
  await wait(1_000);
  expect(await eve.isAccepted(flash)).toBe(false);
  await wait(3_000);
  for (const id of town.ids) expect(listAlarms(id)).toContain('revokedKey');
  expect(eve.keyring.holder?.isRevoked).toBe(true);
});

test('a revocation spreads without a majority, and to nodes that were off', async () => {
  const { town, keyrings, join, wait } = await startTown();
  const eve = grant(ann, { name: 'eve', role: 'person' });
  const listInformed = () =>
    keyrings.map(({ registry }) => !!registry.find(eve.pair.public)?.isRevoked);
  for (const id of town.ids.slice(1)) town.kill(id);
  (await join(ann, 'laptop')).keyring.registry.add([...eve.chain, revoke(ann, eve)]);
  await wait(1_000);
  expect(listInformed()).toEqual([true, false, false]);
  town.partition([['laptop'], town.ids]);
  for (const id of town.ids.slice(1)) town.restart(id);
  await wait(5_000);
  expect(listInformed()).toEqual([true, true, true]);
});

test('a revoked administrator can revoke nobody', async () => {
  const { boards, keyrings, join, wait } = await startTown();
  const thief = await join(ann);
  for (const { registry } of keyrings) registry.add([revoke(ann, ann, { keeps: boards })]);
  thief.keyring.registry.add(boards.map((board) => revoke(ann, board)));
  await wait(5_000);
  expect(keyrings.map(({ holder }) => holder?.isRevoked)).toEqual([false, false, false]);
});

test('a board’s key cannot speak for another node', async () => {
  const { town, boards, wait, listAlarms, rejections } = await startTown();
  const [first = '', , third = ''] = town.ids;
  town.kill(third);
  town.node(third).seal = boards[1] && keyringOf(boards[1], town.district.name);
  town.restart(third);
  await wait(10_000);
  expect(rejections).toContain('wrong sender');
  expect(listAlarms(first)).toContain('nodeLost');
});
