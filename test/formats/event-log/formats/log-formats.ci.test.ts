/** Every log format yields the same events, even if the file is truncated or badly exported. */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import iconv from 'iconv-lite';
import { describe, expect, test } from 'vitest';
import type { LogEvent } from '../../../../formats/event-log/log-event.ts';
import { asCsv, asEconolite, asEconoliteZ, asMaxtimeXml } from '../log-writers.ts';
import { writeAndReadLogs } from '../written-log.ts';

const BEGIN = Date.UTC(2026, 4, 12, 8);
const event = (s: number, code: number, parameter: number): LogEvent => {
  return { at: BEGIN + s * 1000, device: '12', code, parameter };
};
const EVENTS = [event(0, 1, 2), event(0.1, 82, 5), event(61.5, 81, 5), event(900, 8, 2)];
const CSV = asCsv(EVENTS);
const RECORDS = EVENTS.map(({ at, code, parameter }) => {
  const timestamp = new Date(at).toISOString().slice(0, -1);
  return { timestamp, eventCode: code, eventParam: parameter };
});

/**
 * Reads a Parquet fixture written by `pyarrow`: `events` contains `EVENTS`, and `missing-code`
 * lacks one event code.
 */
const parquet = (name: string) => readFileSync(new URL(`${name}.parquet`, import.meta.url));

test.each<[string, string | Uint8Array]>([
  ['CSV', CSV],
  ['CSV with the title <Main St> log', `<Main St> log\n${CSV}`],
  ['CSV with the title <Main>', `<Main>\n${CSV}`],
  ['Econolite .dat', asEconolite(BEGIN, EVENTS)],
  ['Econolite .datZ', asEconoliteZ(BEGIN, EVENTS)],
  ['MAXTIME XML', asMaxtimeXml(EVENTS)],
  ['compressed CSV', gzipSync(CSV)],
  ['Parquet', parquet('events')],
  ['a JSON array', JSON.stringify(RECORDS, null, 2)],
  ['JSON Lines', RECORDS.map((record) => JSON.stringify(record)).join('\n')],
])('%s is recognised by its content', async (_, content) => {
  expect(await writeAndReadLogs({ 'log.bin': content }, '12')).toEqual({
    events: EVENTS,
    notes: [],
  });
});

test('events in the JSON export of Utah’s ATSPM inherit the location of their group', async () => {
  const withIds = [
    { deviceId: 900, data: RECORDS.map((one) => ({ ...one, locationIdentifier: 12 })) },
  ];
  const withoutIds = [{ data: RECORDS, locationIdentifier: '12' }];
  for (const content of [withIds, withoutIds]) {
    const read = await writeAndReadLogs({ 'export.json': JSON.stringify(content) });
    expect(read).toEqual({ events: EVENTS, notes: [] });
  }
});

test('an Econolite log that a decoder converted to text is read as text', async () => {
  const header = ['Version #:,3', 'ECON_12.dat', 'Intersection #:,12', 'Phases in use:,2,4']
    .map((line) => `2026-05-12 08:00:00.0,${line}\n`)
    .join('');
  const text = header + CSV.replace(/^.*\n/, '').replaceAll(',12,', ',');
  for (const log of [text + text, text.replace(/[^,\n]+/g, '"$&"'), text.replaceAll(',', ', ')]) {
    expect((await writeAndReadLogs({ log }, '12')).events).toEqual(EVENTS);
  }
});

describe('a CSV log is parsed', () => {
  const rows = CSV.split('\n');
  const mapLines = (change: (line: string) => string) => rows.map(change).join('\n');

  test.each<[string, string | Uint8Array]>([
    ['with semicolons', CSV.replaceAll(',', ';')],
    ['with tabs', CSV.replaceAll(',', '\t')],
    ['with all fields quoted', CSV.replace(/[^,\n]+/g, '"$&"')],
    ['with a byte order mark and CRLF line endings', `\ufeff${CSV.replaceAll('\n', '\r\n')}`],
    ['in UTF-16', Buffer.from(`\ufeff${CSV}`, 'utf16le')],
    ['without a trailing newline', CSV.trimEnd()],
    ['with blank lines and empty rows', `\n${CSV.replaceAll('\n', '\n,,,\n\n')}`],
    ['with a title above the header', `sep=,\nEvents of Main Street\n\n${CSV}`],
    [
      'in the output format of SQL Server',
      `${rows[0]}\n---,---,---,---\n${rows.slice(1).join('\n')}\n(4 rows affected)\n`,
    ],
    [
      'with decimal commas',
      CSV.replaceAll(',', ';')
        .replace(/\.(\d)/g, ',$1')
        .replaceAll(';82;', ';82,0;'),
    ],
    ['with reordered columns', mapLines((line) => line.split(',').reverse().join(','))],
    ['with UDOT column names', CSV.replace(/^.*/, 'Timestamp,SignalID,EventCode,EventParam')],
    [
      'with mixed case and spaces in column names',
      CSV.replace(/^.*/, 'TIME STAMP,device_id, Event ID ,PARAMETER'),
    ],
    ['with numbers in scientific notation', CSV.replaceAll(',12,82,', ',1.2E+01,8.2E+01,')],
    ['with a repeated header', `${rows.slice(0, 3).join('\n')}\n${CSV}`],
    [
      'with a second header in another order',
      `${rows.slice(0, 3).join('\n')}\n${mapLines((line) => line.split(',').reverse().join(';'))}`,
    ],
    [
      'with the date and the time in two columns',
      CSV.replace('TimeStamp', 'Date,Time').replaceAll(' ', ','),
    ],
    ['with a line break in a quoted value', mapLines((line) => line && `${line},"a\n\nb"`)],
    ['with the words of an Econolite header in a title', `Phases in use: 2, 4\n${CSV}`],
    ['with extra columns', mapLines((line) => (line === '' ? line : `x,${line},y`))],
  ])('%s', async (_, content) => {
    expect(await writeAndReadLogs({ 'log.csv': content })).toEqual({ events: EVENTS, notes: [] });
  });

  test('with ambiguous dates, which cause a warning', async () => {
    const { events, notes } = await writeAndReadLogs({
      'log.csv': CSV.replaceAll('2026-05-12', '5/12/2026'),
    });
    expect(events).toEqual(EVENTS);
    expect(notes).toEqual([
      'log.csv: “5/12/2026” was parsed as 2026-05-12 (month first); ' +
        'if that is wrong, write dates in the format 2026-05-12',
    ]);
  });

  test('with non-ASCII device ids', async () => {
    const { events } = await writeAndReadLogs({
      'log.csv': CSV.replaceAll(',12,', ',Große Str. À,'),
    });
    expect(new Set(events.map(({ device }) => device))).toEqual(new Set(['Große Str. À']));
  });

  test('without the rows in which a database marks a gap with -1', async () => {
    const { events, notes } = await writeAndReadLogs({
      'log.csv': `${CSV}2026-05-12 08:20:00,12,-1,-1\n`,
    });
    expect(events).toEqual(EVENTS);
    expect(notes).toEqual(['log.csv: skipped 1 row with a code or parameter outside 0 to 32767']);
  });
});

describe('a log that is truncated inside an event is read up to that event, with a warning:', () => {
  const dat = asEconolite(BEGIN, EVENTS);
  const three = EVENTS.slice(0, 3);

  test.each<[string, string | Uint8Array, string]>([
    ['CSV', CSV.slice(0, -4), 'log is truncated at line 5; using the readable part'],
    [
      '.dat',
      dat.subarray(0, -2),
      'log is truncated in the middle of an event; using the readable part',
    ],
    [
      'XML',
      asMaxtimeXml(EVENTS).replace(/ Parameter="2"\/>\n<\/Event[\s\S]*/, ' Par'),
      'log is truncated in the middle of an event; using the readable part',
    ],
  ])('%s', async (_, content, note) => {
    expect(await writeAndReadLogs({ log: content }, '12')).toEqual({
      events: three,
      notes: [note],
    });
  });

  test('.datZ', async () => {
    const many = Array.from({ length: 5_000 }, (_, k) => event(k / 10, 82, (k * 7919) % 61));
    const whole = asEconoliteZ(BEGIN, many);
    const { events, notes } = await writeAndReadLogs(
      { log: whole.subarray(0, whole.length / 2) },
      '12',
    );
    expect(notes[0]).toBe('log is truncated; using the readable part');
    expect(events.length).toBeGreaterThan(1_000);
    expect(events).toEqual(many.slice(0, events.length));
  });
});

test('an Econolite log is read correctly after its 16-bit time offset wraps around', async () => {
  const long = Array.from({ length: 180 }, (_, k) => event(60 * k, 82, 1));
  const { events } = await writeAndReadLogs({ 'log.dat': asEconolite(BEGIN, long) }, '12');
  expect(events).toEqual(long);
});

describe('an unreadable file is rejected with the location, the cause and a remedy:', () => {
  test.each<[string, string | Uint8Array, RegExp]>([
    ['only blank lines', '\n\n', /^log is empty$/],
    [
      'no header, and more columns than an event has',
      CSV.split('\n').slice(1).join(',7\n'),
      /^log:1 has no column TimeStamp, EventId, Parameter \(found “2026-.*”\); start the file with a header that names its columns in their order/,
    ],
    [
      'a header that lacks a column',
      CSV.replace(/,[^,\n]+$/gm, ''),
      /^log:1 has no column Parameter /,
    ],
    [
      'a header in the wrong order',
      CSV.replace(/^(2026.*?),12/gm, '12,$1'),
      /^log:2: cannot parse the TimeStamp “12”; check the order of the columns/,
    ],
    [
      'times without seconds',
      CSV.replace(/:\d\d\.\d/g, ''),
      /^log: times such as “2026-05-12 08:00” have no seconds, so events cannot be told apart; /,
    ],
    ['a quote that is not closed', CSV.replace(',12,', ',"12,'), /^log:2 has a quote that is not/],
    ['JSON of another kind', '[{"speed":5}]', /^log has no field TimeStamp, EventId, Parameter /],
    ['a long line', 'a,b '.repeat(50_000), /^log:1 exceeds the limit of 65,536 characters for a/],
    ['a long compressed line', gzipSync('a'.repeat(1e6)), /^log:1 exceeds the limit of 65,536 /],
    [
      'a long device id',
      CSV.replace(',12,', `,${'x'.repeat(1_000)},`),
      /^log:2: the DeviceId “x{80}…” exceeds the limit of 200 characters/,
    ],
    ['long XML without events', `<a>${'x'.repeat(6e5)}`, /^log:1 exceeds the limit of 500,000 /],
    ['deeply nested JSON', '['.repeat(20) + ']'.repeat(20), /^log exceeds the limit of 16 levels/],
    ['an old workbook', Buffer.from('d0cf11e0a1b11ae1', 'hex'), /^log is a workbook; save the/],
    [
      'a missing column',
      'time;event\n1;2\n',
      /^log:1 has no column Parameter \(found “time;event”\); start/,
    ],
    [
      'a non-numeric event code',
      CSV.replace(',82,', ',on,'),
      /^log:3: EventId must be an integer, but is “on”; correct or delete the row$/,
    ],
    [
      'an invalid timestamp',
      CSV.replace('2026-05-12 08:00:00.1', 'noon'),
      /^log:3: cannot parse the TimeStamp “noon”; check the order of the columns, or use the format 2024-05-13 15:00:00.1$/,
    ],
    [
      'timestamps without a date',
      CSV.replaceAll('2026-05-12 08:', ''),
      /^log:2: cannot parse the TimeStamp “00:00.0”; it has no date; export the log again/,
    ],
    [
      'decimal commas in a comma-separated file',
      CSV.replaceAll('.', ','),
      /^log:2 has 5 values for 4 columns; put values that contain “,” in quotes$/,
    ],
    ['a workbook', 'PK\u0003\u0004', /^log is a workbook or a zip archive; save the sheet as CSV/],
    ['XML without events', '<html></html>', /^log is XML but has no “Event” element; download /],
    [
      'two stray quotes',
      CSV.replace('\n', ',Note\n').replace(/,5$/gm, ',5,"'),
      /^log:3 has a quote that joins the rows up to the quote in line 4; /,
    ],
    [
      'UTF-32LE',
      iconv.encode(CSV, 'utf-32le', { addBOM: true }),
      /^log: unsupported encoding \(UTF-32\); /,
    ],
    ['UTF-32BE', iconv.encode(CSV, 'utf-32be'), /^log: unsupported encoding \(UTF-32\); /],
    [
      'malformed XML',
      '<a><Event</a>',
      /^log:1 is not valid XML: .*; download it from the controller/,
    ],
    [
      'an unknown binary format',
      new Uint8Array([1, 2, 3, 4]),
      /^log has an unknown format; export it as CSV, /,
    ],
    [
      'a Parquet row without an event code',
      parquet('missing-code'),
      /^log, row 2: EventId must be an integer, but is “”; correct or delete the row$/,
    ],
    ['a truncated Parquet file', 'PAR1\u0015\u0004', /^log is a corrupt or truncated Parquet file/],
    [
      'corrupt compressed data',
      new Uint8Array([0x78, 0x9c, 1, 2, 3, 4, 5, 6]),
      /corrupt compressed data; copy the file again$/,
    ],
    [
      'UTF-8 that continues in Latin-1',
      Buffer.concat([Buffer.from(`Süd\n${CSV}${'\n'.repeat(70_000)}`), Buffer.of(0xdf, 0x65)]),
      /^log: the file is not encoded in UTF-8: .* Save it as UTF-8$/,
    ],
  ])('%s', async (_, content, message) => {
    await expect(writeAndReadLogs({ log: content })).rejects.toThrow(message);
    await expect(writeAndReadLogs({ log: content })).rejects.toMatchObject({ name: 'LogError' });
  });
});
