/** The detector file can be CSV or JSON, and can use the common column names. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readDetectors } from '../../../../formats/event-log/files/detector-file.ts';
import { removeFolder } from '../../../remove-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'greenwave-detectors-'));
afterAll(() => removeFolder(folder));

const read = async (text: string) => {
  const file = join(folder, 'detectors');
  writeFileSync(file, text);
  return readDetectors(file);
};

const DETECTORS = [
  { device: '12', phase: 2, purpose: 'Advance', channel: 1 },
  { device: '12', phase: 4, purpose: 'Stopbar Count', channel: 7 },
];
const row = { DeviceId: 12, Phase: 2, Function: 'Advance', Parameter: 1 };
const other = { 'Signal ID': '12', phase: 4, type: 'Stopbar Count', channel: 7 };

test.each([
  [
    'CSV',
    'DeviceId,Phase,Function,Parameter\n12,2,Advance,1\n12,4,Stopbar Count,7\n12,2,Advance,1\n',
  ],
  [
    'CSV exported from a spreadsheet',
    'signal id;detector;phase;type\r\n12,0;1;2;advance\r\n12;7;4;Stopbar Count',
  ],
  [
    'CSV in the words of Utah’s ATSPM',
    'Location Identifier,Det. Channel,Phase,Detection Types\n' +
      '12,1,2,"Advanced Count, Advanced Speed"\n12,7,4,Stopbar Count\n',
  ],
  [
    'CSV with a detector id beside the channel, and a hardware type beside the function',
    'Signal,Detector,Channel,Phase,DetectorType,Type\n12,1201,1,2,Loop,Advance\n12,1207,7,4,Radar,Stopbar Count',
  ],
  ['a JSON array', JSON.stringify([row, other], null, 2)],
  ['JSON lines', `${JSON.stringify(row)}\n${JSON.stringify(other)}\n`],
])('%s', async (_, text) => {
  expect(await read(text)).toEqual(DETECTORS);
});

test.each([0, 1, 2, 3, 4])('a note in column %i may have line breaks and commas', async (at) => {
  const header = ['DeviceId', 'Phase', 'Function', 'Parameter'].toSpliced(at, 0, 'Note');
  const cells = ['12', '2', 'Advance', '1'].toSpliced(at, 0, '"Main Street\nroutes 1,2,7"');
  expect(await read(`${header}\n${cells}\n`)).toHaveLength(1);
});

test.each([
  ['DeviceId,Phase,Function,Parameter\n', /detectors lists no detectors$/],
  ['DeviceId,Phase,Function,Parameter\n12,two,Advance,1', /:2: Phase must be an integer, but/],
  ['DeviceId,Phase,Parameter\n12,2,1', /:1 has no column Function \(found “DeviceId,Phase,Param/],
  ['[{"DeviceId": 12}]', /has no field Phase, Function, Parameter \(found “DeviceId”\)/],
  [JSON.stringify([{ ...row, Phase: null }]), /, entry 1: Phase must be an integer, but is “”; /],
  ['DeviceId,Phase,Function,Parameter\n,2,Advance,1', /:2: DeviceId is empty; /],
  [
    'DeviceId,Phase,Function,Parameter,Note\n12,2,Advance,1,"\n12,2,Advance,2,"\n',
    /:2 has a quote that joins the rows up to the quote in line 3; /,
  ],
  [
    'DeviceId,Phase,Function,Parameter\n12,2,Advance,1\n12,2,",2\n12,6,",3\n',
    /:3 has a quote that joins the rows up to the quote in line 4; /,
  ],
  [
    'DeviceId,Phase,Function,Parameter,"\n12,2,Advance,1,"\n12,2,Advance,2\n',
    /:1 has a quote that joins the rows up to the quote in line 2; /,
  ],
  ['D\0\0\0e\0\0\0', /detectors: unsupported encoding \(UTF-32\); save the file as UTF-8/],
  ['PK\x03\x04', /detectors is a workbook or a zip archive; save the sheet as CSV/],
  ['{"DeviceId": 12\n', /detectors is not valid JSON: /],
  ['[null]', /has no field Phase, Function, Parameter/],
])('%j is rejected with the location and the cause', async (text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});
