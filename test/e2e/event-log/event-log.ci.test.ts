/**
 * A lamp driver and a node write their intersection's event log, which other tools can read like
 * the log of a conventional controller. A disk that accepts no writes does not affect the lamps.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { request } from 'node:http';
import { dirname } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { GREEN } from '../../../formats/event-log/event-codes.ts';
import { cabinetFile } from '../../../formats/event-log/files/cabinet-files.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { quickCrossing } from '../../cabinet/quick-district.ts';
import { writeAndReadLogs } from '../../formats/event-log/written-log.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const start = () => {
  const crossing = quickCrossing();
  const groups = crossing.groups.map((group) => ({ ...group, maxGreenS: 1.5 }));
  const district: DistrictFile = {
    name: 'event-log',
    expect: 1,
    intersections: [{ ...crossing, groups, number: 7115 }],
    discovery: { port: discoveryPort(31) },
  };
  const file = sandbox.file('district.json', district);
  const log = ['--event-log', sandbox.path('log')];
  const socket = sandbox.path('s');
  const run = () => {
    const lamps = sandbox.start('lamps', file, '--socket', socket, ...log, '--json');
    const node = sandbox.start('node', file, 'n1', '--lamps', socket, ...log, '--json');
    return { lamps, node };
  };
  return {
    run,
    read: (...rest: string[]) => sandbox.start('event-log', 'crossing', file, ...log, ...rest),
  };
};

/** Returns how many times the signal group `north` turned green. */
const greensOf = ({ lines }: Process): number => {
  const shown = lines.flatMap((line) => (line.kind === 'lamps' ? [line.lamps['north']] : []));
  return shown.filter((lamp, k) => lamp === 'green' && shown[k - 1] !== 'green').length;
};

test('the event log records the greens that the lamps showed, in every format', async () => {
  const { run, read } = start();
  const { lamps, node } = run();
  await lamps.until('three greens', () => greensOf(lamps) >= 3);
  node.signal('SIGTERM');
  expect(await node.ended()).toBe(0);
  lamps.signal('SIGTERM');
  expect(await lamps.ended()).toBe(0);

  const csv = read();
  expect(await csv.ended()).toBe(0);
  const { events, notes } = await writeAndReadLogs({ 'log.csv': csv.stdout });
  expect(notes).toEqual([]);
  expect(new Set(events.map(({ device }) => device))).toEqual(new Set(['7115']));
  const greens = events.filter(({ code, parameter }) => code === GREEN && parameter === 1);
  expect(greens.length).toBe(greensOf(lamps));
  // Code 6 (force off) comes from the node's log, because only the node knows why a green ended.
  expect(events.some(({ code }) => code === 6)).toBe(true);

  const server = read('--serve', `${discoveryPort(32)}`);
  await server.until('the server URL', () => server.stdout.includes('http://'));
  const url = server.stdout.trim();
  // The server does not yet serve events from the last few seconds.
  const since = '?since=01-01-2026%2000:00:00.0';
  expect(await httpGet(`${url}${since}`)).toMatchObject({ code: 200, text: /<EventResponses>/ });
  expect(await httpGet(url, 'elsewhere.example')).toMatchObject({ code: 403 });
  expect(await httpGet(`${url}?since=noon`)).toMatchObject({ code: 400 });
  expect(await httpGet(url.replace('/full', ''))).toMatchObject({ code: 404 });
  server.signal('SIGTERM');
  expect(await server.ended()).toBe(0);
});

const httpGet = (url: string, host?: string) =>
  new Promise<{ code: number | undefined; text: string }>((resolve, reject) => {
    const clientRequest = request(
      url,
      { headers: host === undefined ? {} : { host } },
      (response) => {
        let text = '';
        response.on('data', (data) => {
          text += data;
        });
        response.on('end', () => resolve({ code: response.statusCode, text }));
      },
    );
    clientRequest.on('error', reject);
    clientRequest.end();
  });

test('a request for a missing log or missing detectors fails with a remedy', async () => {
  const { read } = start();
  const log = read();
  expect(await log.ended()).toBe(2);
  expect(log.stderr).toContain('crossing has no event log in');
  const detectors = read('--detectors');
  expect(await detectors.ended()).toBe(2);
  expect(detectors.stderr).toContain('defines no lanes for crossing');
});

test('the lamps keep running when one log file blocks and the other is on a full disk', async () => {
  const hanging = cabinetFile(sandbox.path('log'), 'crossing', 'lamps');
  mkdirSync(dirname(hanging), { recursive: true });
  // Opening a FIFO for writing blocks until it has a reader.
  execFileSync('mkfifo', [hanging]);
  symlinkSync('/dev/full', cabinetFile(sandbox.path('log'), 'crossing', 'node-n1'));
  const { lamps, node } = start().run();
  await lamps.until('three greens', () => greensOf(lamps) >= 3);
  const isReported = () =>
    node.lines.some(
      (line) => line.kind === 'error' && line.message.includes('cannot write the event log'),
    );
  await node.until('an error about the full disk', isReported);
  const before = greensOf(lamps);
  await lamps.until('more greens', () => greensOf(lamps) > before);
  node.signal('SIGTERM');
  expect(await node.ended()).toBe(0);
  lamps.signal('SIGTERM');
  expect(await lamps.ended()).toBe(0);
});
