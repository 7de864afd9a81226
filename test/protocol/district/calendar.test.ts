/** Which plans are due on which days, and which hours may not stand side by side. */
import { describe, expect, test } from 'vitest';
import { daysOf } from '../../../actors/bus/clock.ts';
import { clash, dueBy, type Hours } from '../../../protocol/district/calendar.ts';

const HOLIDAYS = ['12-25', '2026-04-03'];
const hours = (from: string, to: string, ...days: string[]): Hours => ({
  from,
  to,
  ...(days.length > 0 && { days }),
});

describe('a plan is due', () => {
  test.each([
    ['every day without days', hours('07:00', '09:00'), '2026-12-24', 420, 0],
    ['until its end, and not at it', hours('07:00', '09:00'), '2026-12-24', 540, undefined],
    ['on its day of the week', hours('07:00', '09:00', 'thu'), '2026-12-24', 420, 1],
    ['on no other', hours('07:00', '09:00', 'fri'), '2026-12-24', 420, undefined],
    ['on holidays', hours('07:00', '09:00', 'holiday'), '2026-12-25', 420, 2],
    [
      'on a holiday by no day of the week',
      hours('07:00', '09:00', 'fri'),
      '2026-12-25',
      420,
      undefined,
    ],
    ['on a holiday of one year alone', hours('07:00', '09:00', 'sat'), '2027-04-03', 420, 1],
    ['on a date', hours('07:00', '09:00', '12-24', 'thu'), '2026-12-24', 420, 3],
    [
      'on a date of its year alone',
      hours('07:00', '09:00', '2026-12-24'),
      '2027-12-24',
      420,
      undefined,
    ],
    ['beyond the midnight of its day', hours('22:00', '02:00', 'thu'), '2026-12-25', 60, 1],
    [
      'beyond midnight on no other day',
      hours('22:00', '02:00', 'thu'),
      '2026-12-24',
      60,
      undefined,
    ],
  ] as const)('%s', (_, plan, date, minute, exactness) => {
    const precedence = dueBy(plan, minute, daysOf(date, HOLIDAYS));
    expect(precedence === undefined ? undefined : Math.floor(precedence / 2)).toBe(exactness);
  });
});

test('in the night between two holidays, the hours that began last come first', () => {
  const days = daysOf('2026-12-26', ['12-25', '12-26']);
  const [night, early] = [hours('22:00', '02:00', 'holiday'), hours('01:00', '03:00', 'holiday')];
  expect(dueBy(early, 90, days)).toBeGreaterThan(dueBy(night, 90, days) ?? Infinity);
});

describe('two plans clash', () => {
  test.each([
    [true, 'every day at the same time', hours('07:00', '09:00'), hours('08:00', '10:00')],
    [true, 'beyond midnight', hours('22:00', '02:00'), hours('01:00', '03:00')],
    [false, 'one after the other', hours('07:00', '09:00'), hours('09:00', '10:00')],
    [
      true,
      'on a common day',
      hours('07:00', '09:00', 'mon', 'tue'),
      hours('08:00', '10:00', 'tue'),
    ],
    [false, 'on other days', hours('07:00', '09:00', 'mon'), hours('08:00', '10:00', 'tue')],
    [
      true,
      'from one day into the next',
      hours('22:00', '02:00', 'sun'),
      hours('01:00', '03:00', 'mon'),
    ],
    [true, 'the other way round', hours('01:00', '03:00', 'mon'), hours('22:00', '02:00', 'sun')],
    [
      false,
      'if one names its day more exactly',
      hours('07:00', '09:00'),
      hours('07:00', '09:00', 'mon'),
    ],
    [
      true,
      'on a date with its year and without',
      hours('07:00', '09:00', '12-24'),
      hours('07:00', '09:00', '2026-12-24'),
    ],
  ] as const)('%s: %s', (expected, _, one, other) => {
    expect(clash(one, other)).toBe(expected);
  });
});
