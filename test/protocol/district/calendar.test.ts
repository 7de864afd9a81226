/** Tests which plans are scheduled on which days, and which time-of-day ranges conflict. */
import { describe, expect, test } from 'vitest';
import { getDayNames } from '../../../actors/district/time/local-time.ts';
import {
  computePrecedence,
  type Hours,
  hoursConflict,
  withHolidays,
} from '../../../protocol/district/calendar.ts';

const HOLIDAYS = ['12-25', '2026-04-03'];
const hours = (from: string, to: string, ...days: string[]): Hours => ({
  from,
  to,
  ...(days.length > 0 && { days }),
});

describe('a plan', () => {
  test.each([
    ['without days is due every day', hours('07:00', '09:00'), '2026-12-24', 420, 0],
    ['is not due at its end time', hours('07:00', '09:00'), '2026-12-24', 540, undefined],
    ['is due on its day of the week', hours('07:00', '09:00', 'thu'), '2026-12-24', 420, 1],
    [
      'is not due on other days of the week',
      hours('07:00', '09:00', 'fri'),
      '2026-12-24',
      420,
      undefined,
    ],
    ['for holidays is due on a holiday', hours('07:00', '09:00', 'holiday'), '2026-12-25', 420, 2],
    [
      'for a day of the week is not due on a holiday',
      hours('07:00', '09:00', 'fri'),
      '2026-12-25',
      420,
      undefined,
    ],
    [
      'for a day of the week is due on a date that is a holiday only in another year',
      hours('07:00', '09:00', 'sat'),
      '2027-04-03',
      420,
      1,
    ],
    [
      'for a date is due on that date',
      hours('07:00', '09:00', '12-24', 'thu'),
      '2026-12-24',
      420,
      3,
    ],
    [
      'for a date with a year is not due in other years',
      hours('07:00', '09:00', '2026-12-24'),
      '2027-12-24',
      420,
      undefined,
    ],
    [
      'that spans midnight is still due on the next day',
      hours('22:00', '02:00', 'thu'),
      '2026-12-25',
      60,
      1,
    ],
    [
      'that spans midnight is not due early on its own day',
      hours('22:00', '02:00', 'thu'),
      '2026-12-24',
      60,
      undefined,
    ],
  ] as const)('%s', (_, plan, date, minute, exactness) => {
    const precedence = computePrecedence(plan, minute, withHolidays(getDayNames(date), HOLIDAYS));
    expect(precedence === undefined ? undefined : Math.floor(precedence / 2)).toBe(exactness);
  });
});

test('in the night between two holidays, the hours that started last take precedence', () => {
  const days = withHolidays(getDayNames('2026-12-26'), ['12-25', '12-26']);
  const [night, early] = [hours('22:00', '02:00', 'holiday'), hours('01:00', '03:00', 'holiday')];
  expect(computePrecedence(early, 90, days)).toBeGreaterThan(
    computePrecedence(night, 90, days) ?? Infinity,
  );
});

describe('the hours of two plans conflict', () => {
  test.each([
    [true, 'overlapping hours on every day', hours('07:00', '09:00'), hours('08:00', '10:00')],
    [true, 'overlapping hours after midnight', hours('22:00', '02:00'), hours('01:00', '03:00')],
    [false, 'consecutive hours', hours('07:00', '09:00'), hours('09:00', '10:00')],
    [
      true,
      'overlapping hours on a common day',
      hours('07:00', '09:00', 'mon', 'tue'),
      hours('08:00', '10:00', 'tue'),
    ],
    [
      false,
      'overlapping hours on different days',
      hours('07:00', '09:00', 'mon'),
      hours('08:00', '10:00', 'tue'),
    ],
    [
      true,
      'the first plan runs into the day of the second',
      hours('22:00', '02:00', 'sun'),
      hours('01:00', '03:00', 'mon'),
    ],
    [
      true,
      'the second plan runs into the day of the first',
      hours('01:00', '03:00', 'mon'),
      hours('22:00', '02:00', 'sun'),
    ],
    [
      false,
      'one plan has more specific days',
      hours('07:00', '09:00'),
      hours('07:00', '09:00', 'mon'),
    ],
    [
      true,
      'the same date with and without a year',
      hours('07:00', '09:00', '12-24'),
      hours('07:00', '09:00', '2026-12-24'),
    ],
  ] as const)('%s: %s', (expected, _, one, other) => {
    expect(hoursConflict(one, other)).toBe(expected);
  });
});
