/** Tests the warning about time zones that `Intl` accepts, but that are no Area/City names. */
import { expect, test } from 'vitest';
import {
  describeMissingTimeZone,
  findTimeZoneWarnings,
} from '../../../protocol/district/time-zone.ts';

const warn = (timeZone: string) => findTimeZoneWarnings({ timeZone }).map(({ message }) => message);

test.each([
  ['BST', 'Asia/Dhaka (UTC+06:00 all year)'],
  ['Etc/GMT+5', 'Etc/GMT+5 (UTC-05:00 all year)'],
  ['us/eastern', 'America/New_York (UTC-05:00 in January, UTC-04:00 in July)'],
  ['GMT', 'UTC (UTC'],
])('%s gets a warning with the zone that is used', (name, zone) => {
  expect(warn(name)).toEqual([expect.stringContaining(`is taken to mean ${zone}`)]);
});

test('UTC and Area/City names get none, in any letter case', () => {
  const names = ['UTC', 'utc', 'Etc/UTC', 'europe/berlin', 'America/Argentina/Buenos_Aires'];
  expect(names.flatMap(warn)).toEqual([]);
});

test.each([
  [undefined, 'rush', true],
  [undefined, undefined, false],
  ['UTC', 'rush', false],
])(
  'with the time zone %s, a timetable that starts %s is refused: %s',
  (timeZone, plan, isRefused) => {
    const switches = [{ minute: 420, ...(plan && { plan }) }];
    const timetable = { week: [1, 1, 1, 1, 1, 1, 1], tables: [{ number: 1, switches }] };
    expect(describeMissingTimeZone({ timeZone }, timetable) !== undefined).toBe(isRefused);
  },
);
