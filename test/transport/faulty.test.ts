/**
 * Tests that the fault-injecting transport behaves like a faulty network, and like a healthy one
 * once the faults are removed.
 */
import { expect, test } from 'vitest';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import {
  FaultyTransport,
  type LinkFaults,
  noFaults,
  type PeerFaults,
} from '../../transport/simulated/faulty.ts';
import { MemoryNetwork } from '../../transport/simulated/memory.ts';
import { transportContract } from './contract.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';
import { seeded } from './seeded-random.ts';

/** In these tests, each message starts with the id of its sender. */
const senderOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes).split(' ')[0];

transportContract('the fault-injecting transport without faults', () => {
  const network = new MemoryNetwork({ random: seeded(1), later: setTimeout });
  const clock = { now: performance.now.bind(performance), setTimeout, clearTimeout };
  let count = 0;
  return {
    join: () => {
      const node = `n${++count}`;
      const options = { node, senderOf, random: seeded(2), clock: clock as never };
      return new FaultyTransport(network.transport(node), options);
    },
  };
});

const district = async () => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork({ random: seeded(1), later: clock.setTimeout });
  const open = async (node: string) => {
    const options = { node, senderOf, random: seeded(3), clock: clock as never };
    const transport = new FaultyTransport(network.transport(node), options);
    const recorder = new RecordingHandlers();
    return { node, transport, recorder, port: await transport.open(recorder) };
  };
  const [a, b, c] = [await open('a'), await open('b'), await open('c')];
  /**
   * Advances the clock and flushes microtasks between timers, because losses are reported there.
   */
  const run = async (ms: number) => {
    const untilMs = clock.now() + ms;
    while (clock.step(untilMs)) await undefined;
    await undefined;
  };
  const link = ({ node, port }: typeof a, faults: Partial<PeerFaults>): LinkFaults => ({
    ...noFaults,
    peers: [{ node, address: port.address, isCut: false, slowMs: 0, ...faults }],
  });
  /** Applies the same faults to both ends of the link between a and b. */
  const setLinkFaults = (faults: Partial<PeerFaults>) => {
    a.transport.setFaults(link(b, faults));
    b.transport.setFaults(link(a, faults));
  };
  return { network, run, a, b, c, setLinkFaults };
};

test('a cut link drops all datagrams in both directions, and other nodes still receive them', async () => {
  const { a, b, c, run, setLinkFaults } = await district();
  setLinkFaults({ isCut: true });
  a.port.sendAll(bytesOf('a all'));
  b.port.sendAll(bytesOf('b all'));
  await run(100);
  expect(a.recorder.texts).toEqual(['a all']);
  expect(b.recorder.texts).toEqual(['b all']);
  expect(c.recorder.texts.sort()).toEqual(['a all', 'b all']);
});

test('a cut delays unicast messages, which arrive in order if the link is restored in time', async () => {
  const { a, b, run, setLinkFaults } = await district();
  setLinkFaults({ isCut: true });
  for (const message of ['a 1', 'a 2', 'a 3']) a.port.sendOne(b.port.address, bytesOf(message));
  await run(2_900);
  expect(b.recorder.texts).toEqual([]);
  setLinkFaults({});
  a.port.sendOne(b.port.address, bytesOf('a 4'));
  await run(100);
  expect(b.recorder.texts).toEqual(['a 1', 'a 2', 'a 3', 'a 4']);
  expect(a.recorder.losses).toEqual([]);
});

test('a peer is reported once as unreachable if messages are delayed too long, and later messages arrive', async () => {
  const { a, b, run, setLinkFaults } = await district();
  setLinkFaults({ isCut: true });
  a.port.sendOne(b.port.address, bytesOf('a 1'));
  a.port.sendOne(b.port.address, bytesOf('a 2'));
  await run(3_100);
  expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'unreachable' }]);
  setLinkFaults({});
  a.port.sendOne(b.port.address, bytesOf('a 3'));
  await run(100);
  expect(b.recorder.texts).toEqual(['a 3']);
});

test('a node does not see the crash of a peer across a cut link', async () => {
  const { network, a, b, run, setLinkFaults } = await district();
  a.port.sendOne(b.port.address, bytesOf('a 1'));
  await run(10);
  setLinkFaults({ isCut: true });
  network.crash('b');
  await run(2_900);
  expect(a.recorder.losses).toEqual([]);
  await run(200);
  expect(a.recorder.losses).toEqual([{ to: b.port.address, why: 'unreachable' }]);
});

test('a slow link delays datagrams and unicast messages equally and preserves their order', async () => {
  const { a, b, c, run, setLinkFaults } = await district();
  setLinkFaults({ slowMs: 300 });
  a.port.sendAll(bytesOf('a all'));
  a.port.sendOne(b.port.address, bytesOf('a 1'));
  a.port.sendOne(b.port.address, bytesOf('a 2'));
  await run(295);
  expect(b.recorder.texts).toEqual([]);
  expect(c.recorder.texts).toEqual(['a all']);
  await run(20);
  expect(b.recorder.texts.filter((text) => text !== 'a all')).toEqual(['a 1', 'a 2']);
  expect(b.recorder.texts).toContain('a all');
});

test('datagrams are lost at approximately the configured rate, and connections lose nothing', async () => {
  const { a, b, run } = await district();
  b.transport.setFaults({ ...noFaults, lossRatio: 0.3 });
  a.transport.setFaults({ ...noFaults, lossRatio: 0.3, latencyMsMax: 20 });
  const messages = Array.from({ length: 1000 }, (_, k) => `a ${k}`);
  for (const message of messages) a.port.sendAll(bytesOf(message));
  await run(100);
  expect(b.recorder.texts.length / messages.length).toBeCloseTo(0.7, 1);
  b.recorder.all.length = 0;
  for (const message of messages.slice(0, 100)) a.port.sendOne(b.port.address, bytesOf(message));
  await run(100);
  expect(b.recorder.texts.length).toBeLessThan(100);
  await run(1_000);
  expect(b.recorder.texts).toEqual(messages.slice(0, 100));
});

test('closing the port flushes messages on slow links and drops those on cut links', async () => {
  const { a, b, c, run } = await district();
  const peer = { slowMs: 0, isCut: false };
  a.transport.setFaults({
    ...noFaults,
    peers: [
      { ...peer, node: 'b', address: b.port.address, slowMs: 500 },
      { ...peer, node: 'c', address: c.port.address, isCut: true },
    ],
  });
  a.port.sendOne(b.port.address, bytesOf('a slow'));
  a.port.sendOne(c.port.address, bytesOf('a cut'));
  await a.port.close();
  await run(5_000);
  expect(b.recorder.texts).toEqual(['a slow']);
  expect(c.recorder.texts).toEqual([]);
  expect(a.recorder.losses).toEqual([]);
});
