/** Tests that the leader's reasons for not retiming an intersection reach `status`. */
import { expect, test } from 'vitest';
import { formatStatusLines } from '../../cli/output/status-text.ts';
import type { InboundMessage } from '../../protocol/district/events/event.ts';
import { formatExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { computeStatus } from '../../runtime/district/operator/district-status.ts';
import { ReceivedStatuses } from '../../runtime/district/operator/received-statuses.ts';
import { TestDistrict } from './test-district.ts';

test('the status names the intersections that the leader does not retime, and why', async () => {
  const town = new TestDistrict(1);
  const { district } = town;
  await town.open('n1');
  const watcher = await town.open('watcher', { isObserver: true });
  const received = new ReceivedStatuses();
  watcher.node.watch((event) => received.record(event as unknown as InboundMessage));
  await town.advance(20_000);
  watcher.node.survey(1_000, { alarms: true });
  await town.advance(1_000);

  const status = computeStatus(received, district);
  expect(status.groups).toMatchObject([
    { notRetimed: [{ reason: 'noMeasurements', intersections: ['x1'] }] },
  ]);
  expect(formatStatusLines(status, { district, isRejected: false }).join()).toContain(
    'Not retimed by the leader\nx1: the leader has no recent measurements',
  );
});

test('a reason from a later release is shown as it is', () => {
  expect(formatExclusion({ reason: 'snow', intersections: ['x1', 'x2'] })).toBe('x1, x2: snow');
});
