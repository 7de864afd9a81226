/** Tests which network messages are delivered to the machines of a node. */
import { describe, expect, test } from 'vitest';
import { createActor } from 'xstate';
import { DISTRICT_PROTOCOL } from '../../../actors/district/wire/wire-hooks.ts';
import { wireActor } from '../../../actors/wire/wire.ts';
import { encode } from '../../../protocol/cluster/codec.ts';
import type { Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { DATAGRAM_BYTES_MAX, type Port } from '../../../transport/transport.ts';
import { settle } from '../test-district.ts';
import {
  announce,
  beat,
  createWire,
  createWireInCluster,
  injectMessage,
  input,
  sender,
} from './wire-fixture.ts';

test('the wire actor opens its port without a failure', async () => {
  const world = await createWire();
  expect(world.failures).toEqual([]);
});

describe('the wire actor delivers', () => {
  test('messages from the node’s own cluster as flat events with sender and timestamp', async () => {
    const world = await createWireInCluster();
    expect(injectMessage(world, encode(beat, sender()))).toMatchObject([
      { ...beat, from: 'n2', group: 'g', incarnation: 1, at: expect.any(Number) },
    ]);
  });

  test('announcements from any cluster of the district', async () => {
    const world = await createWireInCluster();
    for (const group of ['', 'g', 'h']) {
      expect(injectMessage(world, encode(announce(), sender({ group })))).toHaveLength(1);
    }
  });

  test('messages from another node with the same id and a different store', async () => {
    const world = await createWireInCluster();
    const double = sender({ id: 'n1', incarnation: 7 });
    expect(injectMessage(world, encode(announce({ store: 's9' }), double))).toHaveLength(1);
  });
});

describe('the wire actor silently drops', () => {
  test('echoes of the node’s own messages', async () => {
    const world = await createWireInCluster();
    world.send({ type: 'wire.send', to: ALL, message: announce({ store: 's1' }) });
    world.send({ type: 'wire.send', to: ALL, message: beat });
    world.run();
    expect(world.peers[1]?.received).toHaveLength(2);
    expect(world.delivered.filter((event) => 'from' in event)).toEqual([]);
  });

  test.each([
    ['another district', announce({ district: 'village' }), {}],
    ['another cluster', beat, { group: 'h' }],
    ['a node without a cluster', beat, { group: '' }],
    ['a sender with the node’s own id', beat, { id: 'n1' }],
  ] as const)('a message from %s', async (_, message, rest) => {
    const world = await createWireInCluster();
    expect(injectMessage(world, encode(message, sender(rest)))).toEqual([]);
  });

  test('cluster messages while the node has no cluster', async () => {
    const world = await createWire();
    expect(injectMessage(world, encode(beat, sender({ group: '' })))).toEqual([]);
  });

  test('messages from an incarnation other than the one in the membership view, until that one has left', async () => {
    const world = await createWireInCluster();
    world.addPeer(2, 5);
    for (const incarnation of [4, 6]) {
      expect(injectMessage(world, encode(beat, sender({ incarnation })))).toEqual([]);
    }
    expect(injectMessage(world, encode(beat, sender({ incarnation: 5 })))).toHaveLength(1);
    world.send({ type: 'membership.left', peer: 'n2', how: 'failed', reason: '' });
    expect(injectMessage(world, encode(beat, sender({ incarnation: 6 })))).toHaveLength(1);
  });
});

describe('the wire actor drops and reports', () => {
  const repeated = { type: 'wire.repeated', message: beat.type, peer: 'n2', peerIncarnation: 1 };

  test('duplicate datagrams', async () => {
    const world = await createWireInCluster();
    const once = sender();
    const bytes = encode(beat, once);
    expect(injectMessage(world, bytes)).toHaveLength(1);
    expect(injectMessage(world, bytes)).toMatchObject([{ ...repeated, counter: once.counter }]);
    world.network.faults.duplicationRatio = 1;
    expect(injectMessage(world, encode(beat, sender()))).toMatchObject([beat, repeated]);
  });

  test('a flood of duplicates, with at most twenty reports per second', async () => {
    const world = await createWireInCluster();
    const bytes = encode(beat, sender());
    const delivered = Array.from({ length: 50 }, () => injectMessage(world, bytes)).flat();
    expect(delivered.filter(({ type }) => type === 'wire.repeated')).toHaveLength(20);
  });
});

describe('the wire actor rejects and logs', () => {
  test('invalid messages', async () => {
    const world = await createWireInCluster();
    const bytes = new TextEncoder().encode('{"type":"xstate.stop"}');
    expect(injectMessage(world, bytes)).toMatchObject([
      { type: 'wire.refused', reason: expect.stringContaining('malformed header') },
    ]);
  });

  test('messages that are too large for a datagram', async () => {
    const clock = new VirtualClock();
    const refused: (Emitted | InboundMessage)[] = [];
    let receive: (bytes: Uint8Array) => void = () => {};
    const port: Port = {
      address: { host: '10.0.0.1', port: 6000 },
      sendAll: () => {},
      sendOne: () => {},
      close: async () => {},
    };
    const wire = createActor(
      wireActor({
        transport: {
          open: async ({ heard }) => {
            receive = (bytes) => heard(bytes, { via: 'all', host: '10.0.0.2' });
            return port;
          },
        },
        clock,
        getLastLogIndex: () => 0,
        timestamp: () => 0,
        protocol: DISTRICT_PROTOCOL,
        deliver: (event) => refused.push(event),
        onFatalError: () => {},
        onError: () => {},
      }),
      { input: input() },
    );
    wire.start();
    await settle();
    receive(encode(announce({ padding: 'x'.repeat(DATAGRAM_BYTES_MAX) }), sender()));
    expect(refused.slice(1)).toMatchObject([
      { type: 'wire.refused', reason: expect.stringContaining('exceeds the limit of 1400') },
    ]);
  });

  test('repeated invalid messages once per second, with the number of suppressed reports', async () => {
    const world = await createWireInCluster();
    const noise = new TextEncoder().encode('noise');
    for (let k = 0; k < 50; k += 1) world.peers[0]?.port.sendAll(noise);
    world.run(500);
    expect(world.delivered).toMatchObject([{ type: 'wire.refused', reason: 'not JSON' }]);
    world.run(1000);
    world.peers[0]?.port.sendAll(noise);
    world.run(500);
    expect(world.delivered.slice(1)).toMatchObject([
      {
        type: 'wire.refused',
        reason: 'not JSON (and 49 similar since the last report)',
        code: 'not JSON',
      },
    ]);
  });
});

test('a lost connection is reported with the id of the peer', async () => {
  const world = await createWireInCluster();
  world.addPeer(2);
  world.send({ type: 'wire.send', to: 'n2', message: { type: 'detector.probe' } });
  world.run();
  world.network.crash('n2');
  world.run(5000);
  expect(world.delivered).toContainEqual({ type: 'wire.lost', peer: 'n2', why: 'reset' });
});

test('the node fails if its transport cannot be opened', async () => {
  const failures: string[] = [];
  const wire = createActor(
    wireActor({
      transport: { open: () => Promise.reject(new Error('port 5007 is in use')) },
      clock: new VirtualClock(),
      getLastLogIndex: () => 0,
      timestamp: () => 0,
      protocol: DISTRICT_PROTOCOL,
      deliver: () => {},
      onFatalError: (message) => failures.push(message),
      onError: () => {},
    }),
    { input: input() },
  );
  wire.start();
  await settle();
  expect(failures).toEqual(['port 5007 is in use']);
});
