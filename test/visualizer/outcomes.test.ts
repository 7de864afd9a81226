/** Tests the list of outcomes, with pages that are connected to a real server on the loopback interface. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { signal } from '@preact/signals';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import type { Outcome } from '../../visualizer/model/operations.ts';
import { reportOrder } from '../../visualizer/server/operation-handlers.ts';
import { createStreamSource, PageStream } from '../../visualizer/server/page-stream.ts';
import { LiveSource } from '../../visualizer/sources/live-source.ts';
import type { ConnectionState } from '../../visualizer/sources/source.ts';
import { OperatorModel } from '../../visualizer/view-model/operator-model.ts';

const POLLING = { timeout: 10_000 };
const FLASH = { kind: 'order', intersection: 'x1', order: 'flash' } as const;
const PENDING: Outcome = { status: 'pending', text: '', obstacles: [] };

/** Every command of the server waits until `end` is called. */
const startServer = async () => {
  const { promise: ending, resolve: end } = Promise.withResolvers<Outcome>();
  const stream = new PageStream(
    createStreamSource({ name: 'town', streets: { intersections: [], links: [] } }, () => ''),
    { token: 'token', readOperator: () => ({ author: 'ann' }) },
    async () => ({
      query: async () => undefined,
      operate: (_, { onProgress }) => {
        onProgress({ ...PENDING, status: 'waiting' });
        return ending;
      },
    }),
  );
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  server.on('connection', (page, { url }) => stream.join(page, url));
  const stop = () => {
    stream.close();
    server.close();
  };
  onTestFinished(stop);
  const openPage = async () => {
    const source = new LiveSource(`127.0.0.1:${(server.address() as AddressInfo).port}`, 'token');
    const connection = signal<ConnectionState>({ state: 'connecting' });
    const page = new OperatorModel({
      source,
      connection,
      currency: signal('present' as const),
      isDeserted: signal(false),
    });
    source.open({
      onSnapshot: () => {},
      onLines: () => {},
      onTimeAdvanced: () => {},
      onConnectionState: (state) => {
        connection.value = state;
      },
      onOutcome: (outcome) => page.list(outcome),
    });
    onTestFinished(() => source.close());
    await expect.poll(() => connection.value.state, POLLING).toBe('open');
    return page;
  };
  return { openPage, end, stop };
};

const expectLines = (page: OperatorModel) =>
  expect.poll(() => page.outcomes.value.map(({ status, title }) => `${status} ${title}`), POLLING);

test('every page follows a command, also one that opens while the command waits', async () => {
  const { openPage, end } = await startServer();
  const [first, second] = [await openPage(), await openPage()];
  void first.operate(FLASH, { title: 'flash', reason: '' });
  await expectLines(second).toEqual(['waiting flash']);
  const late = await openPage();
  await expectLines(late).toEqual(['waiting flash']);
  end(PENDING);
  for (const page of [first, second, late]) await expectLines(page).toEqual(['pending flash']);
});

test('a dismissed outcome does not return with a reload', async () => {
  const { openPage, end } = await startServer();
  const page = await openPage();
  end(PENDING);
  for (const title of ['a', 'b', 'c']) await page.operate(FLASH, { title, reason: '' });
  page.dismiss(page.outcomes.value[1]!.id);
  await expectLines(await openPage()).toEqual(['pending c', 'pending a']);
});

test('the waiting command of another page is unknown once the server has gone', async () => {
  const { openPage, stop } = await startServer();
  const [first, second] = [await openPage(), await openPage()];
  void first.operate(FLASH, { title: 'flash', reason: '' });
  await expectLines(second).toEqual(['waiting flash']);
  stop();
  await expectLines(second).toEqual(['unknown flash']);
});

test.each([
  ['lamps', 'pending', /was in force then/],
  ['ended', 'notShown', /^it expired or was replaced before the lamps showed it\.$/],
] as const)('an order that is unconfirmed for the reason %s is %s', (reason, status, text) => {
  const times = { index: 1, commitMs: 1, knownMs: 1, lampsMs: null };
  const report = reportOrder([{ ...FLASH, ...times, outcome: 'pending', reason }]);
  expect(report).toEqual({ status, text: expect.stringMatching(text) });
});
