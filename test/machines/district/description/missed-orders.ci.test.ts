/** Tests which orders reach the lamps of a node that was cut off, in virtual time. */
import { expect, test } from 'vitest';
import { PREPARE_ENTRIES_MAX } from '../../../../protocol/cluster/consensus-messages.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { ChangingDistrict } from './changing-district.ts';

const give = (order: 'dark' | 'flash', intersection = 'x3'): Command => ({
  kind: 'order.give',
  intersection,
  order,
});
const end = (intersection = 'x3'): Command => ({ kind: 'order.end', intersection });
/** More entries than one message holds. */
const filler = Array.from({ length: PREPARE_ENTRIES_MAX }, () => [
  give('flash', 'x1'),
  end('x1'),
]).flat();

/** Returns the orders that n3 follows as it catches up, each with the index that it has then applied. */
const catchUp = async (before: readonly Command[], missed: readonly Command[]) => {
  const district = new ChangingDistrict({
    name: 'town',
    expect: 3,
    intersections: [1, 2, 3].map(crossroad),
  });
  const commit = async (commands: readonly Command[]) => {
    for (const command of commands) {
      void district.host('n1').node?.propose(command);
      await district.pass(20);
    }
  };
  await district.pass(8_000);
  await commit(before);
  await district.pass(500);
  district.network.partition([['n3']]);
  await district.pass(6_000);
  await commit(missed);
  const changes: { orders: string[]; index: number }[] = [];
  let [index, firstIndex] = [0, 0];
  district.host('n3').node?.watch((event) => {
    if (event.type === 'replica.committed')
      [index, firstIndex] = [event.index, firstIndex || event.index];
    if (event.type === 'orders.changed')
      changes.push({ orders: event.orders.map(({ order }) => order), index });
  });
  district.network.heal();
  await district.pass(8_000);
  expect(index - firstIndex + 1).toBeGreaterThanOrEqual(missed.length);
  return { changes, lastIndex: index };
};

test.each<[string, Command[], Command[], string[][]]>([
  ['an order that was ended does not reach the lamps', [], [give('dark'), end()], []],
  ['nor does one that a later message ends', [], [give('dark'), ...filler, end()], []],
  ['nor does one that was replaced', [], [give('dark'), give('flash')], [['flash']]],
  [
    'an order that was ended and given again has no gap',
    [give('dark')],
    [end(), ...filler, give('dark')],
    [],
  ],
  ['an order that the node follows ends', [give('dark')], [end(), ...filler], [[]]],
])('%s', async (_, before, missed, expected) => {
  const { changes } = await catchUp(before, missed);
  expect(changes.map(({ orders }) => orders)).toEqual(expected);
});

test('an order that is still in force does not wait for the later entries', async () => {
  const { changes, lastIndex } = await catchUp([], [give('dark'), ...filler]);
  expect(changes.map(({ orders }) => orders)).toEqual([['dark']]);
  expect(changes[0]?.index).toBeLessThan(lastIndex - PREPARE_ENTRIES_MAX / 2);
});
