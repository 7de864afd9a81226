/**
 * Tests how outgoing datagrams are handled while the kernel does not accept any more of them. The
 * socket's `send` is mocked.
 */
import { Socket } from 'node:dgram';
import { afterEach, expect, test, vi } from 'vitest';
import { PENDING_DATAGRAMS_MAX, PENDING_DROPPABLE_DATAGRAMS_MAX } from '../../transport/limits.ts';
import { Multicast } from '../../transport/sockets/multicast.ts';
import { ownDiscovery } from './ports.ts';

type Sent = (error: Error | null) => void;

let opened: Multicast | undefined;
afterEach(async () => {
  vi.restoreAllMocks();
  await opened?.close();
});

/**
 * Opens a multicast group whose sends stay pending until the test calls the callbacks in `waiting`.
 */
const openStalled = async () => {
  const { address: host, port } = ownDiscovery();
  const multicast = await Multicast.open({
    group: { host, port },
    interface: '127.0.0.1',
    ttl: 1,
    onMessage: () => {},
    onStatusChange: () => {},
  });
  opened = multicast;
  const waiting: Sent[] = [];
  vi.spyOn(Socket.prototype, 'send').mockImplementation((...args: unknown[]) => {
    waiting.push(args.at(-1) as Sent);
  });
  const send = (count: number, isSpare: boolean) => {
    for (let k = 0; k < count; k += 1) multicast.send(new Uint8Array(1), isSpare);
  };
  return { send, waiting };
};

test('the number of pending datagrams is limited, and part of the limit is reserved for votes', async () => {
  const { send, waiting } = await openStalled();
  send(PENDING_DROPPABLE_DATAGRAMS_MAX + 1_000, true);
  expect(waiting).toHaveLength(PENDING_DROPPABLE_DATAGRAMS_MAX);
  send(PENDING_DATAGRAMS_MAX, false);
  expect(waiting).toHaveLength(PENDING_DATAGRAMS_MAX);
});

test('every completed send frees a slot, whether or not it succeeded', async () => {
  const { send, waiting } = await openStalled();
  send(PENDING_DATAGRAMS_MAX, false);
  const noRoom = Object.assign(new Error('no room'), { code: 'ENOBUFS' });
  for (const [k, sent] of waiting.splice(0, 7).entries()) sent(k % 2 === 0 ? null : noRoom);
  send(10, false);
  expect(waiting).toHaveLength(PENDING_DATAGRAMS_MAX);
  for (const sent of waiting.splice(0)) sent(null);
});
