/**
 * Checks that nodes reject mismatched cluster configurations, other districts, malformed messages
 * and invalid district files, and that they report mismatched intersections.
 */
import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { crossroad, crossroads, relaxedCrossroads } from './crossroads.ts';
import { startDistrict, viewOf, waitForPeers } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const waitForRejection = (process: Process, text: RegExp) =>
  process.until(`a rejection matching ${text}`, () =>
    process.lines.find((line) => line.kind === 'refused' && text.test(line.reason)),
  );

test('a node with a different cluster configuration is rejected, and both sides report the differing value', async () => {
  const run = await startDistrict(sandbox, crossroads(2, discoveryPort(5)));
  const { beatMs } = lan();
  const other: DistrictFile = {
    ...run.district,
    intersections: [crossroad(7)],
    links: [],
    timing: { beatMs: beatMs + 1 },
  };
  const mismatchedNode = sandbox.start('node', sandbox.file('other.json', other), 'n7', '--json');
  await waitForRejection(
    mismatchedNode,
    new RegExp(`timing.beatMs: ${beatMs} instead of ${beatMs + 1}\\b`),
  );
  for (const node of run.nodes.values()) {
    await waitForRejection(
      node,
      new RegExp(`timing.beatMs: ${beatMs + 1} instead of ${beatMs}\\b`),
    );
    expect([...viewOf(node)]).not.toContain('n7');
  }
  expect(mismatchedNode.code).toBeUndefined();
});

test('a node with a different description of its intersection stays a member, and its alarm names the difference and the remedy', async () => {
  const run = await startDistrict(sandbox, crossroads(3, discoveryPort(6)));
  const stopped = run.nodes.get(run.leader === 'n3' ? 'n2' : 'n3') as Process;
  const id = run.leader === 'n3' ? 'n2' : 'n3';
  stopped.signal('SIGKILL');
  await stopped.ended();
  const changed: DistrictFile = structuredClone(run.district);
  const index = changed.intersections.findIndex(({ node }) => node === id);
  for (const group of changed.intersections[index]?.groups ?? []) group.amberS = 4;
  const restarted = sandbox.start('node', sandbox.file('changed.json', changed), id, '--json');
  const alarm = await restarted.until('the alarm', () =>
    restarted.lines.find((line) => line.kind === 'alarm' && line.alarm === 'descriptionDiffers'),
  );
  expect(alarm).toMatchObject({
    standing: 'raised',
    reason: expect.stringMatching(/greenwave change .*amberS: 1 → 4/),
  });
  await waitForPeers(restarted, 2);
  expect([...viewOf(run.nodes.get(run.leader) as Process)]).toContain(id);
});

test('two districts on the same network do not interfere with each other', async () => {
  const port = discoveryPort(7);
  const first = await startDistrict(sandbox, relaxedCrossroads(2, port, 'first'));
  const second = await startDistrict(sandbox, relaxedCrossroads(2, port, 'second'));
  for (const { nodes } of [first, second]) {
    for (const [id, node] of nodes) {
      expect([...viewOf(node)]).toEqual(['n1', 'n2'].filter((other) => other !== id));
      expect(node.lines.filter(({ kind }) => kind === 'refused')).toEqual([]);
      expect(node.findFact('election.lost')).toBeUndefined();
    }
  }
});

test('malformed messages on every port are rejected and logged, and no node stops', async () => {
  const port = discoveryPort(8);
  const { nodes } = await startDistrict(sandbox, crossroads(2, port));
  const marks = [...nodes.values()].map((node) => ({ node, mark: node.lines.length }));
  const header = { sender_id: 'x', timestamp: 1, group: '', incarnation: 1, counter: 1 };
  const malformed = [
    'not JSON',
    '{}',
    '[]',
    'null',
    JSON.stringify({ ...header, type: 'xstate.stop', payload: {} }),
    JSON.stringify({ ...header, type: 'membership.announce', payload: { district: 7 } }),
    JSON.stringify({ ...header, type: '__proto__', payload: {} }),
    'x'.repeat(60_000),
  ];
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  socket.setMulticastInterface('127.0.0.1');
  for (const text of malformed) socket.send(text, port, discoveryDefault.address);
  const { port: tcpPort } = await (nodes.get('n1') as Process).fact('wire.opened');
  const call = connect(tcpPort, '127.0.0.1');
  call.on('error', () => {});
  call.write(`${malformed.slice(0, 7).join('\n')}\n`);
  for (const { node, mark } of marks) {
    for (const reason of [
      /not JSON/,
      /malformed header/,
      /unknown type "xstate.stop"/,
      /malformed membership.announce/,
      /exceeds the limit of 1400/,
    ]) {
      await waitForRejection(node, reason);
    }
    // The node still sends heartbeats after it has received the malformed messages.
    await node.until('a heartbeat', () =>
      node.lines.slice(mark).some((line) => line.kind === 'said' && line.type === 'detector.beat'),
    );
    expect(node.code).toBeUndefined();
    expect(node.lines.slice(mark).filter(({ kind }) => kind === 'error')).toEqual([]);
  }
  call.destroy();
  socket.close();
});

test('an invalid district file is reported with every problem and its location, and nothing starts', async () => {
  const bad = structuredClone(crossroads(2, 5007)) as unknown as {
    intersections: { id: string; groups: { amberS: number }[]; stages: unknown[]; zork?: number }[];
  };
  const [x1, x2] = bad.intersections;
  if (!x1 || !x2) throw new Error('expected two intersections');
  x1.zork = 1;
  x1.stages = [{ id: 'all', green: ['NS', 'EW'] }];
  x2.stages = [{ id: 'ns', green: ['SN'] }];
  const [group] = x2.groups;
  if (group) group.amberS = 0;
  const file = sandbox.file('bad.json', JSON.stringify(bad, null, 2));
  const commands = [
    ['up', file],
    ['node', file, 'n1'],
    ['lamps', file],
    ['change', 'x1', file],
  ];
  for (const args of commands) {
    const process = sandbox.start(...args);
    expect(await process.ended()).toBe(2);
    expect(process.stdout).toBe('');
    expect(process.stderr).toMatch(/bad\.json:\d+:\d+ intersections\[0\]\.zork: unknown key/);
    expect(process.stderr).toMatch(
      /bad\.json:\d+:\d+ intersections\[0\]\.stages\[0\]\.green\[1\]: EW conflicts with NS/,
    );
    expect(process.stderr).toMatch(
      /bad\.json:\d+:\d+ intersections\[1\]\.stages\[0\]\.green\[0\]: no group SN/,
    );
    expect(process.stderr).toMatch(
      /bad\.json:\d+:\d+ intersections\[1\]\.groups\[0\]\.amberS: must be > 0/,
    );
  }
});
