/** The end of an order as people type it, in the time zone of the district. */
import { describe, expect, test } from 'vitest';
import { longDuration, timeToCome } from '../../../cli/options/ends.ts';
import { endText } from '../../../cli/output/orders-table.ts';
import { nextTime } from '../../../runtime/operator/order-end.ts';

const BERLIN = 'Europe/Berlin';

test.each([
  ['90', 90_000],
  ['90s', 90_000],
  ['1.5h', 5_400_000],
  ['30m', 1_800_000],
  ['3d', 259_200_000],
])('%s lasts %i ms', (text, ms) => {
  expect(longDuration(text)).toBe(ms);
});

test.each(['', '0', '-1', '2w', 'h', '400d', '1h30'])('"%s" is no duration', (text) => {
  expect(() => longDuration(text)).toThrow('It must be a duration such as 90s, 30m, 2h or 3d');
});

test.each(['24:00', '7:30', '17.30', '17:30:00', '2026-13-01T10:00', 'noon'])(
  '"%s" is no time',
  (text) => {
    expect(() => timeToCome(text)).toThrow('It must be a time such as 17:30');
  },
);

describe('the next', () => {
  test.each([
    ['later today', '17:30', '2026-12-24T12:00:00Z', '2026-12-24T16:30:00Z'],
    ['tomorrow, if it is over', '07:00', '2026-12-24T12:00:00Z', '2026-12-25T06:00:00Z'],
    ['tomorrow, if it is now', '13:00', '2026-12-24T12:00:00Z', '2026-12-25T12:00:00Z'],
    ['on a date', '2027-07-01T07:00', '2026-12-24T12:00:00Z', '2027-07-01T05:00:00Z'],
    // Clocks go back from 3:00 to 2:00, and forward from 2:00 to 3:00.
    ['the first of two', '02:30', '2026-10-24T22:00:00Z', '2026-10-25T00:30:00Z'],
    ['after the hour that is missing', '02:30', '2027-03-28T00:45:00Z', '2027-03-29T00:30:00Z'],
  ])('%s', (_, text, now, then) => {
    const ms = nextTime(timeToCome(text), Date.parse(now), BERLIN);
    expect(new Date(ms).toISOString()).toBe(then.replace('Z', '.000Z'));
  });

  test.each([
    ['2026-12-23T10:00', '2026-12-23 10:00 does not come any more'],
    ['2027-03-28T02:30', '2027-03-28 02:30 does not come'],
    ['2029-01-01T00:00', '2029-01-01 00:00 is more than a year ahead'],
  ])('%s is refused', (text, reason) => {
    const now = Date.parse('2026-12-24T12:00:00Z');
    expect(() => nextTime(timeToCome(text), now, BERLIN)).toThrow(reason);
  });
});

test('an end on another day has its date', () => {
  const now = Date.parse('2026-12-24T12:00:00Z');
  expect(endText(now + 3_600_000, now, BERLIN)).toBe('14:00');
  expect(endText(now + 12 * 3_600_000, now, BERLIN)).toBe('2026-12-25 01:00');
});
