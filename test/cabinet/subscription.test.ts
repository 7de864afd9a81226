/** Tests the gateways' subscription against a scripted lamp driver. */
import { EventEmitter, once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { DriverSubscription } from '../../cabinet/subscription.ts';
import { toEndpoint } from '../../platform/local-socket.ts';

test('an unreadable line ends a subscription, which is renewed after the delay', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gw-'));
  const path = join(folder, 'lamps');
  const requests: unknown[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => {});
    readSocketLines(socket, (text) => {
      requests.push(JSON.parse(text));
      socket.write('{"type":"lamps.showing"\n');
    });
  });
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });
  await once(server.listen(toEndpoint(path)), 'listening');
  const events = new EventEmitter();
  const subscription = new DriverSubscription({
    path,
    intersection: 'x1',
    reconnectDelayMs: 500,
    onLine: () => expect.unreachable(),
    onDisconnect: () => events.emit('disconnect'),
  });

  subscription.poll(0);
  await once(events, 'disconnect');
  subscription.poll(499);
  expect(subscription.send({ type: 'lamps.time', id: 0 })).toBe(false);
  subscription.poll(500);
  await once(events, 'disconnect');
  const watch = { type: 'lamps.watch', intersection: 'x1' };
  expect(requests).toEqual([watch, watch]);
});
