/** A node does not get its own datagrams back, and gets everything else. */
import { expect, test } from 'vitest';
import { withoutEchoes } from '../../transport/echo-filter.ts';
import { type Faults, MemoryNetwork } from '../../transport/memory.ts';
import type { Transport } from '../../transport/transport.ts';
import { bytesOf } from './recording-handlers.ts';
import { seeded } from './seeded-random.ts';
import { VirtualTime } from './virtual-time.ts';

/** The node `own` has the filter. */
const twoNodes = async (faults: Partial<Faults> = {}) => {
  const time = new VirtualTime();
  const inOrder = { latencyMsMin: 1, latencyMsMax: 1, ...faults };
  const network = new MemoryNetwork({ random: seeded(1), later: time.later, faults: inOrder });
  const open = async (transport: Transport) => {
    const heard: string[] = [];
    const port = await transport.open({
      heard: (bytes) => heard.push(new TextDecoder().decode(bytes)),
      lost: () => {},
      troubled: () => {},
    });
    return { port, heard };
  };
  const own = await open(withoutEchoes(network.transport('own')));
  return { time, own, other: await open(network.transport('other')) };
};

test('its datagrams reach others alone, and theirs of the same length reach it', async () => {
  const { time, own, other } = await twoNodes();
  own.port.sendAll(bytesOf('a'));
  other.port.sendAll(bytesOf('b'));
  own.port.sendAll(bytesOf('c'));
  time.run(10);
  expect(own.heard).toEqual(['b']);
  expect(other.heard).toEqual(['a', 'b', 'c']);
});

test('a message over a connection is never taken for an echo', async () => {
  const { time, own, other } = await twoNodes();
  other.port.sendOne(own.port.address, bytesOf('a'));
  time.run(2.5);
  own.port.sendAll(bytesOf('a'));
  time.run(0.75);
  expect(own.heard).toEqual(['a']);
});

test('a datagram that comes twice is dropped once, so that the node sees repetitions', async () => {
  const { time, own } = await twoNodes({ duplicationRatio: 1 });
  own.port.sendAll(bytesOf('a'));
  time.run(10);
  expect(own.heard).toEqual(['a']);
});

test('only the last datagrams are remembered', async () => {
  const { time, own } = await twoNodes();
  for (let k = 1; k <= 18; k += 1) own.port.sendAll(bytesOf(`${k}`));
  time.run(10);
  expect(own.heard).toEqual(['1', '2']);
});
