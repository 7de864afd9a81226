/** Events round-trip through each of the industry log formats that Greenwave writes. */
import { expect, test } from 'vitest';
import { compareEvents, type LogEvent } from '../../../formats/event-log/log-event.ts';
import { CSV_HEADER, formatEventsCsv } from '../../../formats/event-log/writing/csv-text.ts';
import {
  econoliteFileName,
  encodeEconoliteEvents,
  encodeEconoliteHeader,
  hourOf,
} from '../../../formats/event-log/writing/econolite-bytes.ts';
import {
  formatMaxtimeEvents,
  MAXTIME_BEGIN,
  MAXTIME_END,
} from '../../../formats/event-log/writing/maxtime-text.ts';
import { writeAndReadLogs } from './written-log.ts';

const BEGIN = Date.UTC(2026, 4, 12, 8, 59, 50);

const events: LogEvent[] = Array.from({ length: 400 }, (_, k) => ({
  at: BEGIN + k * 100,
  device: '12',
  code: [1, 8, 82, 200][k % 4] ?? 0,
  parameter: (k * 7) % 256,
})).sort(compareEvents);

test('CSV', async () => {
  const { events: read, notes } = await writeAndReadLogs({
    'log.csv': CSV_HEADER + formatEventsCsv(events),
  });
  expect(read).toEqual(events);
  expect(notes).toEqual([]);
});

test('MAXTIME XML, written in several chunks', async () => {
  const pieces = [
    formatMaxtimeEvents(events.slice(0, 9), 1),
    formatMaxtimeEvents(events.slice(9), 10),
  ];
  const text = [MAXTIME_BEGIN, ...pieces, MAXTIME_END].join('');
  const { events: read, notes } = await writeAndReadLogs({ 'log.xml': text }, '12');
  expect(read).toEqual(events);
  expect(notes).toEqual([]);
});

test('Econolite files, one per hour, with the device id in the file name', async () => {
  const hours = [...new Set(events.map(({ at }) => hourOf(at)))];
  expect(hours).toHaveLength(2);
  const files = hours.map((hour) => {
    const own = events.filter(({ at }) => hourOf(at) === hour);
    const bytes = [encodeEconoliteHeader('12', hour, [2, 4]), encodeEconoliteEvents(own, hour)];
    return [econoliteFileName('12', hour), Buffer.concat(bytes)] as const;
  });
  expect(files.map(([name]) => name)).toEqual(['12_2026_05_12_0800.dat', '12_2026_05_12_0900.dat']);
  const { events: read, notes } = await writeAndReadLogs(Object.fromEntries(files));
  expect(read).toEqual(events);
  expect(notes).toEqual([]);
});
