/** Which commands an order becomes, and when the lamps count as following it. */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import type { Group } from '../../../protocol/district/district.ts';
import {
  commandsFor,
  doLampsFollow,
  isFollowed,
} from '../../../runtime/operator/order-commands.ts';
import { crossroads } from '../../machines/signal-control/two-stage-intersection.ts';

const standing: Order[] = [
  { intersection: 'x', order: 'stage', of: 's1' },
  { intersection: 'x', order: 'fixed' },
  { intersection: 'x', order: 'sensor', of: 'e1', on: true, untilMs: 5 },
  { intersection: 'y', order: 'flash' },
];
const state = { voters: [], members: [], orders: standing };
const commands = (wish: Parameters<typeof commandsFor>[1]['wish'], untilMs?: number) =>
  commandsFor(state, { place: 'x', wish, untilMs });

describe('normal', () => {
  test('ends what replaces normal control, and leaves what is forced', () => {
    const ends = commands({ order: 'normal' });
    expect(ends).toEqual([
      { kind: 'order.end', intersection: 'x', order: 'stage' },
      { kind: 'order.end', intersection: 'x', order: 'fixed' },
    ]);
    expect(ends.every((end) => isFollowed(end, standing.slice(2)))).toBe(true);
    expect(ends.every((end) => isFollowed(end, standing.slice(1)))).toBe(false);
  });

  test('after a sensor ends its order alone, if there is one', () => {
    const end = { kind: 'order.end', intersection: 'x', order: 'sensor', of: 'e1' };
    expect(commands({ order: 'sensor', of: 'e1' })).toEqual([end]);
    expect(commands({ order: 'sensor', of: 'e2' })).toEqual([]);
  });
});

test('an order is followed when the node reports it with this end', () => {
  const [flash] = commands({ order: 'flash' }, 7);
  expect(flash).toEqual({ kind: 'order.give', intersection: 'x', order: 'flash', untilMs: 7 });
  if (!flash) return;
  expect(isFollowed(flash, [{ intersection: 'x', order: 'flash', untilMs: 6 }])).toBe(false);
  expect(isFollowed(flash, [{ untilMs: 7, order: 'flash', intersection: 'x' }])).toBe(true);
});

describe('the lamps follow', () => {
  /** Two groups that show these lamps, and what the district file says of their flashing. */
  const follow = (
    order: 'flash' | 'dark' | 'normal',
    lamps: readonly [Lamp, Lamp],
    flash?: Group['flash'],
  ) => {
    const groups = crossroads.groups
      .slice(0, 2)
      .map((group) => ({ ...group, ...(flash && { flash }) }));
    const shown = Object.fromEntries(groups.map(({ id }, k) => [id, lamps[k] ?? 'red']));
    return doLampsFollow({ order }, shown, { groups, stages: [] });
  };

  test.each([
    ['flash', ['flashingAmber', 'flashingRed'], true],
    ['flash', ['flashingAmber', 'red'], false],
    // As after a fault.
    ['flash', ['flashingRed', 'flashingRed'], false],
    ['dark', ['dark', 'dark'], true],
    ['dark', ['dark', 'amber'], false],
    ['normal', ['flashingAmber', 'dark'], false],
    ['normal', ['red', 'green'], true],
  ] as const)('%s with %j: %s', (order, lamps, expected) => {
    expect(follow(order, lamps)).toBe(expected);
  });

  test('flash without amber, where the district file wants none', () => {
    expect(follow('flash', ['flashingRed', 'flashingRed'], 'red')).toBe(true);
  });
});
