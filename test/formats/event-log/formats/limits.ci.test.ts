/**
 * Tests that readers refuse a file soon after it exceeds a limit. The files are endless, and the
 * bytes that a reader takes are counted, so the tests do not depend on the speed of the machine.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readDetectors } from '../../../../formats/event-log/files/detector-file.ts';
import { readDetectorTable } from '../../../../formats/event-log/formats/detector-table.ts';
import { detectLogFormat } from '../../../../formats/event-log/formats/log-format.ts';
import {
  createMemorySource,
  type LogSource,
} from '../../../../formats/event-log/formats/log-source.ts';
import { temporaryFolder } from '../../../cabinet/quick-district.ts';

const MB = 1024 ** 2;
const HEADER = 'TimeStamp,DeviceId,EventId,Parameter\n';
const ROW = '2026-05-12 08:00:00.1,12,82,5\n';
const DETECTORS = 'DeviceId,Phase,Function,Parameter\n';
const JOURNAL = '{"t":1,"kind":"error","node":"n","message":"x"}\n';
const toObject = (more = '"deviceId":12') =>
  `{"timestamp":"2026-05-12T08:00:00.1","eventCode":82,"eventParam":5,${more}}`;

type Item = string | ((index: number) => string);

/** Returns `head` followed by items without end. Reading more than `megabytes` fails the test. */
const createEndless = (head: string, item: Item, megabytes: number): LogSource => {
  async function* stream() {
    let [text, index] = [head, 0];
    for (let length = 0; length < megabytes * MB; length += text.length, text = '') {
      if (typeof item === 'string') text += item.repeat(65_536 / item.length);
      else for (; text.length < 65_536; index += 1) text += item(index);
      yield Buffer.from(text);
    }
    throw new Error(`still reading after ${megabytes} MB`);
  }
  const slice = async (start: number, end?: number) =>
    new Uint8Array((await stream().next()).value?.subarray(start, end) ?? []).buffer;
  return { name: 'log', byteLength: 30 * MB, slice, stream };
};

const readLog = async (source: LogSource) => {
  const { read } = await detectLogFormat(source);
  const events = [];
  for await (const batch of read(source, { device: '1', note: () => {} })) events.push(...batch);
  return events;
};

const toLetters = (index: number) =>
  `${index}`.replace(/\d/g, (digit) => 'abcdefghij'.charAt(+digit));

test.each<[string, string, Item, number, string]>([
  ['a CSV line', '', 'a,b ', 1, '65,536 characters for a line'],
  ['empty CSV lines', HEADER + ROW, '\n', 2, '1,100,000 lines without a row'],
  ['empty CSV rows', HEADER + ROW, ',\n', 3, '1,100,000 lines without a row'],
  [
    'different CSV headers',
    '',
    (k) => `${HEADER.trim()},${toLetters(k)}\n${ROW}`,
    1,
    '1,000 different lines',
  ],
  ['devices in CSV', HEADER, (k) => ROW.replace(',12,', `,d${k},`), 1, '20,000 devices'],
  ['bare numbers in JSON', '[null,', '1,', 2, '1,000,000 characters without the fields'],
  ['numbers after a JSON row', `[${toObject()},`, '1,', 2, '1,000,000 characters without'],
  ['other JSON objects', '{"a":[', '{"timestamp":5},', 2, '1,000,000 characters without'],
  ['a JSON string', '{"a":"', 'x', 2, '1,000,000 characters without'],
  ['nested JSON', '', '[', 1, '16 levels'],
  ['kinds of JSON object', '[', (k) => `${toObject(`"k${k}":1`)},`, 2, '1,000 kinds of object'],
  [
    'JSON field names',
    `{"a":[${toObject()}],`,
    (k) => `"k${k}":1,`,
    1,
    '50,000 different field names',
  ],
  ['devices in JSON', '[', (k) => `${toObject(`"deviceId":"d${k}"`)},`, 3, '20,000 devices'],
  ['other JSON Lines', '', `{"a":"${'x'.repeat(100)}"}\n`, 2, '1,000,000 characters without'],
  ['empty journal lines', JOURNAL, '\n', 2, '1,100,000 lines without a row'],
  ['a journal line', `${JOURNAL}{"a":"`, 'x', 16, '16,000,000 characters for a line'],
  ['XML text', '<a>', 'x', 1, '500,000 characters without'],
])('%s without end: refused', async (_, head, item, megabytes, limit) => {
  await expect(readLog(createEndless(head, item, megabytes))).rejects.toThrow(
    `exceeds the limit of ${limit}`,
  );
});

test.each<[string, string, number, string]>([
  ['JSON document', '[{"a":1}', 257 * MB, '256 MB for a JSON document'],
  [
    'compressed JSON document',
    '[{"a":1}',
    Infinity,
    '64 MB for a JSON document that is compressed',
  ],
  ['compressed Parquet file', 'PAR1', Infinity, '64 MB for a Parquet file that is compressed'],
  [
    'Econolite log',
    '05-12-2026 08:00:00,Phases in use:,1\n\x01\x02\0\x01',
    65 * MB,
    '64 MB for an Econolite log',
  ],
])('a large %s is refused by its size', async (_, head, byteLength, limit) => {
  const source = { ...createMemorySource('log', Buffer.from(head)), byteLength };
  await expect(readLog(source)).rejects.toThrow(`exceeds the limit of ${limit}`);
});

test('large Parquet metadata is refused before it is read', async () => {
  const bytes = readFileSync(new URL('events.parquet', import.meta.url));
  bytes.writeUInt32LE(17 * MB, bytes.length - 8);
  await expect(readLog(createMemorySource('log', bytes))).rejects.toThrow(
    '16 MB for Parquet metadata',
  );
});

test('a detector table is refused beyond its rows', async () => {
  await expect(readDetectorTable(createEndless(DETECTORS, '1\n', 3))).rejects.toThrow(
    'limit of 1,000,000 detectors',
  );
});

test('a detector table in a pipe is read, and refused beyond its size', {
  tags: 'posix',
}, async () => {
  const pipe = join(temporaryFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const readFrom = (command: string) => {
    const writer = spawn('sh', ['-c', `exec ${command} > "$0"`, pipe], { stdio: 'ignore' });
    onTestFinished(() => void writer.kill());
    return readDetectors(pipe);
  };
  expect(await readFrom(`printf '${DETECTORS}1,2,Advance,3'`)).toEqual([
    { device: '1', phase: 2, purpose: 'Advance', channel: 3 },
  ]);
  await expect(readFrom('yes')).rejects.toThrow('limit of 32 MB for a pipe');
});

test('a JSON array that is read in segments keeps every row, and the position of an error', async () => {
  const note = `"note":"${'],[{:\\"\\\\'.repeat(100)}"`;
  const text = `[${Array.from({ length: 2500 }, (_, k) => toObject(`${note},"deviceId":${k}`)).join(',')}]`;
  const events = await readLog(createMemorySource('log', Buffer.from(text)));
  expect(events.map(({ device }) => device)).toEqual(
    Array.from({ length: 2500 }, (_, k) => `${k}`),
  );
  const broken = Buffer.from(`${text.slice(0, -1)} 5]`);
  await expect(readLog(createMemorySource('log', broken))).rejects.toThrow(
    `position ${text.length}`,
  );
});
