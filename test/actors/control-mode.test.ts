/** Tests that the reason for a control mode reaches the journal, `status` and the web UI. */
import { expect, test } from 'vitest';
import { formatJournalLine } from '../../cli/output/journal-text.ts';
import { formatStatusLines } from '../../cli/output/status-text.ts';
import type { InboundMessage } from '../../protocol/district/events/event.ts';
import { formatMode } from '../../protocol/district/status/control-mode.ts';
import { qualifyMode } from '../../protocol/district/status/shown-mode.ts';
import { computeStatus } from '../../runtime/district/operator/district-status.ts';
import { ReceivedStatuses } from '../../runtime/district/operator/received-statuses.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import {
  createEmptyView,
  describeControl,
  extractStreets,
  findServedStage,
} from '../../visualizer/model/district-view.ts';
import { TestDistrict } from './test-district.ts';

test('the journal, the status and the web UI give the reason for a flash, and await the lamps', async () => {
  const town = new TestDistrict(1);
  const { district } = town;
  const { node, lines } = await town.open('n1');
  const watcher = await town.open('watcher', { isObserver: true });
  const received = new ReceivedStatuses();
  watcher.node.watch((event) => received.record(event as unknown as InboundMessage));
  await town.advance(20_000);
  await Promise.all([
    node.propose({ kind: 'order.give', intersection: 'x1', order: 'flash' }),
    town.advance(1_000),
  ]);
  const readMode = async () => {
    watcher.node.survey(1_000, { alarms: true });
    await town.advance(100);
    return computeStatus(received, district).nodes[0]?.mode;
  };
  expect(await readMode()).toBe('changing to flash');
  await town.advance(40_000);
  expect(await readMode()).toBe('flash');

  const journal = lines.map((line) => formatJournalLine(line)).join('\n');
  expect(journal).toMatch(
    /no working vehicle sensors.*mode: changing to flash.*mode: flash \(operator override\)/s,
  );

  const format = () =>
    formatStatusLines(computeStatus(received, district), { district, isRejected: false }).join();
  expect(computeStatus(received, district).nodes).toMatchObject([
    { mode: 'flash', modeReason: 'override' },
  ]);
  expect(format()).toContain('flash (operator override): x1');
  received.alarms.clear();
  expect(format()).toContain('not reported: x1');

  const view = createEmptyView(district.name, extractStreets(district));
  const describe = () => [...view.nodes.values()].map(describeControl);
  for (const line of lines) applyLine(view, line);
  expect(describe()).toEqual([{ mode: 'flash', reason: 'operator override' }]);
  expect([...view.nodes.values()].map(findServedStage)).toEqual([undefined]);
  applyLine(view, {
    t: view.t,
    node: 'n1',
    kind: 'seen',
    by: 'w',
    standing: 'there',
    mode: 'adaptive',
  });
  expect(describe()).toEqual([{ mode: 'adaptive' }]);
});

test.each([
  [undefined, 'changing to dark (operator override)'],
  [{ EW: 'green', NS: 'red' }, 'changing to dark (operator override)'],
  [{ EW: 'flashingRed', NS: 'flashingRed' }, 'changing to dark (operator override)'],
  [{ EW: 'dark', NS: 'dark' }, 'dark (operator override)'],
  [{}, 'inactive (the lamp driver is disconnected)'],
] as const)('a signal that is ordered dark and shows %o is reported as %s', (lamps, text) => {
  expect(formatMode(qualifyMode({ mode: 'dark', reason: 'override' }, lamps))).toBe(text);
});

test('a reason from a later release is shown as it is', () => {
  expect(formatMode({ mode: 'fixed', reason: 'snow' })).toBe('fixed (snow)');
});
