/** Shows how messages are sent: to whom, in how many pieces, and which ones are never sent. */
import { describe, expect, test } from 'vitest';
import { ALL, type Message } from '../../../protocol/cluster/event.ts';

import { announce, beat, inGroup } from './wire-fixture.ts';

describe('the wire sends', () => {
  const chunk = (size: number): Message => ({
    type: 'replica.chunk',
    term: 1,
    index: 1,
    indexTerm: 1,
    offset: 0,
    total: size,
    data: 'x'.repeat(size),
  });

  test('a message to all in one datagram', async () => {
    const world = await inGroup();
    world.take({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    for (const { heard } of world.ears) {
      expect(heard).toMatchObject([{ type: 'detector.beat', via: 'all' }]);
    }
  });

  test('a message to all that is too large for a datagram to every known peer', async () => {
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

  /** Three of these are too long for a datagram. */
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

  test('entries under load over TCP, so that none overtakes a batch, until the load ends', async () => {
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

  test('entries under load by multicast where the peers are many', async () => {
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

  test('a message to one node to that node alone, and to an unknown one not at all', async () => {
    const world = await inGroup();
    world.meet(2);
    for (const to of ['n2', 'n3', 'constructor']) {
      world.take({ type: 'wire.send', to, message: { type: 'detector.probe' } });
    }
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([1, 0]);
  });

  test('nothing after the node has given up its store', async () => {
    const world = await inGroup();
    world.meet(2);
    world.take({ type: 'storage.reset', owner: 'merge', ticket: 1, puts: [] });
    for (const to of [ALL, 'n2']) world.take({ type: 'wire.send', to, message: beat });
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([0, 0]);
    expect(world.delivered).toEqual([]);
  });

  test('a message to an address to that address', async () => {
    const world = await inGroup();
    const address = world.ears[1]?.port.address;
    world.take({ type: 'wire.send', to: address, message: { type: 'detector.probe' } });
    world.run();
    expect(world.ears.map(({ heard }) => heard.length)).toEqual([0, 1]);
  });

  test('every message with its own counter, so that repetitions are recognised', async () => {
    const world = await inGroup();
    for (let k = 0; k < 5; k += 1) world.take({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    expect(new Set(world.ears[0]?.heard.map((one) => one.counter)).size).toBe(5);
  });

  test('nothing that is too long for a frame, and tells the operator', async () => {
    const world = await inGroup();
    world.meet(2);
    world.take({ type: 'wire.send', to: 'n2', message: chunk(300_000) });
    world.run();
    expect(world.ears[0]?.heard).toEqual([]);
    expect(world.troubles).toEqual([expect.stringContaining('replica.chunk needs')]);
  });

  test('for an observer, nothing that other nodes count', async () => {
    const world = await inGroup({ isObserver: true });
    for (const message of [beat, announce(), { type: 'detector.alive' }]) {
      world.take({ type: 'wire.send', to: ALL, message });
    }
    world.run();
    expect(world.ears[0]?.heard).toMatchObject([{ type: 'membership.announce' }]);
  });
});
