/**
 * Tests `greenwave metrics` with a real district. It reports the status of nodes and lamp drivers
 * to permitted clients. Slow, paused or killed readers affect neither nodes nor lamp drivers.
 */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, statusSocket } from '../../../cabinet/host/address.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import { acceptAllTimes } from '../../cabinet/accepted-times.ts';
import { promtool, runPromtool } from '../../gateways/prometheus/prometheus-tools.ts';
import { crossroads } from '../crossroads.ts';
import { startDistrict } from '../district.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { httpRequest, metricValue } from './http-client.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const startMetrics = async (file: string): Promise<{ metrics: Process; url: URL }> => {
  const metrics = sandbox.start('metrics', file, '--port', '0');
  const address = await metrics.until(
    'the metrics URL',
    () => /^http:\S+/.exec(metrics.stdout)?.[0],
  );
  return { metrics, url: new URL(address) };
};

test.skipIf(!promtool)('promtool accepts the metrics of a running district', async () => {
  const run = await startDistrict(sandbox, crossroads(2, discoveryPort(12)));
  const { body } = await httpRequest((await startMetrics(run.file)).url);
  expect(metricValue(body, 'greenwave_node_up', 'node="n1"')).toBe(1);
  expect(runPromtool(['check', 'metrics'], body)).toBe('');
});

test('reports running nodes, the leader, failed nodes and host readiness', async () => {
  const run = await startDistrict(sandbox, crossroads(2, discoveryPort(12)));
  const { url } = await startMetrics(run.file);
  const read = async () => (await httpRequest(url)).body;
  const first = await read();
  for (const node of ['n1', 'n2']) {
    expect(metricValue(first, 'greenwave_node_up', `node="${node}"`)).toBe(1);
    expect(
      metricValue(first, 'greenwave_leader_info', `node="${node}"`, `leader="${run.leader}"`),
    ).toBe(1);
    expect(metricValue(first, 'greenwave_nodes_in_view', `node="${node}"`)).toBe(2);
    expect(metricValue(first, 'greenwave_commit_index', `node="${node}"`)).toBeGreaterThan(2);
    expect(
      metricValue(first, 'greenwave_process_resident_memory_bytes', `node="${node}"`),
    ).toBeGreaterThan(1e7);
    expect(metricValue(first, 'greenwave_sent_bytes_total', `node="${node}"`)).toBeGreaterThan(
      1000,
    );
  }
  expect(metricValue(first, 'greenwave_lamps_latched', 'intersection="x1"')).toBe(0);

  expect(await httpRequest(new URL('/readyz', url))).toEqual({ status: 200, body: 'ok\n' });
  // In a two-node cluster, the leader is the only voter. Kill the other node.
  const [killed, survivor] = run.leader === 'n1' ? ['n2', 'n1'] : ['n1', 'n2'];
  run.nodes.get(killed)?.signal('SIGKILL');
  await expect
    .poll(
      async () =>
        metricValue(await read(), 'greenwave_alarm', 'alarm="nodeLost"', `about="${killed}"`),
      {
        timeout: 30_000,
      },
    )
    .toBe(1);
  expect(metricValue(await read(), 'greenwave_node_up', `node="${killed}"`)).toBe(0);
  const status = sandbox.start('status', run.file, '--for', '1.5', '--json');
  await status.ended();
  expect(JSON.parse(status.stdout)).toMatchObject({
    alarms: [{ alarm: 'nodeLost', about: killed, nodes: [survivor] }],
  });
  const acknowledgement = sandbox.start('acknowledge', killed, run.file, '--by', 'ann', '--json');
  expect(await acknowledgement.ended()).toBe(0);
  expect(JSON.parse(acknowledgement.stdout)).toEqual({
    about: killed,
    by: 'ann',
    alarms: [{ alarm: 'nodeLost', nodes: [survivor] }],
  });
  expect(
    metricValue(await read(), 'greenwave_alarm', `about="${killed}"`, 'acknowledged="true"'),
  ).toBe(1);
  const ready = await httpRequest(new URL('/readyz', url));
  expect(ready.status).toBe(503);
  expect(ready.body).toContain(`${killed} is not responding\n`);
  expect(await httpRequest(new URL('/healthz', url))).toEqual({ status: 200, body: 'ok\n' });
});

test('rejects requests with an unexpected Host header or a write method', async () => {
  const { url } = await startMetrics(sandbox.file('d.json', crossroads(1, discoveryPort(13))));
  const wrongHost = { headers: { host: `rebound.example:${url.port}` } };
  expect((await httpRequest(url, wrongHost)).status).toBe(403);
  expect((await httpRequest(url, { method: 'POST' })).status).toBe(405);
  expect((await httpRequest(new URL('/', url))).status).toBe(404);
  expect((await httpRequest(new URL('/readyz', url))).body).toBe(
    'no node or lamp driver found on this host\n',
  );
});

/** Connects a client that sends a request repeatedly and never reads the responses. */
const connectStalledReader = (path: string, requestLine = ''): Socket => {
  const socket = connect({ path });
  socket.on('error', () => {});
  socket.pause();
  if (requestLine !== '') socket.write(requestLine.repeat(20_000));
  onTestFinished(() => void socket.destroy());
  return socket;
};

const greensOf = (lines: readonly JournalLine[]): number =>
  lines.filter((line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green'))
    .length;

test('slow, suspended or killed readers do not affect the lamps', async () => {
  const run = await startDistrict(sandbox, crossroads(1, discoveryPort(14)));
  const { metrics, url } = await startMetrics(run.file);
  const district = readDistrict(run.file);
  const node = run.nodes.get('n1') as Process;
  await run.lamps.until('greens', () => greensOf(run.lamps.lines) >= 1);
  const before = { lamps: run.lamps.lines.length, node: node.lines.length };

  const held = Array.from({ length: 20 }, () => connectStalledReader(statusSocket(district, 'n1')));
  const flood = connectStalledReader(cabinetSocket(district, 'x1'), '{"type":"lamps.status"}\n');
  const pendingScrape = httpRequest(url).catch(() => undefined);
  metrics.signal('SIGSTOP');
  const since = greensOf(run.lamps.lines);
  await run.lamps.until('three more greens', () => greensOf(run.lamps.lines) >= since + 3);
  metrics.signal('SIGKILL');
  await pendingScrape;
  // The driver disconnects the flooding client, and the node disconnects all stalled clients.
  await expect
    .poll(() => [flood, ...held].every((socket) => socket.writable), { timeout: 20_000 })
    .toBe(false);

  const lines = [...run.lamps.lines.slice(before.lamps), ...node.lines.slice(before.node)];
  const flashing = lines.filter(
    (line) =>
      line.kind === 'lamps' &&
      Object.values(line.lamps).some((lamp) => lamp.startsWith('flashing')),
  );
  expect(flashing).toEqual([]);
  expect(lines.filter(({ kind }) => ['error', 'refused', 'alarm'].includes(kind))).toEqual([]);
  const restarted = await startMetrics(run.file);
  expect(
    metricValue((await httpRequest(restarted.url)).body, 'greenwave_node_up', 'node="n1"'),
  ).toBe(1);
});

test('the Prometheus client is imported lazily on request, so nodes never load it', () => {
  const built = fileURLToPath(new URL('../../../dist/bin', import.meta.url));
  const files = readdirSync(built)
    .filter((name) => name.endsWith('.cjs'))
    .map((name) => ({ name, text: readFileSync(join(built, name), 'utf8') }));
  const users = files.filter(({ text }) => text.includes('"./client.cjs"'));
  expect(users.map(({ name }) => name)).toEqual(['controller-metrics.cjs', 'exposition.cjs']);
  for (const user of users) {
    const loaders = files.filter(({ text }) => text.includes(`/${user.name}"`));
    expect(loaders.length).toBeGreaterThan(0);
    const staticImporters = loaders.filter(({ text }) =>
      new RegExp(`^(const \\S+ = )?require\\("./${user.name}"`, 'm').test(text),
    );
    expect(staticImporters.map(({ name }) => name)).toEqual([]);
  }
});

test('a lamp fault raises an alarm that stays active until an operator clears the latch', async () => {
  const district = crossroads(1, discoveryPort(8));
  const file = sandbox.file('fault.json', acceptAllTimes(district));
  const latch = ['--latch', sandbox.path('latches')];
  const lamps = sandbox.start(
    'lamps',
    file,
    '--driver',
    `files:${sandbox.path('bulbs')}`,
    ...latch,
  );
  await lamps.until('the lamp driver to start', () =>
    lamps.stdout.includes('controlling the lamps'),
  );
  const node = sandbox.start('node', file, 'n1', '--insecure', '--lamps', 'own', '--json');
  const { url } = await startMetrics(file);
  const waitForAlarm = (alarmStatus: string) =>
    node.until(`an alarm with status ${alarmStatus}`, () =>
      node.lines.find(
        (line) =>
          line.kind === 'alarm' && line.alarm === 'lampsLatched' && line.standing === alarmStatus,
      ),
    );
  const { stage } = await node.fact('phases.changed');
  const red = stage === 'ns' ? 'EW' : 'NS';
  const bulb = join(sandbox.path('bulbs'), 'x1', red, 'green', 'value');
  const set = (isOn: boolean) => writeFileSync(bulb, isOn ? '1\n' : '0\n', { flag: 'r+' });
  set(true);
  expect(await waitForAlarm('raised')).toMatchObject({
    about: 'x1',
    reason: expect.stringContaining(`${red} green`),
  });
  const latched = (await httpRequest(url)).body;
  expect(metricValue(latched, 'greenwave_lamps_latched', 'intersection="x1"')).toBe(1);
  expect(metricValue(latched, 'greenwave_alarm', 'alarm="lampsLatched"', 'about="x1"')).toBe(1);
  set(false);
  await expect
    .poll(() => sandbox.start('clear', 'x1', file, ...latch).ended(), { timeout: 20_000 })
    .toBe(0);
  await waitForAlarm('ended');
  expect(
    metricValue((await httpRequest(url)).body, 'greenwave_lamps_latched', 'intersection="x1"'),
  ).toBe(0);
});
