/** The hour that repeats at the end of daylight saving time is never merged silently. */
import { expect, test } from 'vitest';
import { writeAndReadLogs } from '../written-log.ts';

/** The parameter numbers the events. Events 4 and 5 are in the second occurrence of the hour. */
const ROWS = [
  '00:50:00.5-04:00,82,1',
  '01:10:00.5-04:00,82,2',
  '01:50:00.5-04:00,82,3',
  '01:10:01.5-05:00,82,4',
  '01:50:01.5-05:00,82,5',
  '02:10:00.5-05:00,82,6',
];
const toLog = (rows: readonly string[], day = '2025-11-02') =>
  `Time,Code,Param\n${rows.map((row) => `${day}T${row}\n`).join('')}`;
const LOCAL_ROWS = ROWS.map((row) => row.replace(/-0.:00/, ''));

const read = async (files: Record<string, string>) => {
  const { events, notes } = await writeAndReadLogs(files, '7');
  return { kept: events.map(({ parameter }) => parameter), notes };
};

test.each<[string, Record<string, string>]>([
  ['UTC offsets', { log: toLog(ROWS) }],
  ['UTC offsets, sorted by local time', { log: toLog([...ROWS].sort()) }],
  ['UTC offsets in two files', { b: toLog(ROWS.slice(3)), a: toLog(ROWS.slice(0, 3)) }],
  ['a clock that steps back', { log: toLog(LOCAL_ROWS) }],
])('the second occurrence follows the first in a log with %s', async (_, files) => {
  expect(await read(files)).toEqual({ kept: [1, 2, 3, 4, 5, 6], notes: [] });
});

test('a log may begin in the first occurrence and end in the second', async () => {
  expect(await read({ log: toLog(ROWS.slice(2, 5)) })).toEqual({ kept: [3, 4, 5], notes: [] });
});

test('equal events in the two occurrences are no duplicates', async () => {
  const log = toLog(['01:10:00.5-04:00,82,1', '01:10:00.5-05:00,82,1', '01:10:00.5-05:00,82,1']);
  expect((await read({ log })).kept).toEqual([1, 1]);
});

test('a log that is sorted by local time and has no offsets causes a warning', async () => {
  expect(await read({ log: toLog([...LOCAL_ROWS].sort()) })).toEqual({
    kept: [1, 2, 4, 3, 5, 6],
    notes: [expect.stringContaining('its two occurrences are merged')],
  });
});

/** Two greens of phase 2, each of 20 s. Those that begin 10 s apart cannot be of one occurrence. */
const listGreens = (hour: string, apartS: number) =>
  [0, apartS].flatMap((s) => [`${hour}:30:${10 + s}.5,1,2`, `${hour}:30:${30 + s}.5,8,2`]).sort();

test.each([
  ['North America', '2025-11-02', '01'],
  ['Britain', '2025-10-26', '01'],
  ['Central Europe', '2025-10-26', '02'],
  ['Australia', '2026-04-05', '02'],
])('the hour is left out if its greens show that it is merged, in %s', async (_, day, hour) => {
  const around = (rows: string[]) => toLog(['00:50:00.5,82,1', ...rows, '05:10:00.5,82,6'], day);
  expect(await read({ log: around(listGreens(hour, 10)) })).toEqual({
    kept: [1, 6],
    notes: [expect.stringContaining('is left out')],
  });
  expect(await read({ log: around(listGreens(hour, 25)) })).toEqual({
    kept: [1, 2, 2, 2, 2, 6],
    notes: [expect.stringContaining('if daylight saving time ended')],
  });
});

test('the merged hour of one controller does not affect another', async () => {
  const files = { 1: listGreens('01', 10), 2: listGreens('01', 25) };
  const rows = Object.entries(files).flatMap(([id, own]) => own.map((row) => `${row},${id}`));
  const log = toLog(rows.sort()).replace('Param', 'Param,DeviceId');
  const { events } = await writeAndReadLogs({ log });
  expect(events.map(({ device }) => device)).toEqual(['2', '2', '2', '2']);
});

test('a step back on another day means that the log is unsorted', async () => {
  const log = toLog(LOCAL_ROWS, '2025-11-04');
  expect(await read({ log })).toEqual({ kept: [1, 2, 4, 3, 5, 6], notes: [] });
});
