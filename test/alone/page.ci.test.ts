/**
 * Tests the web UI server over real connections: which clients may connect, which messages it
 * accepts, and how it handles slow clients.
 */
import { once } from 'node:events';
import { request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { NETWORK_ACTIONS } from '../../cli/up/fault-controller.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import type { ServerMessage } from '../../visualizer/model/stream-messages.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { crossroads } from '../e2e/crossroads.ts';
import { beatsOf, expectBeats } from '../e2e/heartbeats.ts';
import { commitManyPlans } from '../e2e/many-plans.ts';
import { discoveryPort, type Process, Sandbox } from '../e2e/processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const startUp = async (
  portIndex: number,
  nodes = 1,
  name = 'crossroads',
): Promise<{ up: Process; url: URL; token: string }> => {
  const file = sandbox.file(`${name}.json`, crossroads(nodes, discoveryPort(portIndex), name));
  const up = sandbox.start('up', file, '--json', '--page-port', '0');
  const printedUrl = await up.until('the web UI URL', () => /Web UI: (\S+)/.exec(up.stderr)?.[1]);
  const url = new URL(printedUrl);
  const token = new URLSearchParams(url.hash.slice(1)).get('token') ?? '';
  expect(token.length).toBeGreaterThan(20);
  return { up, url, token };
};

/** Sends an HTTP request and resolves with the status, headers and body of the response. */
const sendRequest = (url: URL, path: string, options: { method?: string; headers?: object } = {}) =>
  new Promise<{ status: number; headers: NodeJS.Dict<string | string[]>; body: string }>(
    (resolve, reject) => {
      const { method = 'GET', headers = {} } = options;
      const { hostname: host, port } = url;
      const outgoing = request(
        { host, port, path, method, headers: { ...headers } },
        (response) => {
          let body = '';
          response.on('data', (data) => {
            body += String(data);
          });
          response.on('end', () =>
            resolve({ status: response.statusCode ?? 0, headers: response.headers, body }),
          );
        },
      );
      outgoing.on('error', reject).end();
    },
  );

const stream = (url: URL, headers: Record<string, string> = {}) =>
  new WebSocket(`ws://${url.host}/stream`, { headers });

/** Resolves with the first server message that matches the predicate. */
const waitForMessage = (socket: WebSocket, matches: (message: ServerMessage) => boolean) =>
  new Promise<ServerMessage>((resolve, reject) => {
    socket.on('message', (data) => {
      const message = JSON.parse(String(data)) as ServerMessage;
      if (matches(message)) resolve(message);
    });
    socket.on('close', (code) => reject(new Error(`closed: ${code}`)));
    socket.on('error', reject);
  });

test('the web UI is served only under its own host name, with a strict content security policy', async () => {
  const { url } = await startUp(1);
  const page = await sendRequest(url, '/');
  expect(page.status).toBe(200);
  expect(page.body).toContain('name="greenwave" content="live"');
  expect(page.body).not.toContain('token');
  const policy = String(page.headers['content-security-policy']);
  expect(policy).toContain("default-src 'none'");
  expect(policy).not.toMatch(/unsafe|\*/);
  expect(page.headers['x-content-type-options']).toBe('nosniff');
  const statuses = await Promise.all([
    sendRequest(url, '/', { headers: { host: 'evil.example' } }),
    sendRequest(url, '/', { headers: { host: `evil.example:${url.port}` } }),
    sendRequest(url, '/', { method: 'POST' }),
    sendRequest(url, '/../package.json'),
    sendRequest(url, '/%2e%2e/package.json'),
  ]);
  expect(statuses.map(({ status }) => status)).toEqual([403, 403, 405, 404, 404]);
  for (const { headers } of statuses) {
    expect(headers['x-content-type-options']).toBe('nosniff');
    expect(headers['content-security-policy']).toContain("frame-ancestors 'none'");
  }
  // A client that never completes its request is disconnected.
  const slow = connect(Number(url.port), url.hostname);
  slow.write('GET / HTTP/1.1\r\nHost:');
  await once(slow.resume(), 'close');
});

test('connections over the limit are closed, and new ones are accepted after others disconnect', async () => {
  const { url } = await startUp(9, 1);
  const all = Array.from({ length: 140 }, () => connect(Number(url.port), url.hostname).resume());
  for (const socket of all) socket.on('error', () => {});
  await expect.poll(() => all.filter(({ closed }) => closed).length).toBe(140 - 128);
  for (const socket of all) socket.destroy();
  await expect
    .poll(() =>
      sendRequest(url, '/').then(
        ({ status }) => status,
        () => 0,
      ),
    )
    .toBe(200);
});

test('the WebSocket stream rejects cross-origin requests and unexpected Host headers', async () => {
  const { url } = await startUp(2);
  const rejectionStatus = async (headers: Record<string, string>) => {
    const [, response] = await once(stream(url, headers), 'unexpected-response');
    return (response as { statusCode: number }).statusCode;
  };
  expect(await rejectionStatus({ origin: 'http://evil.example' })).toBe(403);
  expect(await rejectionStatus({ origin: 'null' })).toBe(403);
  expect(await rejectionStatus({ host: 'evil.example' })).toBe(403);
  const socket = stream(url, { origin: url.origin });
  expect(await waitForMessage(socket, ({ kind }) => kind === 'began')).toMatchObject({
    can: ['kill', 'restart', 'stop', 'stall', 'preempt', ...NETWORK_ACTIONS, 'demand'],
  });
  socket.close();
});

test('an action requires the token, an existing node and a valid process state', async () => {
  const { up, url, token } = await startUp(3);
  const socket = stream(url);
  await waitForMessage(socket, ({ kind }) => kind === 'began');
  await up.until('the node to start', () => up.lines.some(({ kind }) => kind === 'process'));
  let tickets = 0;
  const act = async (action: object, by: string) => {
    const ticket = ++tickets;
    socket.send(JSON.stringify({ kind: 'act', ticket, token: by, action }));
    const message = await waitForMessage(
      socket,
      (one) => one.kind === 'acted' && one.ticket === ticket,
    );
    return (message as { problem?: string }).problem;
  };
  const kill = { kind: 'kill', node: 'n1' };
  expect(await act(kill, '')).toContain('token');
  expect(await act(kill, `${token}x`)).toContain('token');
  expect(await act({ kind: 'kill', node: 'lamps' }, token)).toBe(
    'node lamps is not managed by this process',
  );
  expect(await act({ kind: 'heal' }, '')).toContain('token');
  expect(await act({ kind: 'restart', node: 'n1' }, token)).toBe('n1 is already running');
  expect(await act({ kind: 'stall', node: 'n1', forS: 0.3 }, token)).toBeUndefined();
  await up.until('the node to resume', () =>
    up.lines.some((line) => line.kind === 'process' && line.standing === 'continued'),
  );
  expect(await act(kill, token)).toBeUndefined();
  await up.until('the node to exit', () =>
    up.lines.some((line) => line.kind === 'process' && line.standing === 'ended'),
  );
  expect(await act(kill, token)).toBe('n1 is not running');
  socket.close();
});

test('a client that sends invalid, oversized or too many messages is disconnected without affecting others', async () => {
  const { url } = await startUp(4);
  const good = stream(url);
  await waitForMessage(good, ({ kind }) => kind === 'began');
  const closed = async (send: (socket: WebSocket) => void) => {
    const socket = stream(url);
    await once(socket, 'open');
    send(socket);
    const [code] = await once(socket, 'close');
    return code as number;
  };
  const action = JSON.stringify({
    kind: 'act',
    ticket: 1,
    token: '',
    action: { kind: 'kill', node: 'n1' },
  });
  expect(await closed((socket) => socket.send('{"kind":'))).toBe(1008);
  expect(await closed((socket) => socket.send(action.replace('"kill"', '"format"')))).toBe(1008);
  expect(await closed((socket) => socket.send(Buffer.from(action)))).toBe(1008);
  expect(await closed((socket) => socket.send('x'.repeat(20_000)))).toBe(1009);
  const flood = (socket: WebSocket) => {
    for (let k = 0; k < 40; k += 1) socket.send(action);
  };
  expect(await closed(flood)).toBe(1008);
  await waitForMessage(good, ({ kind }) => kind === 'lines');
  good.close();
});

test('a client receives a history that is larger than its buffer', async () => {
  const journal = new PageStream(createDistrict(1), 'actions are disabled in this test');
  const [count, message] = [50_000, 'x'.repeat(1_000)];
  for (let t = 0; t < count; t += 1) journal.append({ t, node: 'n1', kind: 'error', message });
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('connection', (page) => journal.join(page));
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as { port: number }).port}/`);
  let receivedCount = 0;
  client.on('message', (data) => {
    const received = JSON.parse(String(data)) as ServerMessage;
    if (received.kind === 'backlog') receivedCount += received.lines.length;
  });
  await expect.poll(() => receivedCount, { timeout: 30_000 }).toBe(count);
  journal.close();
  server.close();
});

test('a client that does not read is disconnected, while another client receives every line', async () => {
  const journal = new PageStream(createDistrict(1), 'actions are disabled in this test');
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  server.on('connection', (page) => journal.join(page));
  const good = new WebSocket(`ws://127.0.0.1:${port}/`);
  let lines = 0;
  good.on('message', (data) => {
    const message = JSON.parse(String(data)) as ServerMessage;
    if (message.kind === 'lines') lines += message.lines.length;
  });
  await once(good, 'open');
  const stalled = await connectWithoutReading(port);
  while (journal.pages < 2) await new Promise(setImmediate);
  const line: JournalLine = { t: 1, node: 'n1', kind: 'error', message: 'x'.repeat(2_000) };
  let publishedCount = 0;
  while (journal.pages === 2 && publishedCount < 100_000) {
    for (let k = 0; k < 500; k += 1) journal.append({ ...line, t: publishedCount + k });
    publishedCount += 500;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  expect(journal.pages).toBe(1);
  await expect.poll(() => lines, { timeout: 30_000 }).toBe(publishedCount);
  stalled.destroy();
  good.close();
  journal.close();
  server.close();
});

test('heartbeats stay on schedule while connected clients do not read', async () => {
  const { up, url } = await startUp(6, 5);
  const { up: other } = await startUp(8, 3, 'unwatched');
  await up.fact('replica.committed', ({ command }) => command.kind === 'plan.adopt');
  const stalled = await Promise.all([
    connectWithoutReading(Number(url.port)),
    connectWithoutReading(Number(url.port)),
  ]);
  await commitManyPlans(crossroads(5, discoveryPort(6)), 300);
  const [from, otherFrom] = [up.lines.length, other.lines.length];
  const peers = ['n1', 'n2', 'n3', 'n4'];
  await up.until(
    '60 heartbeats from each peer',
    () => {
      const lines = up.lines.slice(from);
      return peers.every((peer) => beatsOf(lines, 'n5', peer).length >= 60);
    },
    60_000,
  );
  expectBeats(
    { lines: up.lines.slice(from), by: 'n5', peers },
    { lines: other.lines.slice(otherFrom), by: 'n3', peers: ['n1', 'n2'] },
  );
  const lost = up.lines.filter(
    (line) => line.kind === 'fact' && line.event.type === 'membership.left',
  );
  expect(lost).toEqual([]);
  // The stalled clients are still connected, and have read only the first few bytes.
  for (const { destroyed, bytesRead } of stalled) {
    expect(destroyed).toBe(false);
    expect(bytesRead).toBeLessThan(100_000);
  }
  for (const socket of stalled) socket.destroy();
});

test('a client can request preemption along a route, and gets an error for an unknown intersection', async () => {
  const { up, url, token } = await startUp(7, 3);
  const socket = stream(url);
  await waitForMessage(socket, ({ kind }) => kind === 'began');
  await up.fact('election.elected');
  const act = async (route: object[], ticket: number) => {
    const action = { kind: 'preempt', route, forS: 10 };
    socket.send(JSON.stringify({ kind: 'act', ticket, token, action }));
    const message = await waitForMessage(
      socket,
      (one) => one.kind === 'acted' && one.ticket === ticket,
    );
    return (message as { problem?: string }).problem;
  };
  const stop = (intersection: string) => ({ intersection, group: 'NS' });
  expect(await act([stop('x1'), stop('x2')], 1)).toBeUndefined();
  for (const intersection of ['x1', 'x2']) {
    // The response may arrive before the journal lines, which use separate pipes.
    await up.fact(
      'replica.committed',
      ({ command }) => command.kind === 'preempt.call' && command.intersection === intersection,
    );
  }
  expect(await act([stop('x9')], 2)).toContain(
    'unknown intersection x9; the district has x1, x2, x3',
  );
  socket.close();
});

/** Opens a WebSocket stream and never reads from it. */
const connectWithoutReading = async (port: number): Promise<Socket> => {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  const head = [
    'GET /stream HTTP/1.1',
    `Host: 127.0.0.1:${port}`,
    'Upgrade: websocket',
    'Connection: Upgrade',
    'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==',
    'Sec-WebSocket-Version: 13',
  ];
  socket.write(`${head.join('\r\n')}\r\n\r\n`);
  socket.pause();
  return socket;
};
