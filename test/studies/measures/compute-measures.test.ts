/** `computeMeasures` validates its options, and reports skipped measures through its callback. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { computeMeasures, type MeasureOptions, OperatorError } from '../../../library/event-log.ts';
import { computeMeasureBatches } from '../../../studies/measures/compute-measures.ts';
import { ROOT } from '../../source-text.ts';

const log = join(ROOT, 'examples/event-log/main-street.csv');

test.each<[MeasureOptions, string]>([
  [{ binMinutes: 7 }, 'binMinutes must be one of 5, 10, 15, 20, 30, 60, but is 7'],
  [JSON.parse('{"measures":["speed"]}'), 'each measure must be one of has_data, actuations,'],
  [{ detectorFile: 'missing.csv' }, 'missing.csv does not exist'],
])('the options %o are rejected: %s', async (options, message) => {
  const result = computeMeasures([log], options);
  await expect(result).rejects.toThrow(OperatorError);
  await expect(result).rejects.toThrow(message);
});

test('a measure that needs a detector file is skipped with a warning if there is none', async () => {
  const warnings: string[] = [];
  const { measures } = await computeMeasures([log], {
    measures: ['terminations', 'arrival_on_green', 'terminations'],
    onWarning: (message) => warnings.push(message),
  });
  expect(measures.map(({ name }) => name)).toEqual(['terminations']);
  expect(warnings).toEqual([expect.stringContaining('arrival_on_green')]);
});

test('reading a detector table reports its progress', async () => {
  const detectorFile = join(ROOT, 'examples/event-log/detectors.csv');
  const activities: string[] = [];
  await computeMeasureBatches([log], { detectorFile }, (one) => activities.push(one));
  expect(activities).toEqual([
    expect.stringMatching(/^reading .*detectors.csv, row \d+$/),
    'reading the logs',
    expect.stringMatching(/^checking .*detectors.csv:2$/),
  ]);
});

test('listing the detectors of a warning reports its progress', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-measures-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const detectorFile = join(folder, 'detectors.csv');
  writeFileSync(detectorFile, 'DeviceId,Phase,Function,Parameter\n12,2,Advance,200\n');
  const activities: string[] = [];
  await computeMeasureBatches([log], { detectorFile }, (one) => activities.push(one));
  expect(activities.at(-1)).toBe('comparing the detectors with the logs');
});
