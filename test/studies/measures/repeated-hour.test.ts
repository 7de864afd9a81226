/** The measures cover both occurrences of the hour that repeats at the end of daylight saving time. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { computeMeasures } from '../../../studies/measures/compute-measures.ts';
import type { MeasureName, Row } from '../../../studies/measures/measure.ts';

const START_MS = Date.UTC(2025, 10, 2, 4);
const CHANGE_MS = Date.UTC(2025, 10, 2, 6);
const HOUR_MS = 3_600_000;

/** Four hours in New York. Every minute has six actuations and a green of 30 s that begins at :45. */
const formatLog = (hasOffsets: boolean): string => {
  const events = Array.from({ length: 4 * 3_600 }, (_, s) => {
    const code = s % 10 === 2 ? 82 : { 45: 1, 15: 7 }[s % 60];
    const utcMs = START_MS + s * 1000;
    const hours = utcMs < CHANGE_MS ? 4 : 5;
    const local = new Date(utcMs - hours * HOUR_MS).toISOString().slice(0, 21);
    return code ? `${local}${hasOffsets ? `-0${hours}:00` : ''},7,${code},2\n` : '';
  });
  return `TimeStamp,DeviceId,EventId,Parameter\n${events.join('')}`;
};

const measure = async (name: MeasureName, hasOffsets: boolean): Promise<Row[]> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-measures-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'log.csv');
  writeFileSync(file, formatLog(hasOffsets));
  const { rows } = await computeMeasures([file], { measures: [name], binMinutes: 60 });
  const found: Row[] = [];
  for await (const { values } of rows) found.push(values);
  return found;
};

test.each([true, false])('every actuation is counted (UTC offsets: %s)', async (hasOffsets) => {
  expect(await measure('actuations', hasOffsets)).toMatchObject(
    [0, 1, 1, 2].map((hour) => ({ TimeStamp: new Date(Date.UTC(2025, 10, 2, hour)), Total: 360 })),
  );
});

test('a green across the change of the clock keeps its duration', async () => {
  const greens = await measure('timeline', true);
  expect(greens.map(({ Duration }) => Duration)).toEqual(Array(239).fill(30));
  expect(greens[119]).toMatchObject({
    StartTime: new Date('2025-11-02T01:59:45Z'),
    EndTime: new Date('2025-11-02T01:00:15Z'),
  });
});
