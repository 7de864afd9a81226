/** How a timed override suspends the overrides before it. */
import { expect, test } from 'vitest';
import { applyOrder } from '../../../../machines/district/commands/overrides.ts';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import { SUSPENDED_MAX } from '../../../../protocol/district/log/operator-orders.ts';

test('beyond the limit of suspended overrides, the oldest ones and the newest are kept', () => {
  const order = { kind: 'order.give', intersection: 'x1' } as const;
  let state = applyOrder(initialState([]), { ...order, order: 'dark' });
  for (let untilMs = 1; untilMs <= 20; untilMs += 1)
    state = applyOrder(state, { ...order, order: 'flash', untilMs, suspends: true });

  const suspended = state.orders?.[0]?.suspended ?? [];
  expect(suspended).toHaveLength(SUSPENDED_MAX);
  expect(suspended[0]).toEqual({ intersection: 'x1', order: 'dark' });
  expect(suspended.slice(1).map(({ untilMs }) => untilMs)).toEqual([1, 2, 3, 4, 5, 6, 19]);
});
