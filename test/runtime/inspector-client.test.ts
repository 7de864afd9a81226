/** Tests that a node's `--inspect` sends its machines only to the inspector. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { InspectorStream } from '../../runtime/district/inspector-client.ts';

test('another WebSocket server receives nothing', async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const report = vi.fn();
  const stream = new InspectorStream({ url, name: 'town/n1', report });
  onTestFinished(() => stream.close().then(() => server.close()));
  stream.attach({ describeAll: () => ['a context'], flush: () => {} });
  const [socket] = await once(server, 'connection');
  const first = await new Promise((resolve) => {
    socket.on('message', (data: Buffer) => resolve(String(data)));
    socket.on('close', () => resolve('closed'));
  });
  expect(first).toBe('closed');
  expect(report.mock.calls).toEqual([[expect.stringContaining('not the inspector')]]);
});
