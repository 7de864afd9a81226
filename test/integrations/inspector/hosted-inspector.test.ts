/** Tests the internet check against a local stub of the hosted inspector. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isReachable } from '../../../integrations/inspector/hosted-inspector.ts';

test.each<[string, boolean, RequestListener, number]>([
  ['responds', true, (_, response) => response.end(), 30_000],
  ['serves only browsers', true, (_, response) => response.writeHead(403).end(), 30_000],
  ['redirects', true, (_, response) => response.writeHead(308, { location: '/' }).end(), 30_000],
  ['resets the connection', false, ({ socket }) => socket.destroy(), 30_000],
  ['never responds', false, () => {}, 20],
])('a server that %s is reachable: %s', async (_, expected, listener, timeoutMs) => {
  const stub = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => stub.close().closeAllConnections());
  await once(stub, 'listening');
  const url = new URL(`http://127.0.0.1:${(stub.address() as AddressInfo).port}`);
  expect(await isReachable(url, timeoutMs)).toBe(expected);
});
