/**
 * Tests authentication with real processes. Unauthenticated messages, messages with the wrong key
 * and replays are rejected and logged in a single line. Operator commands require a separate
 * operator key. Keys can be rotated while the nodes are running.
 */
import { createSocket, type Socket } from 'node:dgram';
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import type { KeyFile } from '../../runtime/keys/shared/shared-key-file.ts';
import { nextPort } from '../ports.ts';
import { relaxedCrossroads } from './crossroads.ts';
import { type RunningDistrict, startDistrict } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
const port = discoveryPort(3);
const keys = { node: sandbox.path('town.key'), operator: sandbox.path('town.operator.key') };
const otherKey = sandbox.path('other.key');
let run: RunningDistrict;
let socket: Socket;

const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start(...args);
  const code = await process.ended(80_000);
  return { code, stderr: process.stderr, stdout: process.stdout };
};

beforeAll(async () => {
  expect((await greenwave('key', keys.node)).code).toBe(0);
  expect((await greenwave('key', otherKey, '--no-operator')).code).toBe(0);
  run = await startDistrict(sandbox, relaxedCrossroads(3, port, 'keyed'), () => [
    '--key-file',
    keys.node,
  ]);
  socket = createSocket({ type: 'udp4', reuseAddr: true });
  await new Promise<void>((resolve) =>
    socket.bind({ port, address: discoveryDefault.address }, resolve),
  );
  socket.addMembership(discoveryDefault.address, '127.0.0.1');
  socket.setMulticastInterface('127.0.0.1');
});
afterAll(async () => {
  socket.close();
  await sandbox.clear();
});

const nodes = () => [...run.nodes.values()];
const refusalsIn = ({ lines }: Process, since: number) =>
  lines.slice(since).flatMap((line) => (line.kind === 'refused' ? [line.reason] : []));
const markJournals = () => nodes().map((node) => ({ node, since: node.lines.length }));

/**
 * Returns the cluster events that a node has logged, such as joins, departures, elections and
 * suspicions.
 */
const changesIn = ({ lines }: Process, since: number) =>
  lines.slice(since).flatMap((line) => {
    if (line.kind !== 'fact') return [];
    return /^(membership|election|genesis|detector|merge)\./.test(line.event.type)
      ? [JSON.stringify(line.event)]
      : [];
  });

describe('an unauthorised peer', () => {
  test.each([
    ['without a key', [], /the message has no MAC/, /it requires a key: add --key-file FILE\./],
    [
      'with the wrong key',
      ['--key-file', otherKey],
      /a key that this node does not have/,
      /it uses different keys: pass one of its keys/,
    ],
  ])(
    '%s is ignored, cannot join, and is logged in a single line',
    async (_, options, reason, remedy) => {
      const marks = markJournals();
      const file = sandbox.file('stranger.json', {
        ...relaxedCrossroads(4, port, 'keyed'),
        discovery: { port, tcpPort: nextPort() },
      });
      const unauthorisedNode = sandbox.start('node', file, 'n4', '--no-data', '--json', ...options);
      for (const { node, since } of marks) {
        await node.until('a rejection', () =>
          refusalsIn(node, since).some((one) => reason.test(one)),
        );
      }
      await unauthorisedNode.until(
        'a rejection by the unauthorised node',
        () => refusalsIn(unauthorisedNode, 0).length > 0,
      );
      unauthorisedNode.signal('SIGTERM');
      await unauthorisedNode.ended();
      for (const { node, since } of marks) expect(changesIn(node, since)).toEqual([]);
      const status = await greenwave('status', run.file, '--for', '1', ...options);
      expect(status.code).toBe(1);
      expect(status.stdout.replace(/\s+/g, ' ')).toMatch(remedy);
    },
    60_000,
  );

  test('that replays the messages of a dead node has all of them rejected, and is logged in a single line', async () => {
    const recorded: Buffer[] = [];
    const record = (bytes: Buffer) => {
      if (bytes.includes('"sender_id":"n3"')) recorded.push(bytes);
    };
    socket.on('message', record);
    const [one] = nodes() as [Process];
    const last = run.nodes.get('n3') as Process;
    await one.until('enough recorded messages', () => recorded.length > 20);
    socket.off('message', record);
    last.signal('SIGKILL');
    const others = nodes().filter((node) => node !== last);
    for (const node of others) await node.fact('membership.left', ({ peer }) => peer === 'n3');
    // Restart n2, so that one node has never seen the messages that are about to be replayed.
    const previousN2 = run.nodes.get('n2') as Process;
    previousN2.signal('SIGTERM');
    await previousN2.ended();
    const restarted = run.start('n2');
    await restarted.fact('membership.joined', ({ peer }) => peer === 'n1');
    await one.fact(
      'membership.joined',
      ({ peer, peerIncarnation }) => peer === 'n2' && peerIncarnation > 0,
    );
    const marks = [one, restarted].map((node) => ({ node, since: node.lines.length }));
    const isReported = () =>
      marks.every(({ node, since }) =>
        refusalsIn(node, since).some((one) =>
          /more duplicate messages|has not responded to freshness challenges/.test(one),
        ),
      );
    for (let round = 0; round < 30 && !(round >= 5 && isReported()); round += 1) {
      for (const bytes of recorded) socket.send(bytes, port, discoveryDefault.address);
      const beats = one.lines.length;
      await one.until(
        'several heartbeats',
        () => one.lines.slice(beats).filter((line) => line.kind === 'said').length > 3,
      );
    }
    expect(isReported()).toBe(true);
    for (const { node, since } of marks) {
      expect(changesIn(node, since).filter((text) => text.includes('"n3"'))).toEqual([]);
      const received = node.lines
        .slice(since)
        .filter((line) => line.kind === 'heard' && line.peer === 'n3');
      expect(received).toEqual([]);
    }
    const back = run.start('n3');
    await back.fact('membership.joined', ({ peer }) => peer === 'n1');
    (run.nodes as Map<string, Process>).set('n2', restarted).set('n3', back);
  });
});

describe('an operator', () => {
  const call = (...options: readonly string[]) =>
    greenwave('preempt', 'x1', 'NS', run.file, '--for', '5', ...options);

  test('can commit a preemption with the operator key, but not with the node key', async () => {
    const byNode = await call('--key-file', keys.node);
    expect(byNode.code).toBe(2);
    expect(byNode.stderr).toContain('requires the operator key');
    const byOperator = await call('--key-file', keys.operator);
    expect(byOperator).toMatchObject({ code: 0, stderr: '' });
  });

  test('without a key gets an explanation of why no district was found', async () => {
    const { code, stderr } = await call();
    expect(code).toBe(2);
    expect(stderr).toMatch(
      /no node of the district keyed responds\. A district was found, but it requires a key: add --key-file/,
    );
  });
});

test('a non-loopback interface requires a key or --insecure', async () => {
  const options = ['--interface', '192.0.2.1'];
  for (const args of [
    ['node', run.file, 'n1'],
    ['up', run.file],
    ['status', run.file],
    ['preempt', 'x1', 'NS', run.file],
  ]) {
    const { code, stderr } = await greenwave(...args, ...options);
    expect({ code, stderr }).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--insecure'),
    });
  }
});

/** Copies of the key files from before the rotation. */
const before = [sandbox.path('before.key'), sandbox.path('before.operator.key')] as const;

test('keys are rotated while the nodes are running, and no node leaves the cluster', async () => {
  copyFileSync(keys.node, before[0]);
  copyFileSync(keys.operator, before[1]);
  const marks = markJournals();
  for (const step of [1, 2, 3]) {
    expect((await greenwave('key', 'rotate', keys.node, keys.operator)).code).toBe(0);
    for (const { node, since } of marks) {
      await node.until(
        `step ${step}`,
        () => node.lines.slice(since).filter(({ kind }) => kind === 'error').length === step,
      );
    }
  }
  for (const { node, since } of marks) {
    expect(changesIn(node, since)).toEqual([]);
    const received = node.lines.length;
    await node.until(
      'heartbeats authenticated with the new key',
      () => node.lines.slice(received).filter((line) => line.kind === 'heard').length > 5,
    );
  }
});

/** Returns a secret in every encoding in which it could appear in the output. */
const encodingsOf = (secret: string): Buffer[] => {
  const bytes = Buffer.from(secret, 'base64url');
  const base64 = bytes.toString('base64').replace(/=+$/, '');
  const hex = bytes.toString('hex');
  const texts = [secret, base64, hex, hex.toUpperCase(), bytes.join(','), bytes.join(', ')];
  return [bytes, ...texts.map((text) => Buffer.from(text))];
};

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

test('a key appears only in its key file, and not in any journal, error, store, process list, environment or web UI response', async () => {
  const watch = sandbox.start('watch', run.file, '--key-file', keys.node, '--page-port', '0');
  const page = /http:\/\/127\.0\.0\.1:\d+/;
  const findUrl = () => page.exec(watch.stdout + watch.stderr) ?? undefined;
  const [origin] = await watch.until('the web UI URL', findUrl);
  const streamed: string[] = [];
  const stream = new WebSocket(`${origin.replace('http', 'ws')}/stream`);
  stream.on('message', (data) => streamed.push(String(data)));
  await expect.poll(() => streamed.length, { timeout: 20_000 }).toBeGreaterThan(20);
  stream.close();
  const status = await greenwave('status', run.file, '--json', '--key-file', keys.operator);
  expect(status.code).toBe(0);
  const locations = new Map<string, Buffer>([
    ['the web UI', Buffer.from(await (await fetch(origin)).arrayBuffer())],
    ['the web UI stream', Buffer.from(streamed.join('\n'))],
  ]);
  for (const process of sandbox.processes) {
    const { pid, stdout, stderr } = process;
    locations.set(`output of ${pid}`, Buffer.from(stdout + stderr));
    if (process.code !== undefined) continue;
    for (const file of ['cmdline', 'environ']) {
      locations.set(`${file} of ${pid}`, readFileSync(`/proc/${pid}/${file}`));
    }
  }
  for (const file of filesIn(sandbox.folder)) {
    if (!file.endsWith('.key')) locations.set(file, readFileSync(file));
  }
  const secrets = [...before, keys.node, keys.operator, otherKey].flatMap((file) => {
    const { district, operator } = JSON.parse(readFileSync(file, 'utf8')) as KeyFile;
    return [...district.map(({ secret }) => secret), operator?.private ?? []].flat();
  });
  expect(new Set(secrets).size).toBe(4);
  const found = [...locations].filter(([, content]) =>
    secrets.flatMap(encodingsOf).some((encoding) => content.includes(encoding)),
  );
  expect(found.map(([location]) => location)).toEqual([]);
  // Confirm that the search for leaked secrets finds one that was inserted on purpose.
  const [secret = ''] = secrets;
  const planted = Buffer.concat([Buffer.from('x'), Buffer.from(secret, 'base64url')]);
  expect(encodingsOf(secret).some((encoding) => planted.includes(encoding))).toBe(true);
});
