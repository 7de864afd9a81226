/** `computeMeasures` reports how it read each file, and which detectors yield no results. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { computeMeasures } from '../../../../library/event-log.ts';
import { removeFolder } from '../../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-report-'));
afterAll(() => removeFolder(folder));

const LOG = `DeviceId,SignalId,Timestamp,EventCode,Parameter
900,12,2026-05-12 08:00:00.5,1,2
900,12,2026-05-12 08:00:01.5,82,5
900,12,2026-05-12 08:00:01.5,82,5
900,12,2026-05-12 08:00:02.5,82,6
`;

const report = async (table: string) => {
  const [log, detectorFile] = [join(folder, 'log'), join(folder, 'table')];
  writeFileSync(log, LOG);
  writeFileSync(detectorFile, table);
  const lines: string[] = [];
  const add = (line: string) => lines.push(line.replaceAll(folder + sep, ''));
  const options = { detectorFile, onInfo: add, onWarning: add };
  const { rows } = await computeMeasures([log], { ...options, measures: ['arrival_on_green'] });
  for await (const _ of rows);
  return lines.filter((line) => !line.includes('gaps'));
};

test('the log and the detector table decide each other’s ambiguous columns', async () => {
  const table = 'Signal,Channel,Detector,Phase,Function\n12,1,5,2,Advance\n12,2,6,2,Presence\n';
  expect(await report(table)).toEqual([
    'log: read as CSV; “SignalId” as DeviceId, “EventCode” as EventId; ignored “DeviceId”; ' +
      '4 events of device 12 from 2026-05-12 08:00:00 to 2026-05-12 08:00:02',
    'table: read as CSV; “Signal” as DeviceId, “Detector” as Parameter; ignored “Channel”; ' +
      '1 Advance, 1 Presence, 0 Yellow_Red detectors',
    'skipped 1 duplicate event',
  ]);
});

test('detectors that yield no results are named', async () => {
  const table = 'Signal,Channel,Phase,Function\n12,5,4,Advance\n12,6,2,Queue\n12,9,2,Advance\n';
  expect((await report(table)).slice(2, 5)).toEqual([
    'table lists 1 detector with a function that no measure uses (“Queue”): ' +
      'channel 6 of 12 (phase 2); the measures use Advance, Presence, Yellow_Red',
    'table lists detectors that never occur in the logs: channel 9 of 12 (phase 2)',
    'table lists detectors whose phase is never green in the logs: channel 5 of 12 (phase 4)',
  ]);
});

test('a table without device ids applies to the only controller in the logs', async () => {
  expect(await report('Det. Channel,Phase,Detection Types\n5,2,Advanced Count\n')).toContainEqual(
    expect.stringContaining('1 Advance, 0 Presence'),
  );
});
