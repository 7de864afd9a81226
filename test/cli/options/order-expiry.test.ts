/**
 * Tests the parsing and formatting of an override's duration and end time, in the district's time
 * zone.
 */
import { describe, expect, test } from 'vitest';
import { parseEndTime, parseLongDuration } from '../../../cli/options/order-expiry.ts';
import { formatEndTime } from '../../../cli/output/orders-table.ts';
import {
  computeOrderExpiry,
  findNextOccurrence,
} from '../../../runtime/district/operator/order-expiry.ts';

const BERLIN = 'Europe/Berlin';

test.each([
  ['90', 90_000],
  ['90s', 90_000],
  ['1.5h', 5_400_000],
  ['30m', 1_800_000],
  ['3d', 259_200_000],
])('%s is parsed as %i ms', (text, ms) => {
  expect(parseLongDuration(text)).toBe(ms);
});

test.each(['', '0', '-1', '2w', 'h', '400d', '1h30'])('"%s" is not a valid duration', (text) => {
  expect(() => parseLongDuration(text)).toThrow('It must be a duration such as 90s, 30m, 2h or 3d');
});

test.each(['24:00', '7:30', '17.30', '17:30:00', '2026-13-01T10:00', 'noon'])(
  '"%s" is not a valid time',
  (text) => {
    expect(() => parseEndTime(text)).toThrow('It must be a time such as 17:30');
  },
);

describe('nextTime', () => {
  test.each([
    [
      'returns today if the time is still in the future',
      '17:30',
      '2026-12-24T12:00:00Z',
      '2026-12-24T16:30:00Z',
    ],
    [
      'returns tomorrow if the time has passed',
      '07:00',
      '2026-12-24T12:00:00Z',
      '2026-12-25T06:00:00Z',
    ],
    [
      'returns tomorrow if the time is now',
      '13:00',
      '2026-12-24T12:00:00Z',
      '2026-12-25T12:00:00Z',
    ],
    ['uses an explicit date', '2027-07-01T07:00', '2026-12-24T12:00:00Z', '2027-07-01T05:00:00Z'],
    // In autumn, clocks go back from 03:00 to 02:00. In spring, they go forward from 02:00 to
    // 03:00.
    [
      'returns the first occurrence of a repeated time',
      '02:30',
      '2026-10-24T22:00:00Z',
      '2026-10-25T00:30:00Z',
    ],
    [
      'returns the second occurrence of a repeated time once the first has passed',
      '02:30',
      '2026-10-25T00:45:00Z',
      '2026-10-25T01:30:00Z',
    ],
    [
      'returns the next day once a clock change has skipped the time',
      '02:30',
      '2027-03-28T01:00:00Z',
      '2027-03-29T00:30:00Z',
    ],
  ])('%s', (_, text, now, then) => {
    const ms = findNextOccurrence(parseEndTime(text), Date.parse(now), BERLIN);
    expect(new Date(ms).toISOString()).toBe(then.replace('Z', '.000Z'));
  });

  test.each([
    ['2026-12-23T10:00', '2026-12-23 10:00 is in the past'],
    ['2027-03-28T02:30', '2027-03-28 02:30 is skipped by a clock change'],
    ['2029-01-01T00:00', '2029-01-01 00:00 is more than a year in the future'],
  ])('rejects %s', (text, reason) => {
    const now = Date.parse('2026-12-24T12:00:00Z');
    expect(() => findNextOccurrence(parseEndTime(text), now, BERLIN)).toThrow(reason);
  });

  test.each([
    ['02:30', '2027-03-27T21:00:00Z', BERLIN, '03:00'],
    ['02:00', '2027-03-28T00:59:30Z', BERLIN, '03:00'],
    ['02:59', '2027-03-27T02:00:00Z', BERLIN, '03:00'],
    ['00:00', '2027-03-13T20:00:00Z', 'America/Havana', '01:00'],
    ['02:15', '2026-10-03T12:00:00Z', 'Australia/Lord_Howe', '02:30'],
  ])('rejects %s at %s in %s, because the clocks skip it', (text, now, zone, next) => {
    expect(() => findNextOccurrence(parseEndTime(text), Date.parse(now), zone)).toThrow(
      `${text} is skipped by a clock change, in which the clocks go forward to ${next}`,
    );
  });
});

test('an end time on another day is printed with its date', () => {
  const now = Date.parse('2026-12-24T12:00:00Z');
  expect(formatEndTime(now + 3_600_000, now, BERLIN)).toBe('14:00');
  expect(formatEndTime(now + 12 * 3_600_000, now, BERLIN)).toBe('2026-12-25 01:00');
});

describe('if the clock of the operator’s computer is an hour behind', () => {
  test('a duration is kept, and the operator is warned', () => {
    const { expiry, warning } = computeOrderExpiry(60_000, 3_600_000, { for: 60_000 });
    expect(expiry.forMs).toBe(60_000);
    expect(expiry.untilMs).toBeGreaterThan(Date.now() + 3_600_000);
    expect(warning).toContain('1 h behind');
  });

  test('a time of day is refused', () => {
    const until = parseEndTime('17:30');
    expect(() => computeOrderExpiry(60_000, 3_600_000, { until })).toThrow('use --for');
  });
});
