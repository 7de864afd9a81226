/**
 * Event timestamps are parsed in the formats that controllers, databases and spreadsheets write.
 */
import { describe, expect, test } from 'vitest';
import {
  DateOrderError,
  TimestampParser,
} from '../../../../formats/event-log/formats/log-clock.ts';

const TIMESTAMP_MS = Date.UTC(2024, 4, 13, 15, 4, 5, 100);

test.each([
  '2024-05-13 15:04:05.1',
  '2024-05-13 15:04:05.100000',
  '2024-05-13T15:04:05.100Z',
  '2024-05-13T15:04:05.1-07:00',
  '2024-05-13 15:04:05,1',
  '2024/05/13 15:04:05.1',
  '5/13/2024 3:04:05.1 PM',
  '05-13-2024 15:04:05.1',
  '13.05.2024 15:04:05,1',
  '13/05/24 15:04:05.1',
  '13-May-2024 15:04:05.1',
  'May 13, 2024 3:04:05.1 p.m.',
  ' 2024-05-13 15:04:05.1 ',
  '2024-05-13 15:4:5.1',
  '5/13/2024\u00a03:04:05.1\u202fPM',
  '2024-05-13 15:04:05.1 EDT',
  '20240513150405.1',
  '638512094451000000',
  '1715612645.1',
  '1715612645100',
  '1715612645100000',
  '45425.62783680556',
])('%s', (text) => {
  expect(new TimestampParser().read(text)).toBe(TIMESTAMP_MS);
});

test.each([
  '',
  'noon',
  '7',
  '2024-05-13 15:04:05 AM',
  '15:04:05',
  '2024-13-05 15:04:05',
  '2024-02-30 15:04:05',
  '2024-05-13 25:04:05',
  '2024-05-13 15:64:05',
  '2024-05-13 15:04:05.x',
])('“%s” is not a valid timestamp', (text) => {
  expect(new TimestampParser().read(text)).toBeUndefined();
});

describe('the order of day and month', () => {
  const dayOf = (ms: number | undefined) => new Date(ms ?? 0).toISOString().slice(0, 10);

  test('is guessed from the separator', () => {
    expect(dayOf(new TimestampParser().read('05/06/2024 08:00'))).toBe('2024-05-06');
    expect(dayOf(new TimestampParser().read('05.06.2024 08:00'))).toBe('2024-06-05');
  });

  test('is set by the first unambiguous date', () => {
    const clock = new TimestampParser();
    clock.read('13/05/2024 08:00');
    expect(dayOf(clock.read('05/06/2024 08:00'))).toBe('2024-06-05');
  });

  test('raises DateOrderError if the guess turns out to be wrong', () => {
    const clock = new TimestampParser();
    clock.read('12/05/2024 23:59');
    expect(() => clock.read('13/05/2024 00:00')).toThrow(DateOrderError);
  });
});
