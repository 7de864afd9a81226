/** Log files can be given in any order, can overlap, and can contain unsorted events. */
import { expect, test } from 'vitest';
import { mergeLogs } from '../../../../formats/event-log/files/events-in-order.ts';
import type { LogEvent } from '../../../../formats/event-log/log-event.ts';
import { asCsv, asEconolite } from '../log-writers.ts';
import { writeAndReadLogs } from '../written-log.ts';

const BEGIN = Date.UTC(2026, 4, 12, 8);
const HOUR_S = 3_600;
/** Generates one event per minute for three hours. */
const eventsOf = (device: string): LogEvent[] =>
  Array.from({ length: 180 }, (_, k) => {
    return { at: BEGIN + k * 60_000, device, code: 82, parameter: k % 8 };
  });
const ALL = eventsOf('12');
const within = (from: number, to: number) =>
  ALL.filter(({ at }) => at >= BEGIN + from * HOUR_S * 1000 && at < BEGIN + to * HOUR_S * 1000);

test('the files of one controller are merged regardless of their order and format', async () => {
  const files = {
    '12_2026_05_12_1000.csv': asCsv(within(2, 3)),
    '12_2026_05_12_0800.dat': asEconolite(BEGIN, within(0, 1)),
    '12_2026_05_12_0900.dat': asEconolite(BEGIN + HOUR_S * 1000, within(1, 2)),
  };
  expect((await writeAndReadLogs(files)).events).toEqual(ALL);
});

test('events that appear in several files are deduplicated', async () => {
  const files = { a: asCsv(within(0, 2)), b: asCsv(within(1, 3)), c: asCsv([...ALL, ...ALL]) };
  expect((await writeAndReadLogs(files)).events).toEqual(ALL);
});

test('logs without events are ignored', async () => {
  expect((await writeAndReadLogs({ a: '', b: asCsv([]), c: asCsv(ALL) })).events).toEqual(ALL);
});

test('unsorted logs are sorted', async () => {
  const { events } = await writeAndReadLogs({ log: asCsv([...ALL].reverse()) });
  expect(events).toEqual(ALL);
});

test('simultaneous events from different controllers are not deduplicated', async () => {
  const other = eventsOf('9');
  const files = { all: asCsv([...ALL, ...other]), again: asCsv(other) };
  const { events } = await writeAndReadLogs(files);
  expect(events).toHaveLength(360);
  expect(events.filter(({ device }) => device === '9')).toEqual(other);
});

test('an unambiguous day-first date sets the date order for the whole log', async () => {
  const rows = ['time,event,param', '12/05/2026 23:59:59,82,1', '13/05/2026 00:00:01,81,1'];
  const { events } = await writeAndReadLogs({ log: rows.join('\n') });
  expect(events.map(({ at }) => at)).toEqual([
    Date.UTC(2026, 4, 12, 23, 59, 59),
    Date.UTC(2026, 4, 13, 0, 0, 1),
  ]);
});

test.each([
  ['12_2026_05_12_0800.dat', '12'],
  ['ECON_10.0.0.1_2026_05_12_0800.datZ', 'ECON_10.0.0.1'],
  ['Main St 2026-05-12.csv', 'Main St'],
  ['7185.xml', '7185'],
])('the file name %s yields the device id %s', async (name, device) => {
  const [event] = (await writeAndReadLogs({ [name]: asEconolite(BEGIN, within(0, 1)) })).events;
  expect(event?.device).toBe(device);
});

test('an open log is closed when the caller stops iterating early', async () => {
  let isClosed = false;
  const events = async function* () {
    try {
      for (let at = 0; ; at += 60_000) yield [{ at, device: '1', code: 1, parameter: 2 }];
    } finally {
      isClosed = true;
    }
  };
  const endless = { from: 0, devices: new Map(), events };
  for await (const _ of mergeLogs([endless])) break;
  expect(isClosed).toBe(true);
});

test('a log yields the same events whether it is cached or read again', async () => {
  const events = Array.from({ length: 5_000 }, (_, k): LogEvent => {
    return { at: BEGIN + k * k * 100, device: `${k % 200}`, code: (k % 100) * 300, parameter: k };
  });
  for (const log of [asCsv(events), asCsv(events.toReversed())]) {
    expect((await writeAndReadLogs({ log })).events).toEqual(events);
    expect((await writeAndReadLogs({ log }, undefined, 2_000)).events).toEqual(events);
  }
});
