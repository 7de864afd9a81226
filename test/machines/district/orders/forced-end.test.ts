/**
 * Tests that an operator override of a sensor or cabinet input expires after a maximum duration,
 * regardless of who issued it and which end time was requested.
 */
import { expect, test } from 'vitest';
import { ordersMachine } from '../../../../machines/district/orders/orders.ts';
import type { Order } from '../../../../protocol/district/log/operator-orders.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { crossroads } from '../../signals/signal-control/two-stage-intersection.ts';

const HOUR_MS = 3_600_000;
const NOON_MS = 1_800_000_000_000;

const order = (kind: Order['order'], hours: number): Order => ({
  intersection: crossroads.id,
  order: kind,
  of: 'x',
  on: true,
  untilMs: NOON_MS + hours * HOUR_MS,
});

/**
 * Restores the given overrides on a node. Returns the overrides that become active, and the
 * commands that remove the others from the replicated state.
 */
const restoreOrders = (...orders: Order[]) => {
  const stored = { orders: [], index: 0, term: 0 };
  const input = { intersection: crossroads, forcedMsMax: 24 * HOUR_MS, stored };
  const runner = new MachineRunner(ordersMachine, input);
  runner.send({ type: 'membership.settled' });
  const state = { voters: [], members: [], orders };
  runner.send({ type: 'replica.restored', index: 1, term: 1, state });
  const emitted = runner.send({ type: 'clock.told', minute: 720, wallMs: NOON_MS });
  return {
    active: only(emitted, 'orders.changed').flatMap((event) => event.orders),
    removed: only(emitted, 'replica.request').map(({ command }) => command),
  };
};

test('a sensor can be forced for up to a day, with a tolerance for clock skew', () => {
  expect(restoreOrders(order('sensor', 24.1)).active).toHaveLength(1);
  const { active, removed } = restoreOrders(order('sensor', 25));
  expect(active).toEqual([]);
  expect(removed).toMatchObject([{ kind: 'order.end', order: 'sensor', of: 'x' }]);
});

test('the duration limit does not apply to a flashing order', () => {
  const flash = order('flash', 24 * 300);
  expect(restoreOrders(flash, order('input', 48))).toMatchObject({
    active: [flash],
    removed: [{ kind: 'order.end', order: 'input' }],
  });
});
