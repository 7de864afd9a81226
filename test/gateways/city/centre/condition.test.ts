/**
 * Tests how the health status of a district is derived from its latest summary and the age of that
 * summary.
 */
import { expect, test } from 'vitest';
import { classifyCondition, describeProblems } from '../../../../gateways/city/centre/condition.ts';
import { UNRESPONSIVE_AFTER_MS } from '../../../../gateways/city/centre/delivery-monitor.ts';
import type { Summary } from '../../../../gateways/city/messages.ts';
import { NOW_MS, summary } from './district-messages.ts';

const alarm = (kind: string) => ({ node: 'n1', alarm: kind, sinceMs: 0 });

test.each<[string, Partial<Summary>, string, string[]]>([
  ['no faults', {}, 'well', []],
  ['an emergency vehicle', { preempted: ['x1'] }, 'well', ['1 green for an emergency vehicle']],
  ['an operator order', { flashing: ['x1', 'x2'] }, 'trouble', ['2 flashing by operator override']],
  [
    'a lost node',
    { present: 1, unserved: ['x2'] },
    'trouble',
    ['1 with a node that the gateway cannot reach', '1 of 2 nodes unreachable'],
  ],
  ['an alarm', { alarms: [alarm('sensorFailed')], alarmCount: 1 }, 'trouble', ['1 alarm']],
  ['an urgent alarm', { alarms: [alarm('storeFailed')], alarmCount: 1 }, 'urgent', ['1 alarm']],
  ['latched lamps', { latched: ['x1'] }, 'urgent', ['1 latched after a fault']],
  [
    'a truncated alarm list',
    { alarms: [alarm('nodeLost')], alarmCount: 9 },
    'trouble',
    ['more than 1 alarms'],
  ],
])('reports the condition and problems of a district with %s', (_, more, condition, problems) => {
  const district = { name: 'north', summary: summary('north', more), seenMs: NOW_MS };
  expect(classifyCondition(district, NOW_MS)).toBe(condition);
  expect(describeProblems(district.summary)).toEqual(problems);
});

test('a district without a leader has a warning', () => {
  const { leader: _, ...leaderless } = summary('north');
  const district = { name: 'north', summary: leaderless, seenMs: NOW_MS };
  expect(classifyCondition(district, NOW_MS)).toBe('trouble');
  expect(describeProblems(leaderless)).toEqual(['no leader']);
});

test('a district is unresponsive after three missed summaries, regardless of its last condition', () => {
  const district = {
    name: 'north',
    summary: summary('north', { latched: ['x1'] }),
    seenMs: NOW_MS,
  };
  expect(classifyCondition(district, NOW_MS + UNRESPONSIVE_AFTER_MS)).toBe('urgent');
  expect(classifyCondition(district, NOW_MS + UNRESPONSIVE_AFTER_MS + 1)).toBe('silent');
});
