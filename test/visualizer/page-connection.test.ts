/** Tests what a page learns from its server about what it can do. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import { createDemoDistrict } from '../../visualizer/sources/districts.ts';
import { LiveSource } from '../../visualizer/sources/live-source.ts';
import type { ConnectionState, Source } from '../../visualizer/sources/source.ts';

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
