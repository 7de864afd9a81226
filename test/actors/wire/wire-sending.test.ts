/**
 * Tests how the wire actor sends messages: to which peers, over which transport, and which messages
 * it drops.
 */
import { describe, expect, test } from 'vitest';
import { ALL, type Message } from '../../../protocol/cluster/event.ts';

import { announce, beat, inGroup } from './wire-fixture.ts';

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
    const world = await inGroup();
    world.take({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    for (const { heard } of world.ears) {
      expect(heard).toMatchObject([{ type: 'detector.beat', via: 'all' }]);
    }
  });

  test('sends a broadcast that is too large for a datagram to each known peer', async () => {
    const world = await inGroup();
    world.meet(2);
    world.meet(3);
    world.take({ type: 'wire.send', to: ALL, message: chunk(5000) });
    world.run();
    for (const { heard } of world.ears) {
      expect(heard).toMatchObject([{ type: 'replica.chunk', via: 'one' }]);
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
    const world = await inGroup();
    world.meet(2);
    const wayOf = (message: Message, ms = 10) => {
      world.take({ type: 'wire.send', to: ALL, message });
      world.run(ms);
      return world.ears[0]?.heard.at(-1)?.via;
    };
    expect([prepare(24), prepare(1)].map((one) => wayOf(one))).toEqual(['one', 'all']);
    expect([prepare(8), prepare(1), prepare(0), beat].map((one) => wayOf(one))).toEqual([
      'one',
      'one',
      'one',
      'all',
    ]);
    world.run(200);
    expect(wayOf(prepare(1))).toBe('all');
  });

  test('multicasts entries under load if there are many peers', async () => {
    const world = await inGroup();
    world.meet(2);
    for (let k = 4; k < 20; k += 1) {
      world.take({ type: 'membership.sighted', peer: `n${k}`, host: `10.1.0.${k}`, port: 6000 });
    }
    for (const message of [prepare(32), prepare(1)]) {
      world.take({ type: 'wire.send', to: ALL, message });
      world.run();
    }
    expect(world.ears[0]?.heard.map(({ via }) => via)).toEqual(['one', 'all']);
  });

  test('sends a unicast only to its recipient, and drops it if the recipient is unknown', async () => {
    const world = await inGroup();
    world.meet(2);
    for (const to of ['n2', 'n3', 'constructor']) {
      world.take({ type: 'wire.send', to, message: { type: 'detector.probe' } });
    }
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([1, 0]);
  });

  test('sends nothing after the store has been reset', async () => {
    const world = await inGroup();
    world.meet(2);
    world.take({ type: 'storage.reset', owner: 'merge', ticket: 1, puts: [] });
    for (const to of [ALL, 'n2']) world.take({ type: 'wire.send', to, message: beat });
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([0, 0]);
    expect(world.delivered).toEqual([]);
  });

  test('sends a message to an explicit socket address', async () => {
    const world = await inGroup();
    const address = world.ears[1]?.port.address;
    world.take({ type: 'wire.send', to: address, message: { type: 'detector.probe' } });
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([0, 1]);
  });

  test('gives every message a unique counter, so that duplicates can be detected', async () => {
    const world = await inGroup();
    for (let k = 0; k < 5; k += 1) world.take({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    expect(new Set(world.ears[0]?.heard.map((one) => one.counter)).size).toBe(5);
  });

  test('drops a message that is too large for a frame, and reports an error', async () => {
    const world = await inGroup();
    world.meet(2);
    world.take({ type: 'wire.send', to: 'n2', message: chunk(300_000) });
    world.run();
    expect(world.ears[0]?.heard).toEqual([]);
    expect(world.troubles).toEqual([expect.stringContaining('replica.chunk is too large to send')]);
  });

  test('of an observer sends no heartbeats or liveness messages', async () => {
    const world = await inGroup({ isObserver: true });
    for (const message of [beat, announce(), { type: 'detector.alive' }]) {
      world.take({ type: 'wire.send', to: ALL, message });
    }
    world.run();
    expect(world.ears[0]?.heard).toMatchObject([{ type: 'membership.announce' }]);
  });
});
