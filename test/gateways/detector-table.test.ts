/** The detector table lists the channels that the event log of an intersection uses. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { cabinetFile, cabinetFolder } from '../../formats/event-log/files/cabinet-files.ts';
import { formatDetectorTable } from '../../gateways/event-recorder/detector-table.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';

const listDetectors = (channels: object, writer: string | undefined): string[] => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-detectors-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(cabinetFolder(folder, 'x'));
  if (writer) writeFileSync(cabinetFile(folder, 'x', writer), '');
  const times = { minGreenS: 5, maxGreenS: 30, amberS: 3, redClearanceS: 1 };
  const movements = [{ link: 0, from: 'north_0', to: 'south_0' }];
  const result = checkDistrict({
    name: 'town',
    intersections: [
      {
        id: 'x',
        node: 'n',
        position: [0, 0],
        groups: [{ id: 'north', kind: 'vehicle', ...times, movements }],
        conflicts: [],
        yields: [],
        lanes: [{ id: 'north_0', speedMps: 14, ...channels }],
        stages: [{ id: 'all', green: ['north'] }],
      },
    ],
  });
  if ('problems' in result) throw new Error(JSON.stringify(result.problems));
  const { district } = result;
  return district.intersections.flatMap((one) =>
    formatDetectorTable(district, one, folder).trim().split('\n').slice(1),
  );
};

test.each<[string, object, string | undefined, string[]]>([
  ['an NTCIP controller', { number: 5 }, 'ntcip', ['1,1,Presence,5']],
  [
    'an NTCIP controller with an advance loop',
    { number: 5, advanceNumber: 9 },
    'ntcip',
    ['1,1,Advance,9', '1,1,Presence,5'],
  ],
  ['a node', { number: 5 }, 'node-n', ['1,1,Advance,2', '1,1,Presence,5']],
  ['a file with channels and no log', { number: 5 }, undefined, ['1,1,Presence,5']],
  ['a file without channels and no log', {}, undefined, ['1,1,Advance,2', '1,1,Presence,1']],
])('the table of %s', (_, channels, writer, expected) => {
  expect(listDetectors(channels, writer)).toEqual(expected);
});

test('no channel is invented for an NTCIP controller whose file states none', () => {
  expect(() => listDetectors({}, 'ntcip')).toThrow('give its lanes a number');
});
