/**
 * The log files of a cabinet's processes are merged into one event log, even after a power failure.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  cabinetFile,
  openCabinetRecords,
} from '../../../../formats/event-log/files/cabinet-files.ts';
import { mergeRecords } from '../../../../formats/event-log/recording/merge-records.ts';
import { formatRecord, parseRecord } from '../../../../formats/event-log/recording/records.ts';
import { digestOf } from '../../../../protocol/digest.ts';
import { removeFolder } from '../../../remove-folder.ts';

const MAY = Date.UTC(2026, 4, 12, 8);

const event = (afterS: number, code: number) => ({ at: MAY + afterS * 1000, code, parameter: 2 });

const line = (counter: number, ...events: ReturnType<typeof event>[]) =>
  formatRecord({ run: 'k3x9a1', counter, events });

/** Writes one log file per writer, and reads the merged events back as `seconds code`. */
const readBack = async (files: Readonly<Record<string, string>>, sinceMs = 0) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  onTestFinished(() => removeFolder(folder));
  for (const [writer, text] of Object.entries(files)) {
    const [name = '', old = ''] = writer.split('.');
    const file = cabinetFile(folder, 'Main St', name) + (old && `.${old}`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  const notes: string[] = [];
  const note = (text: string) => void notes.push(text.replace(/^.*[\\/]/, ''));
  const events: string[] = [];
  for await (const some of mergeRecords(
    await openCabinetRecords(folder, 'Main St', { sinceMs, note }),
  )) {
    events.push(...some.map(({ at, code }) => `${(at - MAY) / 1000} ${code}`));
  }
  return { events, notes };
};

test('a record round-trips, and a truncated record is rejected', () => {
  const record = { run: 'k3x9a1', counter: 7, events: [event(1.2, 1), event(1.9, 82)] };
  const text = formatRecord(record);
  expect(parseRecord(text)).toEqual(record);
  // Stored logs have this checksum.
  expect(text.slice(-8)).toBe(digestOf(text.slice(0, -9)).slice(-8));
  for (let length = 0; length < text.length; length += 1) {
    expect(parseRecord(text.slice(0, length)), text.slice(0, length)).toBeUndefined();
  }
});

test('lamp driver and node events are merged in time order, including events that were logged late', async () => {
  const { events } = await readBack({
    lamps: `\n${line(1, event(0, 1))}\n\n${line(2, event(20, 7), event(20, 8))}\n${line(3, event(400, 1))}\n`,
    'node-n1': `\n${line(1, event(1, 43))}\n${line(2, event(26, 131), event(20, 4))}\n`,
  });
  expect(events).toEqual(['0 1', '1 43', '20 4', '20 7', '20 8', '26 131', '400 1']);
});

test('truncated records are skipped with a warning, and duplicate records are read once', async () => {
  const whole = line(2, event(5, 8));
  const { events, notes } = await readBack({
    lamps: `\n${line(1, event(0, 1))}\n${whole.slice(0, 30)}\n${whole}\n${whole}\n\0\0\0\0`,
  });
  expect(events).toEqual(['0 1', '5 8']);
  expect(notes).toEqual([
    'lamps.log: 2 records were skipped because a power failure or a full disk truncated them',
  ]);
});

test('a rotated file is read before the current file, and events before the start time are skipped', async () => {
  const files = {
    'lamps.old': `\n${line(1, event(0, 1))}\n${line(2, event(10, 8))}\n`,
    lamps: `\n${line(3, event(20, 1))}\n`,
  };
  expect((await readBack(files)).events).toEqual(['0 1', '10 8', '20 1']);
  expect((await readBack(files, MAY + 5_000)).events).toEqual(['10 8', '20 1']);
});

test('seeking to a start time in a long file loses no events', async () => {
  const lines = Array.from({ length: 5_000 }, (_, k) => line(k + 1, event(k, 1), event(k, 8)));
  const files = { lamps: `\n${lines.join('\n\n')}\n` };
  for (const sinceS of [0, 1, 1_700, 4_998, 4_999, 5_000]) {
    const { events, notes } = await readBack(files, MAY + sinceS * 1000);
    expect(events).toHaveLength(2 * (5_000 - sinceS));
    expect(events[0]).toBe(sinceS < 5_000 ? `${sinceS} 1` : undefined);
    expect(notes).toEqual([]);
  }
});

test.each([
  ['a restart', formatRecord({ run: 'other', counter: 1, events: [event(60, 8)] })],
  ['a lost record', line(3, event(60, 8))],
])('%s is marked as a gap, also for a reader that starts within it', async (_, next) => {
  const files = { 'lamps.old': line(1, event(0, 1)), lamps: next };
  expect((await readBack(files)).events).toEqual(['0 1', '0.1 200', '59.9 201', '60 8']);
  expect((await readBack(files, MAY + 30_000)).events).toEqual(['0.1 200', '59.9 201', '60 8']);
});

test('a record that begins before the start time is read for its later events', async () => {
  const lamps = `\n${line(1, event(0, 1))}\n${line(2, event(9, 8), event(11, 9))}\n`;
  expect((await readBack({ lamps }, MAY + 10_000)).events).toEqual(['9 8', '11 9']);
});
