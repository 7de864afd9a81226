/** The same log gives the same events in every format, also when it was cut off or badly exported. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import type { LogEvent } from '../../../../integrations/event-log/log-event.ts';
import { asCsv, asEconolite, asEconoliteZ, asMaxtimeXml } from '../log-writers.ts';
import { readWritten } from '../written-log.ts';

const BEGIN = Date.UTC(2026, 4, 12, 8);
const event = (s: number, code: number, parameter: number): LogEvent => {
  return { at: BEGIN + s * 1000, device: '12', code, parameter };
};
const EVENTS = [event(0, 1, 2), event(0.1, 82, 5), event(61.5, 81, 5), event(900, 8, 2)];
const CSV = asCsv(EVENTS);

/** The same events in Parquet, as `pyarrow` writes them; in the other file a code is missing. */
const parquet = (name: string) => readFileSync(new URL(`${name}.parquet`, import.meta.url));

test.each<[string, string | Uint8Array]>([
  ['CSV', CSV],
  ['Econolite .dat', asEconolite(BEGIN, EVENTS)],
  ['Econolite .datZ', asEconoliteZ(BEGIN, EVENTS)],
  ['MAXTIME XML', asMaxtimeXml(EVENTS)],
  ['compressed CSV', gzipSync(CSV)],
  ['Parquet', parquet('events')],
])('%s is recognised by its content', async (_, content) => {
  expect(await readWritten({ 'log.bin': content }, '12')).toEqual({ events: EVENTS, notes: [] });
});

describe('a table is read', () => {
  const rows = CSV.split('\n');
  const changed = (change: (line: string) => string) => rows.map(change).join('\n');

  test.each<[string, string | Uint8Array]>([
    ['with semicolons', CSV.replaceAll(',', ';')],
    ['with tabs', CSV.replaceAll(',', '\t')],
    ['with all fields in quotes', CSV.replace(/[^,\n]+/g, '"$&"')],
    ['with a byte order mark and line ends of Windows', `\ufeff${CSV.replaceAll('\n', '\r\n')}`],
    ['in UTF-16', Buffer.from(`\ufeff${CSV}`, 'utf16le')],
    ['without a last line end', CSV.trimEnd()],
    ['with empty lines and rows', `\n${CSV.replaceAll('\n', '\n,,,\n\n')}`],
    ['below a title', `sep=,\nEvents of Main Street\n\n${CSV}`],
    [
      'as SQL Server prints it',
      `${rows[0]}\n---,---,---,---\n${rows.slice(1).join('\n')}\n(4 rows affected)\n`,
    ],
    [
      'with decimal commas',
      CSV.replaceAll(',', ';')
        .replace(/\.(\d)/g, ',$1')
        .replaceAll(';82;', ';82,0;'),
    ],
    ['with another order of columns', changed((line) => line.split(',').reverse().join(','))],
    ['with the names of UDOT', CSV.replace(/^.*/, 'Timestamp,SignalID,EventCode,EventParam')],
    ['with capitals and spaces', CSV.replace(/^.*/, 'TIME STAMP,device_id, Event ID ,PARAMETER')],
    ['with further columns', changed((line) => (line === '' ? line : `x,${line},y`))],
  ])('%s', async (_, content) => {
    expect(await readWritten({ 'log.csv': content })).toEqual({ events: EVENTS, notes: [] });
  });

  test('with dates that may mean two days, and a word about it', async () => {
    const { events, notes } = await readWritten({
      'log.csv': CSV.replaceAll('2026-05-12', '5/12/2026'),
    });
    expect(events).toEqual(EVENTS);
    expect(notes).toEqual([
      'log.csv: “5/12/2026” was read as 2026-05-12, with the month first; if that is wrong, write dates as 2026-05-12',
    ]);
  });

  test('with names of cabinets in any letters', async () => {
    const { events } = await readWritten({ 'log.csv': CSV.replaceAll(',12,', ',Große Str. À,') });
    expect(new Set(events.map(({ device }) => device))).toEqual(new Set(['Große Str. À']));
  });

  test('without gaps that a database marks with -1', async () => {
    const { events } = await readWritten({ 'log.csv': `${CSV}2026-05-12 08:20:00,12,-1,-1\n` });
    expect(events).toEqual(EVENTS);
  });
});

describe('what is cut off in the middle of an event is read to there, with a word:', () => {
  const dat = asEconolite(BEGIN, EVENTS);
  const three = EVENTS.slice(0, 3);

  test.each<[string, string | Uint8Array, string]>([
    ['CSV', CSV.slice(0, -4), 'log is cut off in line 5; it was read to there'],
    ['.dat', dat.subarray(0, -2), 'log is cut off in the middle of an event; it was read to there'],
    [
      'XML',
      asMaxtimeXml(EVENTS).replace(/ Parameter="2"\/>\n<\/Event[\s\S]*/, ' Par'),
      'log is cut off in the middle of an event; it was read to there',
    ],
  ])('%s', async (_, content, note) => {
    expect(await readWritten({ log: content }, '12')).toEqual({ events: three, notes: [note] });
  });

  test('.datZ', async () => {
    const many = Array.from({ length: 5_000 }, (_, k) => event(k / 10, 82, (k * 7919) % 61));
    const whole = asEconoliteZ(BEGIN, many);
    const { events, notes } = await readWritten({ log: whole.subarray(0, whole.length / 2) }, '12');
    expect(notes[0]).toBe('log is cut off; it was read to there');
    expect(events.length).toBeGreaterThan(1_000);
    expect(events).toEqual(many.slice(0, events.length));
  });
});

test('an Econolite log may be longer than its counter of tenths', async () => {
  const long = Array.from({ length: 180 }, (_, k) => event(60 * k, 82, 1));
  const { events } = await readWritten({ 'log.dat': asEconolite(BEGIN, long) }, '12');
  expect(events).toEqual(long);
});

describe('a file that cannot be read is named with the place, the cause and the remedy:', () => {
  test.each<[string, string | Uint8Array, RegExp]>([
    ['empty lines', '\n\n', /^log is empty$/],
    [
      'no header',
      CSV.split('\n').slice(1).join('\n'),
      /^log:1 names no column TimeStamp, EventId, Parameter, but “2026-.*”; begin the file with a line such as TimeStamp,DeviceId,EventId,Parameter$/,
    ],
    [
      'a column too few',
      'time;event\n1;2\n',
      /^log:1 names no column Parameter, but “time;event”; begin/,
    ],
    [
      'no number',
      CSV.replace(',82,', ',on,'),
      /^log:3: EventId must be a whole number, but is “on”; correct or delete the row$/,
    ],
    [
      'no time',
      CSV.replace('2026-05-12 08:00:00.1', 'noon'),
      /^log:3: the TimeStamp “noon” cannot be read; write it as 2024-05-13 15:00:00.1$/,
    ],
    [
      'times without a date',
      CSV.replaceAll('2026-05-12 08:', ''),
      /^log:2: the TimeStamp “00:00.0” cannot be read; it has no date; export the log again/,
    ],
    [
      'decimal commas between commas',
      CSV.replaceAll('.', ','),
      /^log:2 has 5 values for 4 columns; put values that contain “,” in quotes$/,
    ],
    ['a workbook', 'PK\u0003\u0004', /^log is a workbook or a zip archive; save the sheet as CSV/],
    ['other XML', '<html></html>', /^log is XML without an element “Event”; save /],
    ['broken XML', '<a><Event</a>', /^log:1 is not valid XML: .*; save it from the controller/],
    ['other bytes', new Uint8Array([1, 2, 3, 4]), /^log has an unknown format; export it as CSV, /],
    [
      'Parquet without a code',
      parquet('missing-code'),
      /^log, row 2: EventId must be a whole number, but is “”; correct or delete the row$/,
    ],
    ['half a Parquet file', 'PAR1\u0015\u0004', /^log is a Parquet file, but damaged or cut off/],
    [
      'damaged compression',
      new Uint8Array([0x78, 0x9c, 1, 2, 3, 4, 5, 6]),
      /damaged; copy it again$/,
    ],
    [
      'another code page',
      Buffer.from(CSV.replace('12', 'Stra\xdfe'), 'latin1'),
      /^log: it is not saved as UTF-8, .* Save it as UTF-8$/,
    ],
  ])('%s', async (_, content, message) => {
    await expect(readWritten({ log: content })).rejects.toThrow(message);
    await expect(readWritten({ log: content })).rejects.toMatchObject({ name: 'LogError' });
  });
});
