/** Tests that a connection releases its socket, because a leaked one keeps Node.js from exiting. */
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../transport/sockets/connection.ts';
import { Listener } from '../../transport/sockets/listener.ts';
import { keyring } from './keys.ts';
import { ownDiscovery } from './ports.ts';

const HOST = '127.0.0.1';
/** More iterations of the event loop than connecting, a handshake and a flush take on loopback. */
const ITERATIONS_MAX = 12;

const countSockets = () =>
  process.getActiveResourcesInfo().filter((type) => type === 'TCPSocketWrap').length;

test.each([false, true])(
  'an abort at any step of a flush closes the socket (TLS: %s)',
  async (hasKeys) => {
    const keys = hasKeys ? keyring() : undefined;
    const before = countSockets();
    const firstAddress = { host: HOST, port: ownDiscovery().tcpPort };
    const listener = await Listener.open({ firstAddress, keys, onFrame() {}, onError() {} });
    onTestFinished(() => listener.close());
    for (let abortAt = 0; abortAt < ITERATIONS_MAX; abortAt += 1) {
      for (const finishAt of [0, abortAt]) {
        const connection = new Connection({ to: listener.address, from: HOST, keys, onClose() {} });
        connection.send(Buffer.from('{}'));
        for (let iteration = 0; iteration <= abortAt; iteration += 1) {
          await nextIteration();
          if (iteration === finishAt) void connection.finish();
        }
        await new Promise((resolve) => process.nextTick(resolve));
        connection.abort();
      }
    }
    await expect.poll(countSockets).toBe(before);
  },
);
