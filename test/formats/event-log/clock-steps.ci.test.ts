/** Tests that no export of a cabinet's event log loses or moves an event when the time goes back. */
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cabinetFile } from '../../../formats/event-log/files/cabinet-files.ts';
import { readEventLogs } from '../../../formats/event-log/files/read-event-logs.ts';
import type { LogEvent } from '../../../formats/event-log/log-event.ts';
import { formatRecord } from '../../../formats/event-log/recording/records.ts';
import { CSV_HEADER, formatEventsCsv } from '../../../formats/event-log/writing/csv-text.ts';
import { writeEconolite } from '../../../gateways/event-recorder/econolite-files.ts';
import { openCabinetLog } from '../../../gateways/event-recorder/read-cabinet-log.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { removeFolder } from '../../remove-folder.ts';
import { ROOT } from '../../source-text.ts';

const district = {
  ...readDistrict(join(ROOT, 'districts/arterial.json')),
  timeZone: 'Europe/Berlin',
};
const STEP_MS = 20_000;

/** Each period is a start time in UTC, and a duration in minutes. */
type Period = readonly [start: string, minutes: number];

const createLog = (periods: readonly Period[]) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  onTestFinished(() => removeFolder(folder));
  const events = periods.flatMap(([start, minutes], parameter) =>
    Array.from({ length: (minutes * 60_000) / STEP_MS }, (_, k) => ({
      at: Date.parse(`${start}Z`) + k * STEP_MS,
      code: 82,
      parameter,
    })),
  );
  // With seven events each, some records span a step of the clock.
  const lines = Array.from({ length: Math.ceil(events.length / 7) }, (_, k) => {
    const sorted = events.slice(7 * k, 7 * k + 7).sort((a, b) => a.at - b.at);
    return `\n${formatRecord({ run: 'a', counter: k + 1, events: sorted })}\n`;
  });
  const [intersection] = district.intersections;
  if (!intersection) throw new Error('the district has no intersection');
  const file = cabinetFile(folder, intersection.id, 'lamps');
  mkdirSync(dirname(file), { recursive: true });
  const rotated = Math.floor(lines.length / 3);
  writeFileSync(`${file}.old`, lines.slice(0, rotated).join(''));
  writeFileSync(file, lines.slice(rotated).join(''));
  const log = openCabinetLog({ district, intersection, folder, note: expect.fail });
  const read = async (since = Number.NEGATIVE_INFINITY) => {
    const all: LogEvent[] = [];
    for await (const batch of log.read({ since })) all.push(...batch);
    return all;
  };
  return { folder, log, read, count: events.length };
};

const readFiles = async (files: readonly string[]) => {
  const events = [];
  for await (const event of readEventLogs(files)) events.push(event);
  return events;
};

const sortRows = (events: readonly LogEvent[]) => formatEventsCsv(events).split('\n').sort();

describe.each<[string, Period[]]>([
  [
    'a saved time',
    [
      ['2026-12-10T06:00', 130],
      ['2026-12-10T07:17', 3],
      ['2026-12-10T08:15', 60],
    ],
  ],
  [
    'a step back of 58 minutes',
    [
      ['2026-12-10T06:00', 59],
      ['2026-12-10T06:01', 70],
    ],
  ],
  ['the end of daylight saving time', [['2026-10-24T23:30', 180]]],
  [
    'a time in the future',
    [
      ['2026-12-10T06:00', 30],
      ['2036-01-01T00:00', 9],
      ['2026-12-10T06:40', 90],
    ],
  ],
  [
    'two starts in 1970',
    [
      ['2026-12-07T06:00', 20],
      ['2026-12-10T06:00', 240],
      ['1970-01-01T00:00', 900],
      ['2026-12-10T11:00', 10],
      ['1970-01-01T00:00', 5],
      ['2026-12-10T11:20', 60],
    ],
  ],
])('after %s', (_, periods) => {
  test('the export has every event, and a start time omits only earlier ones', async () => {
    const { read, count } = createLog(periods);
    const all = await read();
    expect(all).toHaveLength(count);
    for (const share of [0.1, 0.5, 0.9, 0.99, 0.8]) {
      const since = all.toSorted((a, b) => a.at - b.at)[Math.floor(share * count)]?.at ?? 0;
      expect(sortRows(await read(since))).toEqual(sortRows(all.filter(({ at }) => at >= since)));
    }
  });

  test('the Econolite files read like the CSV export', async () => {
    const { folder, log, read } = createLog(periods);
    const [csv, dat] = [join(folder, 'all.csv'), join(folder, 'dat')];
    writeFileSync(csv, CSV_HEADER + formatEventsCsv(await read()));
    await writeEconolite(log, { folder: dat, since: Number.NEGATIVE_INFINITY });
    const files = readdirSync(dat).map((name) => join(dat, name));
    expect(await readFiles(files)).toEqual(await readFiles([csv]));
  });
});

test('an Econolite file grows with the log, but loses no event without --force', async () => {
  const start = '2026-05-12T08:00';
  const { folder, log, read } = createLog([[start, 40]]);
  const options = { folder: join(folder, 'dat'), since: Number.NEGATIVE_INFINITY };
  await writeEconolite(createLog([[start, 20]]).log, options);
  await writeEconolite(log, options);
  const since = (await read()).at(-1)?.at ?? 0;
  await expect(writeEconolite(log, { ...options, since })).rejects.toThrow('add --force');
});

test('a poller misses no event at the end of daylight saving time', async () => {
  const start = '2026-10-24T23:30';
  const { log, count } = createLog([[start, 180]]);
  const received = new Set<string>();
  let since = Number.NEGATIVE_INFINITY;
  for (let minutes = 10; minutes <= 180; minutes += 10) {
    const untilMs = Date.parse(`${start}Z`) + minutes * 60_000;
    const events: LogEvent[] = [];
    for await (const batch of log.read({ since, untilMs, isPoll: true })) events.push(...batch);
    // A response ends with the latest event, so its place gives each event's true time.
    for (const [k, { at }] of events.toReversed().entries())
      received.add(`${untilMs - (k + 1) * STEP_MS} ${at}`);
    since = Math.max(since, ...events.map(({ at }) => at));
  }
  expect(received.size).toBe(count);
});
