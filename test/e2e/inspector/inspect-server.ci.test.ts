/**
 * Tests the inspector server with real connections: access control, the messages that late and slow
 * viewers receive, and the disconnection of misbehaving clients.
 */
import { once } from 'node:events';
import { createWebSocketInspector } from '@statelyai/inspect';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type WebSocket from 'ws';
import { createActor, createMachine } from 'xstate';
import { NODE_HEADER } from '../../../runtime/district/inspector-client.ts';
import { type InspectorEvent, InspectorServer } from '../../../visualizer/inspector/server.ts';
import {
  openSocket,
  type ReceivedMessageOf,
  Receiver,
  rejectionStatus,
} from './inspector-receiver.ts';

const MEGABYTE = 2 ** 20;
let server: InspectorServer;
let url: string;
let notices: InspectorEvent[];
let onNotice: () => void;

const startServer = async ({ acceptsApplications = false, keepsHistory = true } = {}) => {
  // Use a new list for each test, because servers from earlier tests may still report
  // disconnections.
  const own: InspectorEvent[] = [];
  notices = own;
  onNotice = () => {};
  server = new InspectorServer({
    bytesMax: keepsHistory ? 8 * MEGABYTE : undefined,
    frame: new URL('http://127.0.0.1:9/inspect?a="b"'),
    acceptsApplications,
    onEvent: (one) => {
      own.push(one);
      onNotice();
    },
  });
  url = `ws://127.0.0.1:${await server.listen(0)}`;
};
beforeEach(() => startServer());
afterEach(() => server.close());

const waitForNotice = async (kind: InspectorEvent['kind']): Promise<InspectorEvent> => {
  for (;;) {
    const found = notices.find((one) => one.kind === kind);
    if (found) return found;
    await new Promise<void>((resolve) => {
      onNotice = resolve;
    });
  }
};

const connectNode = (name: string) =>
  openSocket(url, { headers: { [NODE_HEADER]: encodeURIComponent(name) } });

const message = (type: string, sessionId: string, more: object) =>
  JSON.stringify({ type: `@xstate.${type}`, sessionId, _version: '0', ...more });
const active = { snapshot: { status: 'active', value: 'on' } };
const event = (id: string, k: number, size = 0) =>
  message('event', id, { event: { type: 'tick', k, burden: 'x'.repeat(size) } });

/** Connects a node with one actor, and sends `count` events of `size` bytes. */
const busyNode = async (count: number, size = 0): Promise<WebSocket> => {
  const node = await connectNode('d/n');
  node.send(message('actor', 'd/n/a', { definition: '{}', ...active }));
  node.send(message('snapshot', 'd/n/a', active));
  for (let k = 0; k < count; k += 1) node.send(event('d/n/a', k, size));
  return node;
};

test('a late viewer receives each buffered message once, and then live messages', async () => {
  const node = await busyNode(500);
  const early = new Receiver(url);
  await early.until('@xstate.event', ({ event }) => event['k'] === 499);
  const late = new Receiver(url);
  node.send(event('d/n/a', 500));
  await late.until('@xstate.event', ({ event }) => event['k'] === 500);
  const kinds = late.messages.map(({ type }) => type);
  expect(kinds.filter((type) => type !== '@xstate.event')).toEqual([
    '@xstate.actor',
    '@xstate.snapshot',
  ]);
  const ticks = late.messagesOf('@xstate.event').map(({ event }) => event['k']);
  expect(ticks).toEqual(Array.from({ length: 501 }, (_, k) => k));
});

test('a late viewer receives each actor once and its states in order, after evictions and a reconnection', async () => {
  const early = new Receiver(url);
  const count = 120;
  let node = await busyNode(0);
  for (let k = 1; k <= count; k += 1) {
    if (k === count - 5) {
      node = await connectNode('d/n');
      node.send(message('actor', 'd/n/a', { definition: '{}', snapshot: { value: k - 1 } }));
    }
    node.send(message('snapshot', 'd/n/a', { snapshot: { status: 'active', value: k } }));
    node.send(event('d/n/a', k, 100_000));
    await early.until('@xstate.event', ({ event }) => event['k'] === k);
  }
  const late = new Receiver(url);
  await late.until('@xstate.event', ({ event }) => event['k'] === count);
  expect(late.messagesOf('@xstate.actor')).toEqual([late.messages[0]]);
  const values = late
    .messagesOf('@xstate.snapshot')
    .map(({ snapshot }) => Number(Object(snapshot).value));
  expect(values[0]).toBeGreaterThan(1);
  expect(values.at(-1)).toBe(count);
  expect(values).toEqual(values.toSorted((a, b) => a - b));
  expect(notices.some(({ kind }) => kind === 'dropped')).toBe(false);
});

describe('without a history', () => {
  beforeEach(async () => {
    server.close();
    await startServer({ keepsHistory: false });
  });
  const valuesOf = (receiver: Receiver) =>
    receiver.messagesOf('@xstate.snapshot').map(({ snapshot }) => Object(snapshot).value);
  const openFeed = () => {
    const feed = server.openFeed('d/n');
    const add = (type: string, more: object) => feed.add(Buffer.from(message(type, 'd/n/a', more)));
    add('actor', { definition: '{}', ...active });
    return (value: number, context = '') =>
      add('snapshot', { snapshot: { status: 'active', value, context } });
  };

  test('a late viewer receives the current state, and then every change', async () => {
    const change = openFeed();
    for (const value of [1, 2, 3]) change(value);
    const late = new Receiver(url);
    await late.until('@xstate.snapshot', () => true);
    for (const value of [4, 5]) change(value);
    await expect.poll(() => valuesOf(late)).toEqual([3, 4, 5]);
  });

  test('a viewer that falls behind skips to the current state', async () => {
    const change = openFeed();
    const slow = new Receiver(url);
    await slow.until('@xstate.actor', () => true);
    for (let value = 1; value <= 300; value += 1) change(value, 'x'.repeat(100_000));
    await slow.until('@xstate.snapshot', ({ snapshot }) => Object(snapshot).value === 300);
    expect(valuesOf(slow).at(-2)).toBeLessThan(200);
  });

  test('the full stream of a node replaces its feed', async () => {
    const change = openFeed();
    const node = await connectNode('d/n');
    const viewer = new Receiver(url);
    await viewer.until('@xstate.actor', () => true);
    change(1);
    node.send(message('snapshot', 'd/n/a', { snapshot: { status: 'active', value: 2 } }));
    await expect.poll(() => valuesOf(viewer)).toEqual([2]);
    expect(notices.filter(({ kind }) => kind === 'nodeCame')).toHaveLength(1);
  });
});

test('the batches of two nodes are merged by time, and only registered senders are named', async () => {
  const viewer = new Receiver(url);
  await waitForNotice('viewerCame');
  const feeds = { m: server.openFeed('d/m'), n: server.openFeed('d/n') };
  const startMs = Date.now() - 100;
  const add = (node: 'm' | 'n', type: string, atMs: number, more: object) =>
    feeds[node].add(
      Buffer.from(message(type, `d/${node}/a`, { createdAt: `${startMs + atMs}`, ...more })),
    );
  add('m', 'actor', 0, { definition: '{}', ...active });
  add('m', 'event', 1, { event: { type: 'early' }, sourceId: 'd/n/a' });
  add('m', 'event', 4, { event: { type: 'response' }, sourceId: 'd/n/a' });
  add('m', 'event', 5, { event: { type: 'remote' }, sourceId: 'd/elsewhere/a' });
  add('n', 'actor', 2, { definition: '{}', ...active });
  add('n', 'event', 3, { event: { type: 'request' }, sourceId: 'd/m/a' });
  feeds.m.close();
  await viewer.until('@xstate.snapshot', ({ event }) => event?.type === 'inspector.lost');
  expect(viewer.messagesOf('@xstate.event').map((one) => [one.event.type, one.sourceId])).toEqual([
    ['early', undefined],
    ['request', 'd/m/a'],
    ['response', 'd/n/a'],
    ['remote', undefined],
  ]);
});

describe('an application that uses @statelyai/inspect', () => {
  const startApplication = () => {
    const inspector = createWebSocketInspector({ url });
    createActor(createMachine({ id: 'mine' }), { inspect: inspector.inspect }).start();
    return inspector;
  };
  const acceptApplications = async () => {
    server.close();
    await startServer({ acceptsApplications: true });
  };

  test('is rejected by default, with the option that accepts it', async () => {
    startApplication();
    expect(await waitForNotice('viewerWent')).toMatchObject({
      reason: expect.stringContaining('--accept-actors'),
    });
    expect(await rejectionStatus(url, { origin: 'http://localhost:5173' })).toBe(403);
  });

  test.each([
    ['@statelyai/sdk', '@statelyai.register', false],
    ['@statelyai/sdk', '@statelyai.register', true],
    ['@xstate/inspect', 'xstate.inspecting', false],
    ['@xstate/inspect', 'service.register', true],
  ])(
    'is told the supported package if it uses %s (%s, accepted: %s)',
    async (name, type, isAccepted) => {
      if (isAccepted) await acceptApplications();
      const client = await openSocket(url);
      client.send(JSON.stringify({ type }));
      const [, closeReason] = await once(client, 'close');
      const reason = `${name} is not supported; use greenwave/inspect`;
      expect(String(closeReason)).toBe(reason);
      expect(notices.filter((one) => 'reason' in one)).toEqual([{ kind: 'refused', reason }]);
    },
  );

  test('appears beside the nodes if accepted, and is shown as stopped when it disconnects', async () => {
    await acceptApplications();
    await busyNode(1);
    const viewer = new Receiver(url);
    const inspector = startApplication();
    const { sessionId, rootId } = await viewer.until(
      '@xstate.actor',
      ({ name }) => name === 'mine',
    );
    expect(sessionId).toMatch(/^app-1\/x:\d+$/);
    expect(rootId).toBe(sessionId);
    await viewer.until('@xstate.actor', (one) => one.sessionId === 'd/n/a');
    inspector.stop();
    const lost = await viewer.until(
      '@xstate.snapshot',
      (one) => one.event?.type === 'inspector.lost',
    );
    expect(lost.sessionId).toBe(sessionId);
  });

  test('stays connected while it answers no ping, also before its first message', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    await acceptApplications();
    const early = await openSocket(url, { autoPong: false });
    const late = await openSocket(url, { autoPong: false });
    const node = await openSocket(url, { autoPong: false, headers: { [NODE_HEADER]: 'd%2Fn' } });
    const viewer = new Receiver(url);
    early.send(event('a', 0));
    await viewer.until('@xstate.event');
    vi.advanceTimersByTime(60_000);
    await once(node, 'close');
    early.send(event('a', 1));
    await viewer.until('@xstate.event', (one) => one.event['k'] === 1);
    late.send(event('a', 2));
    await viewer.until('@xstate.event', (one) => one.event['k'] === 2);
  });

  test.each([
    ['nested more than', `${'['.repeat(50_000)}${']'.repeat(50_000)}`],
    ['values', `[${'{},'.repeat(1_100_000)}0]`],
  ])(
    'has a message rejected that would exhaust the stack or the heap (%s)',
    async (reason, json) => {
      await acceptApplications();
      const client = await openSocket(url);
      client.send(
        `{"type":"@xstate.event","sessionId":"a","event":{"type":"\\"]","data":${json}}}`,
      );
      expect(await waitForNotice('refused')).toMatchObject({
        reason: expect.stringContaining(reason),
      });
    },
  );

  test('may be a local web page, which receives nothing and cannot describe the actors of a node', async () => {
    await acceptApplications();
    await busyNode(0);
    const viewer = new Receiver(url);
    const page = await openSocket(url, { origin: 'http://localhost:5173' });
    const received: unknown[] = [];
    page.on('message', (data) => received.push(data));
    page.send(event('d/n/a', 1));
    expect((await viewer.until('@xstate.event')).sessionId).toBe('app-1/d/n/a');
    page.close();
    await once(page, 'close');
    expect(received).toEqual([]);
    expect(await rejectionStatus(url, { origin: 'https://stately.ai' })).toBe(403);
  });
});

test('a node that disconnects is shown as stopped, including to viewers that connect later', async () => {
  const node = await busyNode(1);
  const early = new Receiver(url);
  await early.until('@xstate.event');
  node.terminate();
  const isEnd = ({ event }: ReceivedMessageOf<'@xstate.snapshot'>) =>
    event?.type === 'inspector.lost';
  const lost = await early.until('@xstate.snapshot', isEnd);
  expect(lost.snapshot).toEqual({ status: 'stopped', value: 'on' });
  const late = new Receiver(url);
  await late.until('@xstate.snapshot', isEnd);
  expect(late.messages).toEqual(early.messages);
});

test('a restarted node registers its actors again only with the viewers that are connected', async () => {
  const early = new Receiver(url);
  (await busyNode(1)).close();
  await early.until('@xstate.snapshot', ({ event }) => event?.type === 'inspector.lost');
  await busyNode(2);
  await early.until('@xstate.event', ({ event }) => event['k'] === 1);
  const late = new Receiver(url);
  await late.until('@xstate.event', ({ event }) => event['k'] === 1);
  expect(early.messagesOf('@xstate.actor')).toHaveLength(2);
  expect(late.messagesOf('@xstate.actor')).toHaveLength(1);
  const statuses = late.messagesOf('@xstate.snapshot').map(({ snapshot }) => snapshot.status);
  expect(statuses).toEqual(['active', 'stopped', 'active', 'active']);
});

test('a new connection from a node replaces its previous connection', async () => {
  const former = await busyNode(1);
  const ended = once(former, 'close');
  const receiver = new Receiver(url);
  await receiver.until('@xstate.event');
  await busyNode(2);
  await ended;
  await receiver.until('@xstate.event', ({ event }) => event['k'] === 1);
  const isStopped = ({ snapshot }: { snapshot: { status: string } }) =>
    snapshot.status !== 'active';
  expect(receiver.messagesOf('@xstate.snapshot').some(isStopped)).toBe(false);
});

describe('a viewer', () => {
  test('is disconnected if it sends anything, and its message is not forwarded', async () => {
    const node = await busyNode(1);
    const received: unknown[] = [];
    node.on('message', (data) => received.push(data));
    const receiver = new Receiver(url);
    await receiver.until('@xstate.event');
    for (const payload of ['{"type":"node.stop"}', event('d/n/a', 666), 'rubbish']) {
      const viewer = await openSocket(url);
      viewer.on('error', () => {});
      viewer.send(payload);
      const [code] = (await once(viewer, 'close')) as [number];
      expect(code).toBe(1008);
    }
    const flood = await openSocket(url);
    flood.on('error', () => {});
    flood.send('x'.repeat(MEGABYTE));
    await once(flood, 'close');
    node.send(event('d/n/a', 1));
    await receiver.until('@xstate.event', ({ event }) => event['k'] === 1);
    expect(receiver.messagesOf('@xstate.event').map(({ event }) => event['k'])).toEqual([0, 1]);
    expect(received).toEqual([]);
  });

  test('that stops reading misses messages without delaying other viewers, and is resynchronised when it resumes', async () => {
    const node = await busyNode(1);
    const slow = await openSocket(url);
    slow.pause();
    const quick = new Receiver(url);
    const texts: string[] = [];
    slow.on('message', (data) => texts.push(String(data)));
    const count = 400;
    for (let k = 1; k <= count; k += 1) {
      if (k === count / 2) node.send(message('snapshot', 'd/n/a', { snapshot: { value: 'off' } }));
      node.send(event('d/n/a', k, 100_000));
      await quick.until('@xstate.event', ({ event }) => event['k'] === k, quick.messages.length);
    }
    // The server writes to an inspector client only when its socket is writable, so dropped
    // messages are not reported until the stalled client resumes.
    expect(notices.some(({ kind }) => kind === 'dropped')).toBe(false);
    slow.resume();
    await waitForNotice('dropped');
    while (!texts.at(-1)?.includes(`"k":${count},`)) await once(slow, 'message');
    const read = texts.map((text) => JSON.parse(text));
    expect(read.slice(1).filter(({ type }) => type === '@xstate.actor')).toEqual([]);
    const gap = read.findIndex(({ snapshot }) => snapshot?.value === 'off');
    expect(gap).toBeGreaterThan(2);
    const after = read.slice(gap + 1).map(({ event }) => event.k);
    expect(after).toEqual(after.map((_, k) => count - after.length + 1 + k));
    expect(read.length).toBeLessThan(count);
  });

  test('is rejected while 16 viewers are connected, and accepted after one disconnects', async () => {
    const viewers = await Promise.all(Array.from({ length: 16 }, () => openSocket(url)));
    expect(await rejectionStatus(url, {})).toBe(403);
    viewers[0]?.close();
    await waitForNotice('viewerWent');
    await openSocket(url);
  });
});

describe('the server rejects', () => {
  test.each([
    { name: 'a request from a remote origin', headers: { origin: 'https://stately.ai' } },
    {
      name: 'a request from another origin on this host',
      headers: { origin: 'http://127.0.0.1:1' },
    },
    { name: 'a request with an unexpected Host header', headers: { host: 'rebound.example:80' } },
    {
      name: 'a request with an unexpected Host header and a matching origin',
      headers: dnsRebindingHeaders(),
    },
  ])('$name', async ({ headers }) => {
    expect(await rejectionStatus(url, { headers })).toBe(403);
    const asNode = { ...headers, [NODE_HEADER]: 'd%2Fn' };
    expect(await rejectionStatus(url, { headers: asNode })).toBe(403);
    expect(await waitForNotice('refused')).toBeDefined();
  });

  test('and reports invalid messages and messages about another node, without forwarding them', async () => {
    const node = await busyNode(1);
    const receiver = new Receiver(url);
    for (const payload of [event('d/m/a', 1), 'rubbish', '[]']) node.send(payload);
    node.send(Buffer.from(event('d/n/a', 7)));
    node.send(event('d/n/a', 8));
    await receiver.until('@xstate.event', ({ event }) => event['k'] === 8);
    expect(receiver.messagesOf('@xstate.event').map(({ event }) => event['k'])).toEqual([0, 8]);
    const reasons = notices.flatMap((one) => (one.kind === 'refused' ? [one.reason] : []));
    expect(reasons).toEqual([
      "d/n: message is about another node's actor: d/m/a",
      'd/n: message is not valid JSON',
      'd/n: unknown message type',
      'd/n: binary messages are not supported',
    ]);
  });

  test('a message from a node that exceeds four megabytes', async () => {
    const node = await busyNode(1);
    node.on('error', () => {});
    node.send('x'.repeat(4 * MEGABYTE + 1));
    const [code] = (await once(node, 'close')) as [number];
    expect(code).toBe(1009);
  });
});

function dnsRebindingHeaders() {
  return { host: 'rebound.example', origin: 'http://rebound.example' };
}

describe('the inspector server’s HTML page', () => {
  const fetchPath = (path: string, init?: RequestInit) =>
    fetch(url.replace('ws:', 'http:') + path, init);

  test('embeds the inspector in a frame, and its content security policy allows nothing else', async () => {
    const page = await fetchPath('/stately');
    const html = await page.text();
    expect(html).toContain('<iframe src="http://127.0.0.1:9/inspect?a=%22b%22"');
    const policy = page.headers.get('content-security-policy');
    expect(policy).toContain("default-src 'none'");
    expect(policy).toContain('frame-src http://127.0.0.1:9;');
    expect(policy).toContain("frame-ancestors 'none'");
  });

  test('is not served at the root, nor to a link from another site', async () => {
    expect(await (await fetchPath('/')).text()).not.toContain('<iframe');
    const headers = { 'sec-fetch-site': 'cross-site' };
    const linked = await fetchPath('/stately', { headers, redirect: 'manual' });
    expect([linked.status, linked.headers.get('location')]).toEqual([303, '/']);
  });

  test('is the only resource, and is read-only', async () => {
    const { status, headers } = await fetchPath('/other');
    expect(status).toBe(404);
    expect(headers.get('x-content-type-options')).toBe('nosniff');
    expect(headers.get('content-security-policy')).toContain("frame-ancestors 'none'");
    expect((await fetchPath('/', { method: 'POST', body: 'x' })).status).toBe(404);
  });
});
