/** How a district is, by its last summary and its age. */
import { expect, test } from 'vitest';
import {
  conditionOf,
  SILENT_MS,
  troublesOf,
} from '../../../../integrations/nats/centre/condition.ts';
import type { Summary } from '../../../../integrations/nats/messages.ts';
import { NOW_MS, summary } from './told.ts';

const alarm = (kind: string) => ({ node: 'n1', alarm: kind, sinceMs: 0 });

test.each<[string, Partial<Summary>, string, string[]]>([
  ['nothing', {}, 'well', []],
  ['an emergency vehicle', { preempted: ['x1'] }, 'well', ['1 green for an emergency vehicle']],
  ['an order', { flashing: ['x1', 'x2'] }, 'trouble', ['2 flashing by order']],
  [
    'a lost node',
    { present: 1, unserved: ['x2'] },
    'trouble',
    ['1 without a node', '1 of 2 nodes missing'],
  ],
  ['an alarm', { alarms: [alarm('sensorFailed')], alarmCount: 1 }, 'trouble', ['1 alarm']],
  ['an urgent alarm', { alarms: [alarm('storeFailed')], alarmCount: 1 }, 'urgent', ['1 alarm']],
  ['lamps that flash red', { latched: ['x1'] }, 'urgent', ['1 flashing red after a fault']],
  [
    'more alarms than are told',
    { alarms: [alarm('nodeLost')], alarmCount: 9 },
    'trouble',
    ['more than 1 alarms'],
  ],
])('with %s', (_, more, condition, troubles) => {
  const district = { name: 'north', summary: summary('north', more), seenMs: NOW_MS };
  expect(conditionOf(district, NOW_MS)).toBe(condition);
  expect(troublesOf(district.summary)).toEqual(troubles);
});

test('a district without a leader is in trouble', () => {
  const { leader: _, ...leaderless } = summary('north');
  const district = { name: 'north', summary: leaderless, seenMs: NOW_MS };
  expect(conditionOf(district, NOW_MS)).toBe('trouble');
  expect(troublesOf(leaderless)).toEqual(['no leader']);
});

test('a district is silent after three summaries that did not come, whatever it said before', () => {
  const district = {
    name: 'north',
    summary: summary('north', { latched: ['x1'] }),
    seenMs: NOW_MS,
  };
  expect(conditionOf(district, NOW_MS + SILENT_MS)).toBe('urgent');
  expect(conditionOf(district, NOW_MS + SILENT_MS + 1)).toBe('silent');
});
