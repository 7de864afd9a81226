/** Tests that each alarm is reported with its beginning and end, at the times they happened. */
import { expect, test } from 'vitest';
import { AlarmReporter } from '../../../gateways/city/alarm-reporter.ts';
import type { Alarm, EndedAlarm } from '../../../protocol/alarms.ts';

const START_MS = 1_000_000;
const alarm = { alarm: 'lampsLost', about: 'x1', sinceMs: START_MS + 2_000 };

/** Returns a reporter, and a function that delivers a report and returns the new events. */
const open = (reportedUntilMs?: number) => {
  let nowMs = START_MS;
  const events: [kind: string, afterMs: number][] = [];
  const reporter = new AlarmReporter({
    createHeader: () => ({ district: 'north', gateway: 'g', atMs: nowMs }),
    onEvent: ({ kind, atMs }) => events.push([kind, atMs - START_MS]),
  });
  reporter.start(reportedUntilMs, START_MS);
  const report = (afterMs: number, alarms: Alarm[], ended: EndedAlarm[] = []) => {
    nowMs = START_MS + afterMs;
    reporter.record({ from: 'n1', alarms, ended });
    return events.splice(0);
  };
  return { reporter, report, events };
};

test('an alarm between two reports is reported once, with the node’s times', () => {
  const { report } = open();
  const ended = [{ ...alarm, untilMs: START_MS + 5_000 }];
  expect(report(0, [])).toEqual([]);
  expect(report(10_000, [], ended)).toEqual([
    ['raised', 2_000],
    ['ended', 5_000],
  ]);
  expect(report(20_000, [], ended)).toEqual([]);
});

test('an acknowledgement is no event, and an end without a time has that of its report', () => {
  const { report } = open();
  expect(report(3_000, [alarm])).toEqual([['raised', 2_000]]);
  expect(report(4_000, [{ ...alarm, by: 'ann' }])).toEqual([]);
  expect(report(9_000, [])).toEqual([['ended', 9_000]]);
});

test('an alarm during a restart of the gateway is reported, but not one before the first start', () => {
  const ended = [{ ...alarm, sinceMs: START_MS - 5_000, untilMs: START_MS - 2_000 }];
  expect(open(START_MS - 6_000).report(0, [], ended)).toEqual([
    ['raised', -5_000],
    ['ended', -2_000],
  ]);
  expect(open().report(0, [], ended)).toEqual([]);
});

test.each([
  [0, 10_000],
  [2 * START_MS, 12_000],
])('a node’s wrong time %i is limited to the period since its last report', (sinceMs, afterMs) => {
  const { report } = open();
  report(10_000, []);
  expect(report(12_000, [{ ...alarm, sinceMs }])).toEqual([['raised', afterMs]]);
});

test('the alarms of an unreachable node remain active until it has left the district', () => {
  const { reporter, report, events } = open();
  report(3_000, [alarm]);
  reporter.recordDeparture('n1');
  reporter.removeFormerMembers(['n1']);
  expect([events, reporter.active]).toEqual([[], [{ ...alarm, node: 'n1' }]]);
  reporter.removeFormerMembers([]);
  expect([events, reporter.active]).toEqual([[['ended', 3_000]], []]);
});
