/** Tests what a page learns from its server about what it can do. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { signal } from '@preact/signals';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { createDemoDistrict } from '../../visualizer/sources/districts.ts';
import { LiveSource } from '../../visualizer/sources/live-source.ts';
import { PastSource } from '../../visualizer/sources/past-source.ts';
import type { ConnectionState, Currency, Source } from '../../visualizer/sources/source.ts';
import { OperatorModel } from '../../visualizer/view-model/operator-model.ts';

const serve = async () => {
  const stream = new PageStream(
    createDemoDistrict('arterial'),
    { token: 'new', readOperator: () => ({ author: 'ann', limits: undefined }) },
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

test('a page with the token of an earlier run is read-only', async () => {
  const { host } = await serve();
  const [current, outdated] = [new LiveSource(host, 'new'), new LiveSource(host, 'old')];
  for (const source of [current, outdated]) await open(source)().toEqual({ state: 'open' });
  expect([current.operator?.author, current.readOnly]).toEqual(['ann', undefined]);
  expect([outdated.operator, outdated.readOnly]).toEqual([
    undefined,
    expect.stringMatching(/token/),
  ]);
});

test('a page that shows the past can query the district, but not operate it', async () => {
  const { host } = await serve();
  const choice = { at: '2020-01-09T16:10', minutes: 60, isRepeated: false };
  const source = new PastSource(new LiveSource(host, 'new'), choice);
  await open(source)().toEqual({ state: 'ended' });
  const connection = signal<ConnectionState>({ state: 'ended' });
  const operator = new OperatorModel({ source, connection, currency: signal<Currency>('present') });
  expect([operator.canQuery, operator.may({ kind: 'runPlan', plan: 'AM' })]).toEqual([true, false]);
  expect(await operator.query({ kind: 'planNames' })).toEqual(['AM']);
});
