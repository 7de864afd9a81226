/**
 * Tests which log commands an operator override produces, and when the lamp states count as
 * complying with the override.
 */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import type { Group } from '../../../protocol/district/district.ts';
import {
  buildOrderCommands,
  doLampsFollow,
  isApplied,
} from '../../../runtime/operator/order-commands.ts';
import { crossroads } from '../../machines/signal-control/two-stage-intersection.ts';

const activeOrders: Order[] = [
  { intersection: 'x', order: 'stage', of: 's1' },
  { intersection: 'x', order: 'fixed' },
  { intersection: 'x', order: 'sensor', of: 'e1', on: true, untilMs: 5 },
  { intersection: 'y', order: 'flash' },
];
const state = { voters: [], members: [], orders: activeOrders };
const commands = (request: Parameters<typeof buildOrderCommands>[1]['spec'], untilMs?: number) =>
  buildOrderCommands(state, { intersectionId: 'x', spec: request, untilMs });

describe('the `normal` order', () => {
  test('ends the control mode overrides and keeps forced values', () => {
    const ends = commands({ order: 'normal' });
    expect(ends).toEqual([
      { kind: 'order.end', intersection: 'x', order: 'stage' },
      { kind: 'order.end', intersection: 'x', order: 'fixed' },
    ]);
    expect(ends.every((end) => isApplied(end, activeOrders.slice(2)))).toBe(true);
    expect(ends.every((end) => isApplied(end, activeOrders.slice(1)))).toBe(false);
  });

  test('for a sensor ends only the override of that sensor, if there is one', () => {
    const end = { kind: 'order.end', intersection: 'x', order: 'sensor', of: 'e1' };
    expect(commands({ order: 'sensor', of: 'e1' })).toEqual([end]);
    expect(commands({ order: 'sensor', of: 'e2' })).toEqual([]);
  });
});

test('an order counts as applied when the node reports it with the same end time', () => {
  const [flash] = commands({ order: 'flash' }, 7);
  expect(flash).toEqual({ kind: 'order.give', intersection: 'x', order: 'flash', untilMs: 7 });
  if (!flash) return;
  expect(isApplied(flash, [{ intersection: 'x', order: 'flash', untilMs: 6 }])).toBe(false);
  expect(isApplied(flash, [{ untilMs: 7, order: 'flash', intersection: 'x' }])).toBe(true);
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
    ['flash', ['flashingAmber', 'flashingRed'], true],
    ['flash', ['flashingAmber', 'red'], false],
    // If all signal groups flash red, the cause is a fault and not an operator override.
    ['flash', ['flashingRed', 'flashingRed'], false],
    ['dark', ['dark', 'dark'], true],
    ['dark', ['dark', 'amber'], false],
    ['normal', ['flashingAmber', 'dark'], false],
    ['normal', ['red', 'green'], true],
  ] as const)('%s with %j: %s', (order, lamps, expected) => {
    expect(follow(order, lamps)).toBe(expected);
  });

  test('all-red flashing follows a flash order if the district file specifies red for all groups', () => {
    expect(follow('flash', ['flashingRed', 'flashingRed'], 'red')).toBe(true);
  });
});
