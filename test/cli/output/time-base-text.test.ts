/** What `greenwave status` says about the local time. */
import { expect, test } from 'vitest';
import { formatTimeBases } from '../../../cli/output/time-base-text.ts';
import type { NodeStatus } from '../../../runtime/district/operator/district-status.ts';

const localMs = Date.parse('2027-01-14T07:30:15.400Z');
const zoneMs = -7 * 3_600_000;
const format = (...timeBases: NodeStatus['timeBase'][]) =>
  // The formatter reads no other field.
  formatTimeBases(timeBases.map((timeBase, k) => ({ node: `n${k + 1}`, timeBase }) as NodeStatus));

test('names the cabinets that run on their own clock, and their own plan', () => {
  const [text] = format(
    { source: 'leader', localMs, zoneMs },
    { source: 'leader', localMs: localMs + 900, zoneMs },
    { source: 'carried', localMs, zoneMs, ownPlan: 'rush.t0.1' },
    { source: 'host', localMs: localMs + 60_000, zoneMs },
    { source: 'host' },
    {},
  );
  expect(text?.split('\n').slice(1)).toEqual([
    'Local time',
    "2027-01-14 07:30:15-07:00 (the leader's time): n1, n2",
    '2027-01-14 07:30:15-07:00 (on its own clock, set by the last leader, with the plan rush.t0.1 of its own timetable): n3',
    "2027-01-14 07:31:15-07:00 (on its own clock, which is the host's): n4",
    "unknown (the host's clock is not set): n5",
    'unknown (waiting for a leader): n6',
  ]);
});

test('says nothing about nodes that report no time', () => {
  expect(format(undefined)).toEqual([]);
});
