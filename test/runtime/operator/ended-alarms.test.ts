/** What a node keeps of its ended alarms, and how the history joins the records of all nodes. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { formatHistory } from '../../../cli/output/history-text.ts';
import {
  ALARM_RECORDS_MAX,
  REPETITION_MS,
} from '../../../protocol/district/alarms/alarm-history.ts';
import { listEndedAlarms } from '../../../runtime/district/history/ended-alarms.ts';
import { type AlarmFile, openAlarmFile } from '../../../runtime/district/store/alarm-file.ts';
import { found, x1, x2, x3 } from '../../machines/district/merge/clusters.ts';
import { removeFolder } from '../../remove-folder.ts';

const createStore = () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-alarms-'));
  onTestFinished(() => removeFolder(folder));
  writeFileSync(join(folder, 'CURRENT'), '');
  return folder;
};
/** Its timers never fire, and are counted. */
const open = async (data?: string) => {
  const delaysMs: number[] = [];
  const setTimeout = (_: unknown, ms: number) => delaysMs.push(ms);
  const clock = { now: () => 0, setTimeout, clearTimeout: () => {} };
  return { ...(await openAlarmFile({ data, report: expect.unreachable, clock })), delaysMs };
};
const fail = (file: AlarmFile, subject: string, sinceMs: number, untilMs?: number) => {
  const [alarm = '', about = ''] = subject.split(' ');
  file.recordChange({ node: 'n1', alarm, about, standing: 'raised' }, sinceMs);
  if (untilMs) file.recordChange({ node: 'n1', alarm, about, standing: 'ended' }, untilMs);
};

test('a restart keeps the ended alarms, and ends the active ones', async () => {
  const data = createStore();
  const before = await open(data);
  fail(before, 'sensorFailed a', 10, 20);
  fail(before, 'sensorFailed b', 30);
  await before.close();
  const after = await open(data);
  after.recordRestart(50);
  expect(after.listEnded()).toEqual([
    { alarm: 'sensorFailed', about: 'a', sinceMs: 10, untilMs: 20 },
    { alarm: 'sensorFailed', about: 'b', sinceMs: 30, untilMs: 50, endedByRestart: true },
  ]);
});

test('a damaged file is replaced', async () => {
  const data = createStore();
  writeFileSync(join(data, 'ALARMS'), '{"active":[],"ended":[{"alarm":1');
  const file = await open(data);
  fail(file, 'sensorFailed a', 10, 20);
  await file.close();
  expect(JSON.parse(readFileSync(join(data, 'ALARMS'), 'utf8')).ended).toHaveLength(1);
});

test('a flapping detector takes one record and one write', async () => {
  const file = await open(createStore());
  for (let k = 0; k < 1000; k += 1) fail(file, 'sensorFailed a', k * 1000, k * 1000 + 500);
  expect(file.listEnded()).toMatchObject([{ sinceMs: 0, untilMs: 999_500, count: 1000 }]);
  expect(file.delaysMs).toHaveLength(1);
});

test.each([
  ['a detector that fails every hour', () => 'sensorFailed a'],
  ['the loss of many peers', (k: number) => `nodeLost n${k}`],
])('%s displaces no other alarm', async (_, subjectOf) => {
  const file = await open();
  fail(file, 'lampsLatched x1', 1, 2);
  fail(file, 'sensorFailed b', 3, 4);
  for (let k = 1; k <= 200; k += 1)
    fail(file, subjectOf(k), 4 * k * REPETITION_MS, 4 * k * REPETITION_MS + 1);
  const ended = file.listEnded();
  expect(ended).toHaveLength(ALARM_RECORDS_MAX);
  expect(ended.slice(0, 2).map(({ about }) => about)).toEqual(['x1', 'b']);
  expect(ended.at(-1)?.sinceMs).toBe(800 * REPETITION_MS);
});

test('the history joins the reports about a peer, names the signal of a sensor, and uses local time', () => {
  const lost = { alarm: 'nodeLost', about: 'n3' };
  const sensor = { alarm: 'sensorFailed', about: 'people E', sinceMs: 9000, untilMs: 12_000 };
  const records = new Map([
    ['n1', [{ ...lost, sinceMs: 1000, untilMs: 5000, by: 'ann' }, sensor]],
    ['n2', [{ ...lost, sinceMs: 2000, untilMs: 8000, endedByRestart: true }, sensor]],
  ]);
  const alarms = listEndedAlarms(found('a', x1, x2, x3), records);
  expect(alarms.map(({ intersections }) => intersections)).toEqual([['x3'], ['x1'], ['x2']]);
  const endedAlarms = { alarms, silentNodes: ['n3'], partialNodes: [] };
  expect(formatHistory({ history: [], endedAlarms }, 'America/Phoenix').split('\n')).toEqual([
    'Ended alarms',
    '1969-12-31 17:00:01 to 1969-12-31 17:00:05  n1 and n2 cannot reach n3',
    '  acknowledged by ann',
    '1969-12-31 17:00:09 to 1969-12-31 17:00:12  people E at x1 has failed',
    '1969-12-31 17:00:09 to 1969-12-31 17:00:12  people E at x2 has failed',
    'n3 did not respond, so alarms may be missing.',
    '',
    'Entries',
    'No commands are recorded.',
  ]);
});
