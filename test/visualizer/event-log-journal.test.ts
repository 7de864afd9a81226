/**
 * Tests controller event logs in the web UI. The sample log from the manual must produce the same
 * measures as `greenwave measures`.
 */
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { buildShownStrip, findGreenPeriods } from '../../simulation/traffic/lamp-strip.ts';
import { History } from '../../visualizer/model/history.ts';
import { computeApproachMeasures } from '../../visualizer/model/measures/approach-measures.ts';
import type { JournalSnapshot } from '../../visualizer/model/snapshot.ts';
import { openEventLogs } from '../../visualizer/sources/event-log-source.ts';
import type { FileSource } from '../../visualizer/sources/file-source.ts';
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
  const arrivals = source.logged?.get('12')?.get('2')?.arrivals ?? [];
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

test('an event log without a detector table still lists each cabinet and phase', async () => {
  const source = await openEventLogs([await log()]);
  const [cabinet] = openingOf(source).streets.intersections;
  expect(cabinet).toMatchObject({ id: '12' });
  expect(cabinet?.groups.map(({ id }) => id)).toEqual(expect.arrayContaining(['2', '4']));
  expect(source.logged?.get('12')?.get('2')).toMatchObject({ arrivals: [] });
});

test.each([
  ['is not an event log', 'hello', /TimeStamp/],
  ['has no events', 'TimeStamp,DeviceId,EventId,Parameter\n', /no events found/],
])('a file that %s is rejected with a reason', async (_, text, reason) => {
  await expect(openEventLogs([new File([text], 'x.csv')])).rejects.toThrow(reason);
});
