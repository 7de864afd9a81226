/** Tests the parsing and formatting of timetable rows such as `mon-fri 07:00 rush`. */
import { expect, test } from 'vitest';
import {
  formatTimetableRows,
  parseTimetable,
} from '../../../runtime/district/operator/timetable-rows.ts';

const plans = ['rush', 'night'].map((id) => ({ id, cycleS: 60, intersections: [] }));

test('days with the same rows share a day table, regardless of the row order', () => {
  const rows = ['fri-mon 22:00 night', 'mon-fri 07:00 rush', 'MON,tue,wed-fri  09:30 -'];
  const timetable = parseTimetable(rows, { plans });
  expect(timetable.week).toEqual([1, 2, 2, 2, 1, 3, 3]);
  expect(formatTimetableRows(timetable)).toEqual([
    ['mon,fri', '07:00', 'rush'],
    ['mon,fri', '09:30', '-'],
    ['mon,fri', '22:00', 'night'],
    ['tue,wed,thu', '07:00', 'rush'],
    ['tue,wed,thu', '09:30', '-'],
    ['sat,sun', '22:00', 'night'],
  ]);
  expect(formatTimetableRows(parseTimetable(['daily 00:00 rush'], { plans }))).toEqual([
    ['daily', '00:00', 'rush'],
  ]);
});

test('the name of a plan may contain spaces', () => {
  const named = plans.map((plan) => ({ ...plan, id: `${plan.id} hour` }));
  const timetable = parseTimetable(['mon 07:00 rush hour'], { plans: named });
  expect(formatTimetableRows(timetable)).toEqual([['mon', '07:00', 'rush hour']]);
});

test.each([
  ['mon 07:00', 'is not a valid row: expected days, time and plan, such as "mon-fri 07:00 rush"'],
  ['mon 24:00 rush', 'is not a valid row'],
  ['mon 07:00 rush hour', 'is not a valid row'],
  ['day 07:00 rush', 'is not a valid list of days'],
  ['mon-x 07:00 rush', 'is not a valid list of days'],
  ['mon 07:00 day', 'unknown plan day; the district file has rush, night'],
])('%s is rejected with the reason', (row, reason) => {
  expect(() => parseTimetable([row], { plans })).toThrow(reason);
});

test('two plans cannot start at the same time', () => {
  expect(() => parseTimetable(['daily 07:00 rush', 'sun 07:00 night'], { plans })).toThrow(
    'two plans start on sun at 07:00',
  );
});
