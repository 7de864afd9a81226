/** Tests that a period of a schedule runs once on the night of a clock change, in any time zone. */
import { expect, test } from 'vitest';
import { createLocalTimeConverter } from '../../actors/district/time/local-time.ts';
import { readScheduleTime } from '../../actors/district/time/schedule-time.ts';
import { findScheduledPlan } from '../../protocol/district/schedule.ts';

const STEP_MINUTES = 5;

test.each([
  ['America/New_York', '2026-03-08T07:00Z', 'sun', '02:10', '02:20', [10, 15]],
  ['America/New_York', '2026-11-01T06:00Z', 'sun', '01:10', '01:20', [-50, -45]],
  ['Australia/Lord_Howe', '2026-10-03T15:30Z', 'sun', '02:10', '02:20', [10, 15]],
  ['Australia/Lord_Howe', '2026-04-04T15:00Z', 'sun', '01:40', '01:50', [-20, -15]],
  ['America/Havana', '2026-03-08T05:00Z', 'sun', '00:00', '00:10', [0, 5]],
  ['Africa/Cairo', '2026-10-29T21:00Z', 'thu', '23:10', '23:20', [-50, -45]],
  ['America/Nuuk', '2026-03-29T01:00Z', 'sat', '23:50', '00:00', [50, 55]],
])('%s at %s: %s %s to %s is due at the minutes %j after the change', (...row) => {
  const [zone, change, day, from, to, expected] = row;
  const toLocalTime = createLocalTimeConverter(zone);
  const schedule = [{ id: 'p', cycleS: 60, intersections: [], hours: { from, to, days: [day] } }];
  const due = Array.from({ length: 48 }, (_, k) => k * STEP_MINUTES - 90).filter((afterMinutes) => {
    const utcMs = Date.parse(change) + afterMinutes * 60_000;
    const { minute, days } = readScheduleTime(toLocalTime, utcMs);
    return findScheduledPlan(schedule, minute, days);
  });
  expect(due).toEqual(expected);
});
