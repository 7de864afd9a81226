/** Tests how the RSMP gateway maps lamps, component numbers and plans to RSMP values. */
import { expect, test } from 'vitest';
import {
  buildWeekTables,
  formatTimeTables,
  formatWeekTable,
  withTimeTables,
  withWeekTable,
} from '../../../../gateways/rsmp/exchange-list/time-tables.ts';
import { parseBitBlocks } from '../../../../gateways/rsmp/gateway/bit-blocks.ts';
import { PositionTracker } from '../../../../gateways/rsmp/gateway/position-tracker.ts';
import {
  assertUniqueSiteIds,
  createSiteNames,
} from '../../../../gateways/rsmp/gateway/site-names.ts';
import { buildWeekSchedule } from '../../../../gateways/rsmp/gateway/time-plans.ts';
import { numbersOf } from '../../../../protocol/district/numbers.ts';
import { crossroads } from '../../../e2e/crossroads.ts';

test('a bit block sets and unsets numbers relative to its start number', () => {
  expect(parseBitBlocks('3,4134,65;12,1,4')).toEqual({ set: [4, 5, 8, 15, 12], unset: [3, 9, 14] });
  expect(parseBitBlocks('5,11')).toEqual({ set: [5, 6, 8], unset: [] });
  expect(() => parseBitBlocks('five')).toThrow(/Invalid block "five"/);
});

test('component ids of the site are resolved, and unknown ids are not', () => {
  const named = { district: 'town', intersection: 'a1', number: 12 };
  const parts = { groups: new Set([1, 2]), detectors: new Set([1]) };
  const names = createSiteNames('KK+AG{number}=001', named, parts);
  expect(names.site).toBe('KK+AG0012=001TC000');
  expect(names.componentOf('KK+AG0012=001SG002')).toEqual({ kind: 'group', number: 2 });
  for (const unknownId of ['KK+AG0012=001SG003', 'KK+AG0013=001TC000', 'SG001', '']) {
    expect(names.componentOf(unknownId)).toBeUndefined();
  }
  const numbers = numbersOf(crossroads(2, 1));
  expect(() => assertUniqueSiteIds('KK=001', 'town', numbers)).toThrow(
    /several intersections the same id/,
  );
});

test('flashing is reported as ordered during an override, as start-up after it, and otherwise as a failure', () => {
  const lamps = new PositionTracker();
  const show = (NS: 'green' | 'red' | 'flashingAmber', EW: 'red' | 'dark', atMs: number) =>
    lamps.update({ NS, EW }, atMs);
  expect(lamps.position(undefined, 0)).toBeUndefined();
  show('green', 'red', 0);
  expect(lamps.position(undefined, 0)).toBe('control');
  expect(lamps.position('flash', 1_000)).toBe('control');
  show('flashingAmber', 'dark', 10_000);
  expect(lamps.position('flash', 10_000)).toBe('flash');
  expect(lamps.position(undefined, 20_000)).toBe('startup');
  show('red', 'red', 21_000);
  expect(lamps.position(undefined, 21_000)).toBe('startup');
  show('green', 'red', 25_000);
  expect(lamps.position(undefined, 25_000)).toBe('control');
  show('flashingAmber', 'dark', 200_000);
  expect(lamps.position(undefined, 200_000)).toBe('failure');
  expect(lamps.sinceS('NS', 203_000)).toBe(3);
});

test('the week table is derived from plan hours, and identical days share a time table', () => {
  const plan = { cycleS: 60, intersections: [] };
  const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri'];
  const plans = [
    { ...plan, id: 'day' },
    { ...plan, id: 'rush', hours: { from: '07:30', to: '09:00', days: weekdays } },
    { ...plan, id: 'night', hours: { from: '22:00', to: '05:00' } },
  ];
  const week = buildWeekTables(
    buildWeekSchedule({ plans }, numbersOf({ ...crossroads(1, 1), plans })),
  );
  expect(formatWeekTable(week)).toBe('0-1,1-1,2-1,3-1,4-1,5-2,6-2');
  expect(formatTimeTables(week)).toBe(
    '1-3-0-0,1-0-5-0,1-2-7-30,1-0-9-0,1-3-22-0,2-3-0-0,2-0-5-0,2-3-22-0',
  );
});

test('time tables can be set individually and assigned to days, and malformed tables are rejected', () => {
  const before = { week: [1, 1, 1, 1, 1, 2, 2], tables: [{ number: 1, switches: [] }] };
  const days = withTimeTables(before, '12-1-12-59,1-0-23-12, 1-2-07-30');
  expect(days && formatTimeTables(days)).toBe('1-0-23-12,1-2-7-30,12-1-12-59');
  const week = days && withWeekTable(days, '0-12,6-0');
  expect(week && formatWeekTable(week)).toBe('0-12,1-1,2-1,3-1,4-1,5-2,6-0');
  for (const text of ['', '0', '7-1', '0-1-2', 'a-b', '0-256', '0-1;1-1']) {
    expect(withWeekTable(before, text), text).toBeUndefined();
  }
  for (const text of ['', '0-1-7-30', '1-1-24-0', '1-1-7-60', '1-1-7']) {
    expect(withTimeTables(before, text), text).toBeUndefined();
  }
});
