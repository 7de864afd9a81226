/** A command whose order is suspended before the lamps show it must not call that order ended. */
import { expect, test } from 'vitest';
import { realClock } from '../../../actors/bus/clock.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { DistrictSession } from '../../../runtime/district/operator/district-session.ts';
import { submitOrder } from '../../../runtime/district/operator/order-submission.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

test.each([
  [true, 'suspended', 'order'],
  [false, 'ended', undefined],
])('if a later order has suspends: %s, the reason is %s', async (suspends, reason, kind) => {
  const district = createDistrict(1);
  const members = district.intersections.map((intersection) => ({
    node: 'n1',
    store: 's',
    intersection,
    links: [],
  }));
  let state: State = { voters: members, members };
  const reports = new DistrictReports();
  const commit = async (command: Command) => {
    state = apply(state, command);
    const report = { type: 'node.alarms', from: 'n1', alarms: [], orders: state.orders };
    reports.record({ ...report, at: realClock.now() } as typeof report);
    return { index: 1, term: 1, ms: 0 };
  };
  const client = { reports, commit, state: () => state, leader: () => 'n1', onCommit: () => {} };
  const session = new DistrictSession(client as unknown as DistrictClient, { district });
  const request = { intersection: 'x1', spec: { order: 'dark' }, expiry: undefined } as const;
  const { send, observe, result } = await submitOrder(session, request);
  await send?.();
  expect(observe?.('x1', 0).status).toBe('waiting');

  const untilMs = Date.now() + 25_000;
  await commit({ kind: 'order.give', intersection: 'x1', order: 'flash', untilMs, suspends });
  const { status, obstacle } = observe?.('x1', 100) ?? {};
  expect([status, result()[0]?.reason, obstacle?.kind]).toEqual(['failed', reason, kind]);
});
