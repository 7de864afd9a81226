/**
 * Tests how the wire actor sends messages: to which peers, over which transport, and which messages
 * it drops.
 */
import { describe, expect, test } from 'vitest';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';

import { announce, beat, createWire, createWireInCluster } from './wire-fixture.ts';

describe('the wire actor', () => {
  const chunk = (size: number): Message => ({
    type: 'replica.chunk',
    term: 1,
    index: 1,
    indexTerm: 1,
    offset: 0,
    total: size,
    data: 'x'.repeat(size),
  });

  test('sends a broadcast as one datagram', async () => {
    const world = await createWireInCluster();
    world.send({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    for (const { received } of world.peers) {
      expect(received).toMatchObject([{ type: 'detector.beat', via: 'all' }]);
    }
  });

  test('sends a broadcast that is too large for a datagram to each known peer', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    world.addPeer(3);
    world.send({ type: 'wire.send', to: ALL, message: chunk(5000) });
    world.run();
    for (const { received } of world.peers) {
      expect(received).toMatchObject([{ type: 'replica.chunk', via: 'one' }]);
    }
    expect(world.delivered).toMatchObject([
      { type: 'wire.said', message: 'replica.chunk', to: 'n2' },
      { type: 'wire.said', message: 'replica.chunk', to: 'n3' },
    ]);
  });

  /**
   * Builds a `replica.prepare` message with `count` entries. Three entries exceed the datagram
   * limit.
   */
  const prepare = (count: number): Message => ({
    type: 'replica.prepare',
    term: 1,
    prevIndex: 0,
    prevTerm: 0,
    commit: 0,
    entries: Array.from({ length: count }, () => ({
      term: 1,
      command: { kind: 'term.open', leader: 'n1', filler: 'x'.repeat(350) },
    })),
  });

  test('sends entries over TCP while under load, so that no entry overtakes a batch', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    const transportOf = (message: Message, ms = 10) => {
      world.send({ type: 'wire.send', to: ALL, message });
      world.run(ms);
      return world.peers[0]?.received.at(-1)?.via;
    };
    expect([prepare(24), prepare(1)].map((one) => transportOf(one))).toEqual(['one', 'all']);
    expect([prepare(8), prepare(1), prepare(0), beat].map((one) => transportOf(one))).toEqual([
      'one',
      'one',
      'one',
      'all',
    ]);
    world.run(200);
    expect(transportOf(prepare(1))).toBe('all');
  });

  test('multicasts entries under load if there are many peers', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    for (let k = 4; k < 20; k += 1) {
      world.send({ type: 'membership.sighted', peer: `n${k}`, host: `10.1.0.${k}`, port: 6000 });
    }
    for (const message of [prepare(32), prepare(1)]) {
      world.send({ type: 'wire.send', to: ALL, message });
      world.run();
    }
    expect(world.peers[0]?.received.map(({ via }) => via)).toEqual(['one', 'all']);
  });

  test('sends a unicast only to its recipient, and drops it if the recipient is unknown', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    for (const to of ['n2', 'n3', 'constructor']) {
      world.send({ type: 'wire.send', to, message: { type: 'detector.probe' } });
    }
    world.run();
    expect(world.peers.map(({ received }) => received.length)).toEqual([1, 0]);
  });

  test('sends nothing after the store has been reset', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    world.send({ type: 'storage.reset', owner: 'merge', ticket: 1, puts: [] });
    for (const to of [ALL, 'n2']) world.send({ type: 'wire.send', to, message: beat });
    world.run();
    expect(world.peers.map(({ received }) => received.length)).toEqual([0, 0]);
    expect(world.delivered).toEqual([]);
  });

  test('sends a message to an explicit socket address', async () => {
    const world = await createWireInCluster();
    const address = world.peers[1]?.port.address;
    world.send({ type: 'wire.send', to: address, message: { type: 'detector.probe' } });
    world.run();
    expect(world.peers.map(({ received }) => received.length)).toEqual([0, 1]);
  });

  test('gives every message a unique counter, so that duplicates can be detected', async () => {
    const world = await createWireInCluster();
    for (let k = 0; k < 5; k += 1) world.send({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    expect(new Set(world.peers[0]?.received.map((one) => one.counter)).size).toBe(5);
  });

  test('drops a message that is too large for a frame, and reports an error', async () => {
    const world = await createWireInCluster();
    world.addPeer(2);
    world.send({ type: 'wire.send', to: 'n2', message: chunk(300_000) });
    world.run();
    expect(world.peers[0]?.received).toEqual([]);
    expect(world.errors).toEqual([expect.stringContaining('replica.chunk is too large to send')]);
  });

  test('of an observer sends no heartbeats or liveness messages', async () => {
    const world = await createWireInCluster({ isObserver: true });
    for (const message of [beat, announce(), { type: 'detector.alive' }]) {
      world.send({ type: 'wire.send', to: ALL, message });
    }
    world.run();
    expect(world.peers[0]?.received).toMatchObject([{ type: 'membership.announce' }]);
  });
});

describe('a commit notice on a port that can defer', () => {
  const notice: Message = {
    type: 'replica.prepare',
    term: 1,
    prevIndex: 1,
    prevTerm: 1,
    entries: [],
    commit: 1,
  };
  const next = { ...notice, entries: [{ term: 1, command: { kind: 'term.open', leader: 'n1' } }] };

  test.each([
    ['is sent at the end of the turn', [notice], [notice]],
    ['is replaced by the next entries', [notice, next], [next]],
    ['precedes any other message', [notice, beat], [notice, beat]],
    ['is sent before the port closes', [notice, 'stop'], [notice]],
  ])('%s', async (_, steps, expected) => {
    const deferred: (() => void)[] = [];
    const world = await createWire({}, undefined, { defer: (run) => deferred.push(run) });
    for (const message of steps) {
      if (message === 'stop') world.wire.stop();
      else world.send({ type: 'wire.send', to: ALL, message });
    }
    for (const run of deferred) run();
    world.run();
    const received = world.peers[0]?.received.toSorted((a, b) => a.counter - b.counter);
    expect(received?.map(({ bytes }) => decode(bytes))).toMatchObject(
      expected.map((message) => ({ message })),
    );
  });
});
