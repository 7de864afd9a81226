/**
 * Tests how `greenwave up` stops and restarts, and how other commands and nodes join its district.
 */

import { existsSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { externalData } from '../external-data.ts';
import { crossroad, crossroads, relaxedCrossroads } from './crossroads.ts';
import { startDistrict, viewOf, waitForPeers } from './district.ts';
import { discoveryPort, processesWith, Sandbox } from './processes.ts';
import { waitUntilRunning } from './up-progress.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());
const scenarios = externalData('scenarios/');
const hasScenarios = existsSync(scenarios);
if (!hasScenarios) console.log('skipping imported districts: GREENWAVE_TEST_DATA is not set');

test('a second Ctrl-C still ends the greens, and leaves no processes behind', {
  tags: 'linux',
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(5)));
  const up = sandbox.start('up', file, '--json', '--page-port', '0');
  await waitUntilRunning(up, 2);
  expect(processesWith(file)).toHaveLength(4);
  up.signal('SIGINT');
  const repeats = setInterval(() => up.signal('SIGINT'), 200);
  expect(await up.ended().finally(() => clearInterval(repeats))).toBe(1);
  await up.until('the summary', () => up.lines.at(-1)?.kind === 'summary');
  expect(up.lines.at(-1)).toMatchObject({ unsafe: 0 });
  await expect.poll(() => processesWith(file), { timeout: 30_000 }).toEqual([]);
});

test('in a pipe, the last lines name a node that was killed and restarted', {
  tags: 'linux',
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(1, discoveryPort(7)));
  const up = sandbox.start('up', file, '--no-ui', '--restart', '0.1');
  const countElections = () => up.stdout.match(/is the leader/g)?.length;
  await up.until('an election', () => countElections() === 1);
  const [pid] = processesWith(`node\0${file}\0n1`);
  process.kill(Number(pid), 'SIGKILL');
  await up.until('another election', () => countElections() === 2);
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(up.stdout).toMatch(/ rejected\.\n.*^n1 was killed, .*n1 was restarted/ms);
});

test('if `greenwave up` is killed, its district shuts down and can be started again', {
  tags: 'linux',
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(6)));
  const up = sandbox.start('up', file, '--json');
  await waitUntilRunning(up, 2);
  up.signal('SIGKILL');
  await up.ended();
  const next = sandbox.start('up', file, '--json');
  await waitUntilRunning(next, 2);
  expect(processesWith(file)).toHaveLength(4);
  next.signal('SIGINT');
  expect(await next.ended(45_000)).toBe(0);
});

test.skipIf(!hasScenarios).each([
  { name: 'ingolstadt7', count: 7 },
  { name: 'cologne3', count: 3 },
])('the imported network $name runs', async ({ name, count }) => {
  const net = externalData(`scenarios/${name}/${name}.net.xml`);
  const file = sandbox.path(`${name}.json`);
  const imported = sandbox.start('import', net, '-o', file);
  expect(await imported.ended()).toBe(0);
  const up = sandbox.start('up', file, '--json');
  await waitUntilRunning(up, count);
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(up.lines.at(-1)).toMatchObject({ kind: 'summary', unsafe: 0 });
});

test('greenwave status shows the view, the leader and the commit index without joining the cluster', async () => {
  const run = await startDistrict(sandbox, relaxedCrossroads(3, discoveryPort(11)));
  const status = sandbox.start('status', run.file, '--for', '1.5', '--json');
  expect(await status.ended()).toBe(0);
  const { groups, nodes } = JSON.parse(status.stdout);
  expect(groups).toHaveLength(1);
  expect(groups[0]).toMatchObject({ district: 'crossroads', leader: run.leader, term: 1 });
  expect(groups[0].view).toEqual(['n1', 'n2', 'n3']);
  expect(groups[0].commit).toBeGreaterThan(3);
  for (const node of nodes) expect(node.phi).toBeLessThan(8);
  for (const node of run.nodes.values()) expect(viewOf(node).size).toBe(2);
});

test('a node that is described only in its own district file joins a running district and then leaves', async () => {
  const port = discoveryPort(10);
  const run = await startDistrict(sandbox, crossroads(3, port));
  const own = { ...crossroads(3, port), intersections: [crossroad(7)], links: [] };
  const file = sandbox.file('seventh.json', own);
  const lamps = sandbox.start('lamps', file, '--json');
  const seventh = sandbox.start('node', file, 'n7', '--no-data', '--json');
  await waitForPeers(seventh, 3);
  await seventh.fact('enrolment.enrolled');
  for (const node of run.nodes.values()) {
    await waitForPeers(node, 3);
    await node.fact(
      'replica.committed',
      ({ command }) => command.kind === 'district.admit' && command.intersection?.id === 'x7',
    );
    await node.fact(
      'replica.committed',
      ({ command }) =>
        command.kind === 'plan.adopt' && command.plan.intersections.some(({ id }) => id === 'x7'),
    );
  }
  await lamps.until('green at x7', () =>
    lamps.lines.some(
      (line) => line.kind === 'lamps' && Object.values(line.lamps).includes('green'),
    ),
  );
  seventh.signal('SIGTERM');
  expect(await seventh.ended()).toBe(0);
  for (const node of run.nodes.values()) {
    await waitForPeers(node, 2);
    await node.until('an alarm for n7', () =>
      node.lines.some((line) => line.kind === 'alarm' && line.about === 'n7'),
    );
  }
});
