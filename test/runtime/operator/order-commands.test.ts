/**
 * Tests which log commands an operator override produces, and when the lamp states count as
 * complying with the override.
 */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Group } from '../../../protocol/district/district.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import {
  buildOrderCommand,
  doLampsFollow,
  findEndedOrders,
  isApplied,
  type OrderSpec,
} from '../../../runtime/district/operator/order-commands.ts';
import { crossroads } from '../../machines/signals/signal-control/two-stage-intersection.ts';

const activeOrders: Order[] = [
  { intersection: 'x', order: 'stage', of: 's1' },
  { intersection: 'x', order: 'fixed' },
  { intersection: 'x', order: 'sensor', of: 'e1', on: true, untilMs: 5 },
  { intersection: 'y', order: 'flash' },
];
const state = { voters: [], members: [], orders: activeOrders };
const build = (spec: OrderSpec, alsoAt: string[] = []) =>
  buildOrderCommand(state, { intersection: 'x', alsoAt, spec });

describe('the `normal` order', () => {
  test('ends the control mode overrides and keeps forced values', () => {
    const end = build({ order: 'normal' });
    expect(end).toMatchObject({ kind: 'order.end', intersection: 'x', order: 'stage' });
    expect(findEndedOrders(state, end)).toEqual(activeOrders.slice(0, 2));
    expect(isApplied(end, 'x', activeOrders.slice(2))).toBe(true);
    expect(isApplied(end, 'x', activeOrders.slice(1))).toBe(false);
  });

  test('also ends an override that the client has not seen yet', () => {
    const dark: Order = { intersection: 'x', order: 'dark' };
    expect(findEndedOrders({ ...state, orders: [dark] }, build({ order: 'normal' }))).toEqual([
      dark,
    ]);
  });

  test('for a sensor ends only the override of that sensor, if there is one', () => {
    expect(findEndedOrders(state, build({ order: 'sensor', of: 'e1' }))).toEqual([activeOrders[2]]);
    expect(findEndedOrders(state, build({ order: 'sensor', of: 'e2' }))).toEqual([]);
  });
});

test('an order for several intersections is one command, which also covers absent ones', () => {
  expect(build({ order: 'dark' }, ['y'])).toEqual({
    kind: 'order.give',
    intersection: 'x',
    alsoAt: ['y'],
    order: 'dark',
    allowsAbsent: true,
  });
});

test('an order counts as applied when the node reports it, and not an earlier one like it', () => {
  const flash = { ...build({ order: 'flash' }), requestId: 'b' };
  const reported = (requestId: string): Order[] => [
    { intersection: 'x', order: 'flash', requestId },
  ];
  expect(isApplied(flash, 'x', reported('a'))).toBe(false);
  expect(isApplied(flash, 'x', reported('b'))).toBe(true);
  expect(isApplied(flash, 'y', reported('b'))).toBe(false);
});

describe('whether the lamps follow an order', () => {
  /**
   * Checks whether two signal groups with the lamp states `lamps` comply with an operator override.
   * If given, `flash` replaces the colour that they are configured to flash.
   */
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
    ['flash', ['flashingAmber', 'flashingAmber'], false],
    ['flash', ['flashingAmber', 'flashingRed'], false],
    ['flash', ['flashingAmber', 'red'], false],
    ['flash', ['flashingRed', 'flashingRed'], true],
    ['dark', ['dark', 'dark'], true],
    ['dark', ['dark', 'amber'], false],
    ['normal', ['flashingAmber', 'dark'], false],
    ['normal', ['red', 'green'], true],
  ] as const)('%s with %j: %s', (order, lamps, expected) => {
    expect(follow(order, lamps)).toBe(expected);
  });

  test('a stage is shown once its vehicles have green, even if its walk has ended', () => {
    const [road] = crossroads.groups as [Group];
    const groups = [road, { ...road, id: 'walk', kind: 'pedestrian' as const }];
    const stages = [
      { id: 'both', green: [road.id, 'walk'] },
      { id: 'alone', green: ['walk'] },
    ];
    const isShown = (of: string, lamp: Lamp) =>
      doLampsFollow({ order: 'stage', of }, { [road.id]: lamp, walk: 'red' }, { groups, stages });
    expect(isShown('both', 'green')).toBe(true);
    expect(isShown('both', 'red')).toBe(false);
    expect(isShown('alone', 'red')).toBe(false);
  });

  test('all-red flashing follows a flash order if the district file specifies red for all groups', () => {
    expect(follow('flash', ['flashingRed', 'flashingRed'], 'red')).toBe(true);
    expect(follow('flash', ['dark', 'dark'], 'red')).toBe(false);
  });
});
