/** Tests what a page learns from its server about what it can do. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { signal } from '@preact/signals';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { createEmptyView, hasLostAllNodes } from '../../visualizer/model/district-view.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { createDemoDistrict } from '../../visualizer/sources/districts.ts';
import { LiveSource } from '../../visualizer/sources/live-source.ts';
import { PastSource } from '../../visualizer/sources/past-source.ts';
import type { ConnectionState, Currency, Source } from '../../visualizer/sources/source.ts';
import { OperatorModel } from '../../visualizer/view-model/operator-model.ts';
import { crossroad } from '../e2e/crossroads.ts';

const serve = async () => {
  const stream = new PageStream(
    createDemoDistrict('arterial'),
    {
      token: 'new',
      actions: { can: ['kill'], act: () => {} },
      readOperator: () => ({ author: 'ann', limits: undefined }),
    },
    async () => ({
      query: async () => ['AM'],
      operate: async () => ({ status: 'done', text: '', obstacles: [] }),
    }),
  );
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  server.on('connection', (page, { url }) => stream.join(page, url));
  onTestFinished(() => {
    stream.close();
    server.close();
  });
  await once(server, 'listening');
  return { stream, host: `127.0.0.1:${(server.address() as AddressInfo).port}` };
};

/** Returns a poll of the source's connection state. */
const open = (source: Source) => {
  let state: ConnectionState | undefined;
  source.open({
    onSnapshot: () => {},
    onLines: () => {},
    onTimeAdvanced: () => {},
    onConnectionState: (next) => {
      state = next;
    },
  });
  onTestFinished(() => source.close());
  return () => expect.poll(() => state, { timeout: 10_000 });
};

test('open and new pages are disconnected while the server has lost the district', async () => {
  const { stream, host } = await serve();
  const first = open(new LiveSource(host, 'new'));
  await first().toEqual({ state: 'open' });
  stream.setContactProblem('No node responds');
  const pages = [first, open(new LiveSource(host, 'new'))];
  for (const page of pages) await page().toEqual({ state: 'lost', reason: 'No node responds' });
  stream.setContactProblem(undefined);
  for (const page of pages) await page().toEqual({ state: 'open' });
});

test.each(['old', undefined])(
  'a page with the token %s is read-only, and offers no fault',
  async (token) => {
    const { host } = await serve();
    const sources = [new LiveSource(host, 'new'), new LiveSource(host, token)];
    for (const source of sources) await open(source)().toEqual({ state: 'open' });
    expect(sources.map((one) => [one.operator?.author, one.readOnly, one.can('kill')])).toEqual([
      ['ann', undefined, true],
      [undefined, expect.stringMatching(/token/), false],
    ]);
  },
);

test('the server refuses a fault without the token', async () => {
  const socket = new WebSocket(`ws://${(await serve()).host}`);
  onTestFinished(() => socket.close());
  const replies: unknown[] = [];
  socket.addEventListener('message', ({ data }) => replies.push(JSON.parse(data)));
  await once(socket, 'open');
  socket.send(
    JSON.stringify({ kind: 'act', ticket: 1, token: '', action: { kind: 'kill', node: 'n1' } }),
  );
  await expect
    .poll(() => replies, { timeout: 10_000 })
    .toContainEqual({ kind: 'acted', ticket: 1, problem: expect.stringMatching(/invalid token/) });
});

test('a page neither queries nor operates a district whose nodes are all lost', async () => {
  const source = new LiveSource((await serve()).host, 'new');
  await open(source)().toEqual({ state: 'open' });
  const district = createEmptyView('town', { intersections: [1, 2].map(crossroad), links: [] });
  const isDeserted = signal(false);
  const connection = signal<ConnectionState>({ state: 'open' });
  const operator = new OperatorModel({
    source,
    connection,
    currency: signal<Currency>('present'),
    isDeserted,
  });
  const steps = [
    ['n1', 'gone'],
    ['n2', 'gone'],
    ['n1', 'there'],
  ] as const;
  const offers = steps.map(([node, standing], t) => {
    applyLine(district, { t, node, kind: 'seen', by: 'watch', standing });
    isDeserted.value = hasLostAllNodes(district);
    return [operator.canQuery, operator.may({ kind: 'resumeSchedule' })];
  });
  expect(offers).toEqual([
    [true, true],
    [false, false],
    [true, true],
  ]);
});

test('a page that shows the past can query the district, but not operate it', async () => {
  const { host } = await serve();
  const choice = { at: '2020-01-09T16:10', minutes: 60, isRepeated: false };
  const source = new PastSource(new LiveSource(host, 'new'), choice);
  await open(source)().toEqual({ state: 'ended' });
  const connection = signal<ConnectionState>({ state: 'ended' });
  const operator = new OperatorModel({
    source,
    connection,
    currency: signal<Currency>('present'),
    isDeserted: signal(false),
  });
  expect([operator.canQuery, operator.may({ kind: 'runPlan', plan: 'AM' })]).toEqual([true, false]);
  expect(await operator.query({ kind: 'planNames' })).toEqual(['AM']);
});
