/**
 * Tests the Stately inspector with real nodes. Checks the messages that the `@statelyai/inspect`
 * receiver gets from five processes, and that a stalled, malicious or missing inspector does not
 * affect a node.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { type AnyMachineSnapshot, createMachine } from 'xstate';
import { nodeMachine, nodeMachines } from '../../../machines/node.ts';
import { INSPECTOR_HEADER } from '../../../runtime/district/inspector-client.ts';
import { crossroads, relaxedCrossroads } from '../crossroads.ts';
import { startDistrict } from '../district.ts';
import { beatsOf, expectBeats } from '../heartbeats.ts';
import { commitManyPlans } from '../many-plans.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { type ReceivedMessageOf, Receiver } from './inspector-receiver.ts';

const ACTORS_PER_NODE = 6 + Object.keys(nodeMachines).length;
let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

interface Listening {
  readonly kind: 'listening';
  readonly stream: string;
  readonly page: string;
}

/** With its own temporary directory, the inspector finds no live feeds, such as those of other tests. */
const launchInspector = (...args: string[]) =>
  sandbox.launch(['inspect', ...args], { env: { TMPDIR: sandbox.folder } });

/** Starts `greenwave inspect`, and returns the process and its stream URL. */
const startInspector = async () => {
  const inspect = launchInspector('--port', '0', '--json');
  const lines = () => inspect.lines as unknown as { kind: string }[];
  const listening = await inspect.until('the inspector to listen', () =>
    lines().find(({ kind }) => kind === 'listening'),
  );
  return { inspect, lines, ...(listening as Listening) };
};

const isLeading = (message: ReceivedMessageOf<'@xstate.snapshot'>) =>
  message.sessionId.endsWith('/election') &&
  JSON.stringify((message.snapshot as AnyMachineSnapshot).value).includes('"leader"');

test('the inspector shows all machines of five nodes, the leader, its failure and the next leader', async () => {
  const { stream } = await startInspector();
  const run = await startDistrict(sandbox, relaxedCrossroads(5, discoveryPort(13)), () => [
    '--inspect',
    stream,
  ]);
  const receiver = new Receiver(stream);
  const { sessionId: leading } = await receiver.until('@xstate.snapshot', isLeading);
  expect(leading).toBe(`crossroads/${run.leader}/election`);

  const listDefinitions = () => receiver.messagesOf('@xstate.actor');
  await receiver.until('@xstate.actor', () => listDefinitions().length >= 5 * ACTORS_PER_NODE);
  const definitions = listDefinitions();
  expect(new Set(definitions.map(({ sessionId }) => sessionId)).size).toBe(definitions.length);
  for (const { sessionId, definition = '', rootId } of definitions) {
    const [, node, name = ''] = sessionId.split('/');
    expect(rootId).toBe(`crossroads/${node}/node`);
    const rebuilt = createMachine(JSON.parse(definition));
    const machine = { node: nodeMachine, ...nodeMachines }[name as keyof typeof nodeMachines];
    if (machine) expect(rebuilt.events).toEqual(machine.events);
  }

  const [third = ''] = [...run.nodes.keys()].filter((node) => node !== run.leader);
  const across = await receiver.until(
    '@xstate.event',
    ({ sessionId, sourceId }) =>
      sessionId === `crossroads/${third}/wire` && sourceId === `crossroads/${run.leader}/wire`,
  );
  expect(across.event).toMatchObject({ from: run.leader });

  const before = receiver.messages.length;
  run.nodes.get(run.leader)?.signal('SIGKILL');
  const dead = await receiver.until(
    '@xstate.snapshot',
    ({ sessionId, snapshot }) => sessionId === leading && snapshot.status === 'stopped',
    before,
  );
  expect(dead.event.type).toBe('inspector.lost');
  const next = await receiver.until(
    '@xstate.snapshot',
    (message) => isLeading(message) && message.sessionId !== leading,
    before,
  );
  const [, nextLeader = ''] = next.sessionId.split('/');
  const witness = run.nodes.get(nextLeader) as Process;
  await witness.fact('election.elected', ({ leader }) => leader === nextLeader);

  run.start(run.leader);
  const isRestartedActor = ({ sessionId }: { sessionId: string }) => sessionId === leading;
  await receiver.until('@xstate.actor', isRestartedActor, receiver.messages.indexOf(dead));
});

test('greenwave up forwards --inspect to its nodes, and each node reports a missing inspector once', async () => {
  const { inspect, lines, stream } = await startInspector();
  const file = sandbox.file('two.json', crossroads(2, discoveryPort(14)));
  const up = sandbox.start('up', file, '--json', '--inspect', stream);
  await inspect.until(
    'two nodes',
    () => lines().filter(({ kind }) => kind === 'nodeCame').length === 2,
  );
  inspect.signal('SIGTERM');
  expect(await inspect.ended()).toBe(0);
  const reportingNodes = () =>
    up.lines.flatMap((line) =>
      line.kind === 'error' && line.message.includes('cannot reach an inspector')
        ? [line.node]
        : [],
    );
  await up.until('an error from each node', () => reportingNodes().length >= 2);
  // Wait long enough for each node to retry its connection to the inspector.
  const { t = 0 } = up.lines.at(-1) ?? {};
  await up.until('five seconds to pass', () => (up.lines.at(-1)?.t ?? 0) > t + 5000);
  expect(reportingNodes().toSorted()).toEqual(['n1', 'n2']);
  const { port } = new URL(stream);
  const second = launchInspector('--port', port, '--json');
  await second.until(
    'both nodes to reconnect',
    () => second.lines.filter(({ kind }) => (kind as string) === 'nodeCame').length === 2,
  );
  up.signal('SIGTERM');
  expect(await up.ended()).toBe(0);
});

test('a port in use and an invalid URL are reported as user errors, with a remedy', async () => {
  const { stream } = await startInspector();
  const second = launchInspector('--port', new URL(stream).port);
  expect(await second.ended()).toBe(2);
  expect(second.stderr).toMatch(/already in use.*--port/);
  const file = sandbox.file('one.json', crossroads(1, discoveryPort(15)));
  const node = sandbox.start('node', '--inspect', file, 'n1');
  expect(await node.ended()).toBe(2);
  expect(node.stderr).toMatch(/--inspect.*must begin with ws:/);
});

/** Starts a fake inspector server for nodes to connect to. */
const startFakeInspector = async (onConnection: (socket: import('ws').WebSocket) => void) => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('headers', (headers) => headers.push(`${INSPECTOR_HEADER}: 1`));
  server.on('connection', (socket) => {
    socket.on('error', () => {});
    onConnection(socket);
  });
  const { port } = server.address() as AddressInfo;
  const close = () => {
    for (const socket of server.clients) socket.terminate();
    server.close();
  };
  return { url: `ws://127.0.0.1:${port}`, close };
};

const root = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * Runs the `@statelyai/inspect` receiver in a separate process, so that the test can suspend it.
 */
const viewerProcess = (url: string): ChildProcess => {
  const script = `import { createWebSocketReceiver } from '@statelyai/inspect';
    createWebSocketReceiver({ server: ${JSON.stringify(url)} });`;
  const args = ['--input-type=module', '-e', script];
  return spawn(process.execPath, args, { cwd: root, stdio: 'ignore' });
};

test('a stalled viewer does not delay a node’s heartbeats', async () => {
  let read: () => void = () => {};
  const dropped = new Promise<void>((resolve) => {
    read = resolve;
  });
  let resume: () => void = () => {};
  const stalledInspector = await startFakeInspector((socket) => {
    socket.pause();
    socket.on('message', (data) => String(data).includes('inspector.dropped') && read());
    resume = () => socket.resume();
  });
  const { inspect, lines, stream } = await startInspector();
  const urls = new Map([
    ['n1', stalledInspector.url],
    ['n2', stream],
  ]);
  const run = await startDistrict(sandbox, crossroads(5, discoveryPort(12)), (node) => {
    const url = urls.get(node);
    return url === undefined ? [] : ['--inspect', url];
  });
  const viewer = viewerProcess(stream);
  await inspect.until('a viewer', () => lines().some(({ kind }) => kind === 'viewerCame'));
  viewer.kill('SIGSTOP');

  await commitManyPlans(run.district, 600);
  const witness = run.nodes.get('n5') as Process;
  const from = witness.lines.length;
  const peers = ['n1', 'n2', 'n3', 'n4'];
  const count = 60;
  await witness.until(
    'enough heartbeats from each peer',
    () => {
      const lines = witness.lines.slice(from);
      return peers.every((peer) => beatsOf(lines, 'n5', peer).length >= count);
    },
    60_000,
  );
  const beats = { lines: witness.lines.slice(from), by: 'n5' };
  // Nodes n3 and n4 are not connected to the inspector, so their heartbeats serve as the baseline.
  expectBeats({ ...beats, peers: ['n1', 'n2'] }, { ...beats, peers: ['n3', 'n4'] });
  for (const node of run.nodes.values()) {
    expect(node.findFact('membership.left', () => true)).toBeUndefined();
  }
  // Confirm that the inspector client really was stalled: after resuming, it is notified that
  // messages were dropped.
  resume();
  await dropped;
  viewer.kill('SIGKILL');
  stalledInspector.close();
});

test('messages from an inspector neither reach a machine nor harm a node', async () => {
  const stop = JSON.stringify({ type: '@xstate.event', event: { type: 'node.stop' } });
  let connections = 0;
  const hostile = await startFakeInspector((socket) => {
    connections += 1;
    for (const payload of ['{"type":"node.stop"}', stop, 'rubbish', Buffer.alloc(1000)]) {
      socket.send(payload);
    }
    for (let k = 0; k < 100; k += 1) socket.ping();
    // An oversized message makes the node disconnect and reconnect.
    if (connections === 2) socket.send('x'.repeat(2 ** 23));
    if (connections === 3) socket.close(4000);
    else if (connections % 2 === 0) setTimeout(() => socket.terminate(), 200);
  });
  const run = await startDistrict(sandbox, crossroads(3, discoveryPort(9)), () => [
    '--inspect',
    hostile.url,
  ]);
  const [first, ...others] = [...run.nodes.values()] as [Process, ...Process[]];
  await first.until('connections', () => connections >= 9);
  for (const node of [first, ...others]) {
    expect(node.code).toBeUndefined();
    expect(node.findFact('membership.left', () => true)).toBeUndefined();
    const failed = node.lines.filter(
      (line) => line.kind === 'error' && !line.message.includes('cannot reach an inspector'),
    );
    expect(failed).toEqual([]);
  }
  hostile.close();
});
