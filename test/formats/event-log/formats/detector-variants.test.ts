/** Tests detector tables as spreadsheets save them, and large tables and logs in a pipe. */
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readPipe } from '../../../../formats/event-log/files/pipe-source.ts';
import {
  parseDetectors,
  readDetectorTable,
} from '../../../../formats/event-log/formats/detector-table.ts';
import { createMemorySource } from '../../../../formats/event-log/formats/log-source.ts';
import { temporaryFolder } from '../../../cabinet/quick-district.ts';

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

test('a pipe that is copied to disk can be sliced, and streamed repeatedly', {
  tags: 'posix',
}, async () => {
  const pipe = join(temporaryFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const content = Buffer.alloc(34_000_001, 'abcdefg');
  const [source] = await Promise.all([readPipe(pipe, 40), writeFile(pipe, content)]);
  expect(Buffer.from(await source.slice(content.length - 9))).toEqual(content.subarray(-9));
  for (let pass = 0; pass < 2; pass += 1) {
    const chunks: Uint8Array[] = [];
    for await (const bytes of source.stream()) chunks.push(bytes);
    expect(Buffer.concat(chunks).equals(content)).toBe(true);
  }
});
