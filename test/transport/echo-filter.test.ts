/** Tests that a node receives all messages except the echoes of its own datagrams. */
import { expect, test } from 'vitest';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import { type Faults, MemoryNetwork } from '../../transport/simulated/memory.ts';
import type { Transport } from '../../transport/transport.ts';
import { bytesOf } from './recording-handlers.ts';
import { seeded } from './seeded-random.ts';
import { VirtualTime } from './virtual-time.ts';

/**
 * Creates two nodes. Only the node `own` filters out the looped-back copies of its own datagrams.
 */
const twoNodes = async (faults: Partial<Faults> = {}) => {
  const time = new VirtualTime();
  const inOrder = { latencyMsMin: 1, latencyMsMax: 1, ...faults };
  const network = new MemoryNetwork({ random: seeded(1), later: time.later, faults: inOrder });
  const open = async (transport: Transport) => {
    const received: string[] = [];
    const port = await transport.open({
      heard: (bytes) => received.push(new TextDecoder().decode(bytes)),
      lost: () => {},
      troubled: () => {},
    });
    return { port, received };
  };
  const own = await open(withoutEchoes(network.transport('own')));
  return { time, own, other: await open(network.transport('other')) };
};

test('a node’s own datagrams are filtered, but other datagrams of the same length are not', async () => {
  const { time, own, other } = await twoNodes();
  own.port.sendAll(bytesOf('a'));
  other.port.sendAll(bytesOf('b'));
  own.port.sendAll(bytesOf('c'));
  time.run(10);
  expect(own.received).toEqual(['b']);
  expect(other.received).toEqual(['a', 'b', 'c']);
});

test('a unicast message is never treated as an echo', async () => {
  const { time, own, other } = await twoNodes();
  other.port.sendOne(own.port.address, bytesOf('a'));
  time.run(2.5);
  own.port.sendAll(bytesOf('a'));
  time.run(0.75);
  expect(own.received).toEqual(['a']);
});

test('a duplicated echo is dropped only once, so that the node can see duplicates', async () => {
  const { time, own } = await twoNodes({ duplicationRatio: 1 });
  own.port.sendAll(bytesOf('a'));
  time.run(10);
  expect(own.received).toEqual(['a']);
});

test('only the most recent datagrams are remembered', async () => {
  const { time, own } = await twoNodes();
  for (let k = 1; k <= 18; k += 1) own.port.sendAll(bytesOf(`${k}`));
  time.run(10);
  expect(own.received).toEqual(['1', '2']);
});

test('a rejected key is passed on, because it locks out a new board with seed peers', async () => {
  const network = new MemoryNetwork({ random: seeded(1), later: new VirtualTime().later });
  const rejecting: Transport = {
    open: (handlers) => {
      handlers.onKeyRejected?.('10.0.0.2');
      return network.transport('own').open(handlers);
    },
  };
  const hosts: string[] = [];
  await withoutEchoes(rejecting).open({
    heard: () => {},
    lost: () => {},
    troubled: () => {},
    onKeyRejected: (host) => hosts.push(host),
  });
  expect(hosts).toEqual(['10.0.0.2']);
});
