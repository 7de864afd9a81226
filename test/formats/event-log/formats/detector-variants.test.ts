/** Tests detector tables as spreadsheets save them. */
import { expect, test } from 'vitest';
import {
  parseDetectors,
  readDetectorTable,
} from '../../../../formats/event-log/formats/detector-table.ts';
import { createMemorySource } from '../../../../formats/event-log/formats/log-source.ts';

const TABLE = 'DeviceId,Phase,Function,Parameter\n12,2,Presence,3\n';
const DETECTOR = { device: '12', phase: 2, purpose: 'Presence', channel: 3 };
const toSource = (text: string) => createMemorySource('d.csv', Buffer.from(text, 'latin1'));

test.each([
  `${TABLE}Total,2,,3\n`,
  `${TABLE}Total,,,`,
  `${TABLE}\n,,Grand Total:,1\n`,
  TABLE.replace('Presence', 'Présence').replace('Function', 'Functión'),
])('%j has one detector', async (text) => {
  expect(await parseDetectors(toSource(text))).toEqual([DETECTOR]);
});

test('a detector of a device that is called Total is kept', async () => {
  expect(await parseDetectors(toSource(TABLE.replace('12', 'Total')))).toEqual([
    { ...DETECTOR, device: 'Total' },
  ]);
});

test('a doubtful code page causes a warning', async () => {
  const notes: string[] = [];
  await readDetectorTable(toSource(TABLE.replace('12', 'Rivière')), {
    note: (text) => notes.push(text),
  });
  expect(notes).toEqual([expect.stringMatching(/^d.csv: .* if “Rivière” is misspelt/)]);
});
