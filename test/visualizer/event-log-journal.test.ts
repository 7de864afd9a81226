/**
 * Tests controller event logs in the web UI. The sample log from the manual must produce the same
 * measures as `greenwave measures`.
 */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { buildShownStrip, findGreenPeriods } from '../../simulation/traffic/lamp-strip.ts';
import { History } from '../../visualizer/model/history.ts';
import {
  computeApproachMeasures,
  findGaps,
} from '../../visualizer/model/measures/approach-measures.ts';
import type { JournalSnapshot } from '../../visualizer/model/snapshot.ts';
import { openEventLogs } from '../../visualizer/sources/event-log-source.ts';
import type { FileSource } from '../../visualizer/sources/file-source.ts';
import { importFiles } from '../../visualizer/sources/import/import-files.ts';
import { LampRecording } from '../../visualizer/views/time-space/lamp-recording.ts';

const file = async (path: string) => new File([await readFile(path)], basename(path));
const log = () => file('examples/event-log/main-street.csv');
const detectors = () => file('examples/event-log/detectors.csv');

const openingOf = (source: FileSource): JournalSnapshot => {
  const found: JournalSnapshot[] = [];
  source.open({
    onLines: () => {},
    onTimeAdvanced: () => {},
    onConnectionState: () => {},
    onSnapshot: (opening) => found.push(opening),
  });
  return found[0] as JournalSnapshot;
};

test('the web UI computes the same arrivals on green as greenwave measures', async () => {
  const source = await openEventLogs([await log(), await detectors()]);
  const history = new History(openingOf(source));
  const fromMs = new Date('2026-05-12T08:15:00').getTime();
  const span = { fromMs: fromMs - 15 * 60_000, toMs: fromMs + 15 * 60_000 - 1 };
  const changes = new LampRecording().read(history, span).get('12') ?? [];
  const arrivals = source.logged?.get('12')?.phases.get('2')?.arrivals ?? [];
  const passages = arrivals.map((arrivalMs) => ({ arrivalMs, leftMs: undefined }));
  const measures = computeApproachMeasures(
    findGreenPeriods(buildShownStrip(changes, ['2'], span)),
    passages,
    span,
  );
  const inQuarter = measures.arrivals.filter(({ atMs }) => atMs >= fromMs && atMs <= span.toMs);
  expect(inQuarter).toHaveLength(81);
  expect(inQuarter.filter(({ isOnGreen }) => isOnGreen).length / 81).toBeCloseTo(0.877, 3);
});

test.each([
  ['red', '20,200,255', 20],
  ['green', '20,1,2 25,200,255', 25],
])(
  'no cycle, green or arrival is measured across a gap that starts in %s',
  async (_, gap, endS) => {
    const rows = `00,1,2 10,8,2 13,10,2 ${gap} 35,201,255 40,1,2 45,8,2 50,1,2 55,8,2`.split(' ');
    const csv = [
      'DeviceId,TimeStamp,EventId,Parameter',
      ...rows.map((row) => `12,2026-05-12 08:00:${row}`),
    ];
    const history = new History(
      openingOf(await openEventLogs([new File([csv.join('\n')], 'x.csv')])),
    );
    const fromMs = new Date('2026-05-12T08:00:00').getTime();
    const span = { fromMs, toMs: fromMs + 55_000 };
    const strip = buildShownStrip(
      new LampRecording().read(history, span).get('12') ?? [],
      ['2'],
      span,
    );
    const passages = [15, 37, 52].map((s) => ({ arrivalMs: fromMs + s * 1000, leftMs: undefined }));
    const { cycles, greens, onGreen } = computeApproachMeasures(
      findGreenPeriods(strip),
      passages,
      span,
      findGaps(strip, span),
    );
    const format = (one: typeof span) =>
      `${(one.fromMs - fromMs) / 1000}-${(one.toMs - fromMs) / 1000}`;
    expect(cycles.map(format)).toEqual([`10-${endS}`, '45-55']);
    expect(greens.map(format)).toEqual(['0-10', '40-45', '50-55']);
    expect(onGreen).toBe(0.5);
  },
);

test('an event log without a detector table still lists each cabinet and phase', async () => {
  const source = await openEventLogs([await log()]);
  const [cabinet] = openingOf(source).streets.intersections;
  expect(cabinet).toMatchObject({ id: '12' });
  expect(cabinet?.groups.map(({ id }) => id)).toEqual(expect.arrayContaining(['2', '4']));
  expect(source.logged?.get('12')?.phases.get('2')).toMatchObject({ arrivals: [] });
});

test('a log that is opened with its district file has the file’s signal groups', async () => {
  const csv =
    'DeviceId,TimeStamp,EventId,Parameter\n3,2026-05-12 08:00:01,1,4\n3,2026-05-12 08:00:09,8,4';
  const files = [await file('districts/arterial.json'), new File([csv], 'log.csv')];
  const outcome = await importFiles(files);
  expect(outcome).toMatchObject({ kind: 'districtLogs', logs: ['log.csv'] });
  const content = 'content' in outcome ? outcome.content : undefined;
  const { streets, lines } = openingOf(await openEventLogs(files.slice(1), content));
  expect(streets.intersections.map(({ id }) => id)).toEqual(['a3']);
  expect(lines?.[0]).toMatchObject({ lamps: { 'E-l': 'green', 'W-sr': 'red' } });
  const other = new File([csv.replaceAll('\n3,', '\n99,')], 'log.csv');
  await expect(openEventLogs([other], content)).rejects.toThrow(
    'no intersection with the number 99',
  );
});

test.each([
  ['UTC offsets', '-04:00', '-05:00'],
  ['a clock that steps back', '', ''],
])(
  'the two occurrences of a repeated hour are not interleaved, given %s',
  async (_, summer, winter) => {
    const rows = [
      `01:10:00.0${summer},12,1,2`,
      `01:20:00.0${summer},12,82,1`,
      `01:50:00.0${summer},12,82,1`,
      `01:30:00.0${winter},12,82,1`,
    ];
    const csv = `TimeStamp,DeviceId,EventId,Parameter\n${rows.map((row) => `2025-11-02T${row}\n`).join('')}`;
    const table = 'DeviceId,Phase,Function,Parameter\n12,2,Advance,1\n';
    const source = await openEventLogs([new File([csv], 'x.csv'), new File([table], 'd.csv')]);
    const arrivals = source.logged?.get('12')?.phases.get('2')?.arrivals ?? [];
    expect(arrivals.map((atMs) => new Date(atMs).getMinutes())).toEqual([20, 50]);
  },
);

test.each([
  ['is not an event log', 'hello', /TimeStamp/],
  ['has no events', 'TimeStamp,DeviceId,EventId,Parameter\n', /no events found/],
])('a file that %s is rejected with a reason', async (_, text, reason) => {
  await expect(openEventLogs([new File([text], 'x.csv')])).rejects.toThrow(reason);
});
