/**
 * Tests `greenwave up` from the command line. One command runs a whole district, which further
 * nodes can join.
 */

import { existsSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { externalData } from '../external-data.ts';
import { crossroad, crossroads } from './crossroads.ts';
import { startDistrict, viewOf, waitForPeers } from './district.ts';
import { discoveryPort, type Process, processesWith, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const haveAllJoined = (up: Process, count: number) => {
  const views = new Map<string, Set<string>>();
  for (const line of up.lines) {
    if (line.kind !== 'fact' || line.event.type !== 'membership.joined') continue;
    views.set(line.node, (views.get(line.node) ?? new Set()).add(line.event.peer));
  }
  return views.size === count && [...views.values()].every(({ size }) => size === count - 1);
};

/**
 * Waits until `count` nodes share one membership view and one leader, and every intersection has
 * shown a green.
 */
const waitUntilRunning = async (up: Process, count: number) => {
  await up.until(`a common view of ${count} nodes`, () => haveAllJoined(up, count));
  await up.until('one leader', () => {
    const leaderOf = new Map<string, string>();
    for (const line of up.lines) {
      if (line.kind !== 'fact' || line.event.type !== 'election.elected') continue;
      leaderOf.set(line.node, line.event.leader);
    }
    return leaderOf.size === count && new Set(leaderOf.values()).size === 1;
  });
  await up.until('a green at every intersection', () => {
    const green = new Set<string>();
    for (const line of up.lines) {
      if (line.kind !== 'lamps') continue;
      if (Object.values(line.lamps).includes('green')) green.add(line.intersection);
    }
    return green.size === count;
  });
};

test('the bundled six-node arterial runs, prints only journal lines, and exits after the given duration', async () => {
  const up = sandbox.start('up', '--json', '--for', '20');
  await waitUntilRunning(up, 6);
  expect(await up.ended(45_000)).toBe(0);
  expect(up.nonJsonLines).toEqual([]);
  const last = up.lines.at(-1);
  expect(last).toMatchObject({ kind: 'summary', unsafe: 0, nodes: 6, largestView: 6 });
  // The nodes waited for the lamp driver before they started.
  expect(up.findFact('lamps.lost')).toBeUndefined();
  // Traffic is simulated, and every node receives sensor readings.
  expect(last).toMatchObject({ traffic: { came: expect.any(Number) } });
  expect(up.lines.filter(({ kind }) => kind === 'roads')).toHaveLength(1);
  expect(up.lines.filter(({ kind }) => kind === 'traffic').length).toBeGreaterThan(5);
  const sighted = up.lines.flatMap((line) =>
    line.kind === 'state' && line.machine === 'arrivals' && line.value === 'sighted'
      ? [line.node]
      : [],
  );
  expect(new Set(sighted).size).toBe(6);
}, 90_000);

test('if the lamp driver cannot start, the nodes exit immediately without starting their machines', {
  tags: 'linux',
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(7)));
  const driver = sandbox.start('lamps', file, '--json');
  await driver.until('lamps', () => driver.lines.some(({ kind }) => kind === 'lamps'));
  const up = sandbox.start('up', file, '--json', '--no-traffic');
  expect(await up.ended()).toBe(2);
  expect(up.lines.filter(({ kind }) => kind === 'fact' || kind === 'state')).toEqual([]);
  expect(processesWith(file)).toEqual([`${driver.pid}`]);
});

const scenarios = externalData('scenarios/');
const hasScenarios = existsSync(scenarios);
if (!hasScenarios) console.log('skipping imported districts: GREENWAVE_TEST_DATA is not set');

test('a second Ctrl-C exits immediately and leaves no processes behind', {
  tags: ['long', 'linux'],
  timeout: 120_000,
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(5)));
  const up = sandbox.start('up', file, '--json', '--page-port', '0');
  await waitUntilRunning(up, 2);
  expect(processesWith(file)).toHaveLength(4);
  up.signal('SIGINT');
  await up.until('a node to leave', () => up.findFact('membership.left'));
  up.signal('SIGINT');
  expect(await up.ended()).toBe(1);
  await expect.poll(() => processesWith(file), { timeout: 30_000 }).toEqual([]);
});

test('if `greenwave up` is killed, its district shuts down and can be started again', {
  tags: ['long', 'linux'],
  timeout: 120_000,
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
])(
  'the imported network $name runs',
  { tags: 'long', timeout: 90_000 },
  async ({ name, count }) => {
    const net = externalData(`scenarios/${name}/${name}.net.xml`);
    const file = sandbox.path(`${name}.json`);
    const imported = sandbox.start('import', net, '-o', file);
    expect(await imported.ended()).toBe(0);
    const up = sandbox.start('up', file, '--json');
    await waitUntilRunning(up, count);
    up.signal('SIGINT');
    expect(await up.ended(45_000)).toBe(0);
    expect(up.lines.at(-1)).toMatchObject({ kind: 'summary', unsafe: 0 });
  },
);

test('greenwave status shows the view, the leader and the commit index without joining the cluster', {
  tags: 'long',
  timeout: 60_000,
}, async () => {
  const run = await startDistrict(sandbox, crossroads(3, discoveryPort(11)));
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

test('a node that is described only in its own district file joins a running district and then leaves', {
  tags: 'long',
  timeout: 90_000,
}, async () => {
  const port = discoveryPort(10);
  const run = await startDistrict(sandbox, crossroads(3, port));
  const own = { ...crossroads(3, port), intersections: [crossroad(7)], links: [] };
  const file = sandbox.file('seventh.json', own);
  const lamps = sandbox.start('lamps', file, '--json');
  const seventh = sandbox.start('node', file, 'n7', '--json');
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
