/** Tests the contents, file permissions and size limits of crash reports. */
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { type Crash, RecentLines, writeReport } from '../../runtime/district/crash-report.ts';
import { REPORTS_MAX } from '../../runtime/io/disk-job.ts';
import { VERSION } from '../../runtime/version.ts';
import { removeFolder } from '../remove-folder.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'greenwave-crash-'));
});
afterEach(() => removeFolder(folder));

const line = (t: number, message = 'x'): JournalLine => ({ t, node: 'n1', kind: 'error', message });

const crash = (more: Partial<Crash> = {}): Crash => ({
  atMs: Date.UTC(2026, 0, 2, 3, 4, 5, 6),
  name: 'n1',
  version: VERSION,
  how: 'uncaughtException',
  error: new Error('broken'),
  lines: [line(1)],
  ...more,
});

const read = (path: string) => JSON.parse(readFileSync(path, 'utf8'));

test('a report contains the error, the time, the process details and the preceding journal lines', {
  tags: 'posix',
}, async () => {
  const inner = join(folder, 'deep', 'crashes');
  const path = await writeReport(inner, crash());
  expect(read(path)).toEqual({
    time: '2026-01-02T03:04:05.006Z',
    name: 'n1',
    version: VERSION,
    node: process.version,
    pid: process.pid,
    upS: expect.any(Number),
    how: 'uncaughtException',
    error: {
      name: 'Error',
      message: 'broken',
      stack: expect.stringContaining('crash-report.test'),
    },
    memory: expect.objectContaining({ heapUsed: expect.any(Number), rss: expect.any(Number) }),
    lines: [line(1)],
  });
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(statSync(inner).mode & 0o777).toBe(0o700);
});

test.each<[unknown, object]>([
  ['a string', { name: 'string', message: 'a string' }],
  [undefined, { name: 'undefined', message: 'undefined' }],
  [new TypeError('wrong'), { name: 'TypeError', message: 'wrong' }],
])('any thrown value is reported: %s', async (error, expected) => {
  expect(read(await writeReport(folder, crash({ error }))).error).toMatchObject(expected);
});

test('only the newest reports are retained, and other files are not deleted', async () => {
  writeFileSync(join(folder, 'notes.json'), '{}');
  for (let k = 0; k < REPORTS_MAX + 5; k += 1) {
    await writeReport(folder, crash({ atMs: 1e12 + k * 1000 }));
  }
  const reports = readdirSync(folder).filter((name) => name.startsWith('crash-'));
  expect(reports).toHaveLength(REPORTS_MAX);
  const first = read(join(folder, reports.sort()[0] ?? ''));
  expect(first.time).toBe(new Date(1e12 + 5_000).toISOString());
  expect(readdirSync(folder)).toContain('notes.json');
});

test('a report contains the last 200 journal lines, up to a million characters', () => {
  const lines = new RecentLines();
  for (let t = 0; t < 1_000; t += 1) lines.add(line(t));
  expect(lines.last().map(({ t }) => t)).toEqual(Array.from({ length: 200 }, (_, k) => 800 + k));
  for (let t = 0; t < 200; t += 1) lines.add(line(t, 'x'.repeat(90_000)));
  expect(lines.last().map(({ t }) => t)).toEqual(Array.from({ length: 11 }, (_, k) => 189 + k));
});

test('the version matches package.json', () => {
  const file = new URL('../../package.json', import.meta.url);
  expect(JSON.parse(readFileSync(file, 'utf8')).version).toBe(VERSION);
});
