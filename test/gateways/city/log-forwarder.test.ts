/** Tests that a control centre and a poller get every event, whatever the host's clock does. */
import { appendFileSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cabinetFile } from '../../../formats/event-log/files/cabinet-files.ts';
import { CabinetLogReader } from '../../../formats/event-log/files/cabinet-log-reader.ts';
import { formatRecord } from '../../../formats/event-log/recording/records.ts';
import { buildNextChunk } from '../../../gateways/city/gateway/log-forwarder.ts';
import { CHUNK_ROWS_MAX, type LogChunk, messageChecks } from '../../../gateways/city/messages.ts';
import { openCabinetLog } from '../../../gateways/event-recorder/read-cabinet-log.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { removeFolder } from '../../remove-folder.ts';
import { ROOT } from '../../source-text.ts';

const district = { ...readDistrict(join(ROOT, 'districts/arterial.json')), timeZone: 'UTC' };
const [intersection] = district.intersections;
if (!intersection) throw new Error('the district has no intersection');
const START_MS = Date.parse('2026-12-10T06:00Z');
const MINUTE_MS = 60_000;
const STEP_MS = 10_000;
const DETECTOR_ON = 82;

/** Two processes write events, each of which has its serial number as its parameter. */
const createCabinet = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  onTestFinished(() => removeFolder(folder));
  const files = ['lamps', 'node-n1'].map((name) => cabinetFile(folder, intersection.id, name));
  mkdirSync(dirname(files[0] as string), { recursive: true });
  const written: number[] = [];
  let [boots, counter] = [0, 0];
  const write = (at: number, count = 1) => {
    counter += 1;
    for (const file of files) {
      const events = Array.from({ length: count }, () => ({
        at,
        code: DETECTOR_ON,
        parameter: written.push(written.length + 1),
      }));
      appendFileSync(file, `\n${formatRecord({ run: `r${boots}`, counter, events })}\n`);
    }
  };
  const chunks: LogChunk[] = [];
  const logs = new CabinetLogReader(folder);
  const forward = async (atMs: number) => {
    const header = { district: 'd', gateway: 'g', atMs, intersection: intersection.id };
    for (let round = 0; round < 10; round += 1) {
      const chunk = await buildNextChunk(logs, header as never, chunks.at(-1));
      if (!chunk) return;
      chunks.push(chunk);
    }
  };
  return {
    folder,
    written,
    chunks,
    write,
    forward,
    boot: () => {
      [boots, counter] = [boots + 1, 0];
    },
    rotate: () => {
      for (const file of files) renameSync(file, `${file}.old`);
    },
    listForwarded: () =>
      chunks
        .flatMap(({ rows }) => rows.filter(([, code]) => code === DETECTOR_ON))
        .map(([, , parameter]) => parameter)
        .sort((a, b) => a - b),
  };
};

/** Each period has the error of the clock in minutes, and lasts four minutes. */
describe.each([
  ['is right', [0, 0]],
  ['is a day ahead, and is corrected', [0, 1440, 0]],
  ['is an hour ahead from the start', [60, 0, 0]],
  ['goes back by a minute', [1, 0]],
  ['starts at a saved time', [0, -50, 0]],
  ['starts in 1970', [0, -START_MS / MINUTE_MS, 0]],
])('if the clock %s', (_, errors) => {
  const run = async (
    cabinet: ReturnType<typeof createCabinet>,
    boots: boolean,
    read: (nowMs: number) => Promise<void>,
  ) => {
    let trueMs = START_MS;
    for (const [period, error] of errors.entries()) {
      if (boots) cabinet.boot();
      if (period === 1) cabinet.rotate();
      for (let k = 1; k <= (4 * MINUTE_MS) / STEP_MS; k += 1) {
        trueMs += STEP_MS;
        cabinet.write(trueMs + error * MINUTE_MS);
        if (k % 6 === 0) await read(trueMs + error * MINUTE_MS);
      }
    }
  };

  test.each([false, true])('a control centre gets each event once (boots: %s)', async (boots) => {
    const cabinet = createCabinet();
    await run(cabinet, boots, cabinet.forward);
    expect(cabinet.listForwarded()).toEqual(cabinet.written);
    expect(cabinet.chunks.filter(({ lostMs }) => lostMs)).toEqual([]);
    expect(cabinet.chunks.filter((chunk) => !messageChecks.log.isValid(chunk))).toEqual([]);
  });

  test('a poller that asks from its latest event gets every event', async () => {
    const cabinet = createCabinet();
    const log = openCabinetLog({ district, intersection, ...cabinet, note: expect.fail });
    const received = new Set<number>();
    let since = Number.NEGATIVE_INFINITY;
    await run(cabinet, true, async (nowMs) => {
      const events = [];
      for await (const batch of log.read({ since, untilMs: nowMs + 1, isPoll: true }))
        events.push(...batch);
      for (const { code, parameter } of events) if (code === DETECTOR_ON) received.add(parameter);
      since = Math.max(since, ...events.map(({ at }) => at));
    });
    expect([...received].sort((a, b) => a - b)).toEqual(cabinet.written);
  });
});

test('a backlog is forwarded in contiguous chunks of a limited size', async () => {
  const { write, forward, chunks, written, listForwarded } = createCabinet();
  for (let k = 0; k < 250; k += 1) write(START_MS + k * STEP_MS, 100);
  await forward(START_MS + 60 * MINUTE_MS);
  expect(listForwarded()).toEqual(written);
  expect(chunks.map(({ rows }) => rows.length)).toEqual([CHUNK_ROWS_MAX, CHUNK_ROWS_MAX, 10_000]);
  expect(chunks.slice(1).map(({ fromMs }) => fromMs)).toEqual(
    chunks.slice(0, -1).map(({ untilMs }) => untilMs),
  );
});

test('after a chunk without bookmarks, forwarding continues at its end', async () => {
  const { write, forward, chunks, written, listForwarded } = createCabinet();
  for (let k = 0; k < 10; k += 1) write(START_MS + k * STEP_MS);
  chunks.push({ untilMs: START_MS + 4 * STEP_MS, rows: [] } as never);
  await forward(START_MS + 60 * MINUTE_MS);
  expect(listForwarded()).toEqual(written.slice(8));
});
