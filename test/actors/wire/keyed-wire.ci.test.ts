/** Tests that a node with keys accepts only messages from its own district, and rejects replays. */
import { describe, expect, test } from 'vitest';
import { encode, type Sender } from '../../../protocol/cluster/codec.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { keyring, keySet, withOperator } from '../../transport/keys.ts';
import { announce, beat, createWireInCluster, injectMessage, sender } from './wire-fixture.ts';

const authenticate = (
  message: Message,
  rest: Partial<Sender> = {},
  seal: MessageAuthenticator = keyring(),
) => seal.seal(encode(message, sender(rest)), 'node');

type World = Awaited<ReturnType<typeof createWireInCluster>>;
const createKeyedWire = (seal: MessageAuthenticator = keyring()) => createWireInCluster({}, seal);

/** Returns the messages from n1 that n3 received. */
const sentByN1 = (world: World) =>
  (world.peers[1]?.received ?? []).filter(({ bytes }) =>
    Buffer.from(bytes).toString().includes('"sender_id":"n1"'),
  );
const sentChallenges = (world: World) =>
  sentByN1(world).filter(({ type }) => type === 'wire.challenge');

/** Returns the nonce of the last challenge that n1 sent. */
const nonceIn = (world: World): string => {
  const last = sentChallenges(world).at(-1);
  const { payload } = JSON.parse(Buffer.from(last?.bytes ?? []).toString()) as {
    payload: { nonce: string };
  };
  return payload.nonce;
};

const proof = (nonce: string, district = 'town'): Message => ({
  type: 'wire.proof',
  district,
  nonces: [nonce],
});

/**
 * Sends `bytes` to node n1 and returns the delivered events, excluding the reports of duplicate
 * messages (`wire.repeated`).
 */
const deliverBytes = (world: World, bytes: Uint8Array) =>
  injectMessage(world, bytes).filter(({ type }) => type !== 'wire.repeated');

/**
 * Completes the challenge-response handshake that proves that an incarnation of n2 is live and not
 * a replay.
 */
const proveFreshness = (world: World, rest: Partial<Sender> = {}) => {
  expect(deliverBytes(world, authenticate(beat, rest))).toEqual([
    expect.objectContaining({ type: 'wire.said', message: 'wire.challenge', to: '*' }),
  ]);
  expect(deliverBytes(world, authenticate(proof(nonceIn(world)), rest))).toEqual([]);
};

const refusal = (reason: string) => [
  { type: 'wire.refused', reason: expect.stringContaining(reason) },
];

describe('authentication', () => {
  test.each([
    ['without a MAC', encode(beat, sender()), 'the message has no MAC'],
    [
      'authenticated with a different key',
      authenticate(beat, {}, keyring(2)),
      'a key that this node does not have',
    ],
    [
      'from another district',
      authenticate(beat, {}, new Keyring('village', keySet(1))),
      'another district',
    ],
    [
      'from another district that uses the same key',
      authenticate(announce({ district: 'village' })),
      '"village"',
    ],
    ['modified in transit', authenticate(beat).fill(0x31, 40, 41), 'invalid MAC'],
  ])('a message %s is rejected and logged once', async (_, bytes, reason) => {
    const world = await createKeyedWire();
    expect(deliverBytes(world, bytes)).toMatchObject(refusal(reason));
    expect(deliverBytes(world, bytes)).toEqual([]);
  });
});

// Messages with an explicit counter must use a very high value, because the default counter is
// shared by all test files in a process and keeps increasing.
describe('an unknown incarnation', () => {
  test('is challenged, and its earlier messages are never accepted', async () => {
    const world = await createKeyedWire();
    const before = authenticate(beat);
    const later = authenticate(beat, { counter: 1_000_000 });
    proveFreshness(world);
    expect(deliverBytes(world, before)).toEqual([]);
    expect(deliverBytes(world, authenticate(beat, { counter: 1_000_000 }))).toHaveLength(1);
    expect(deliverBytes(world, later)).toEqual([]);
    expect(deliverBytes(world, authenticate(beat, { counter: 1_000_001 }))).toHaveLength(1);
  });

  test('is accepted immediately over a connection, which cannot be replayed', async () => {
    const world = await createKeyedWire();
    world.send({ type: 'wire.send', to: ALL, message: announce() });
    const [peer] = world.peers;
    peer?.port.sendOne(
      { host: '10.0.0.0', port: 6000 },
      authenticate(beat, { counter: 2_000_000 }),
    );
    world.run();
    expect(world.delivered).toContainEqual(expect.objectContaining({ ...beat, from: 'n2' }));
    expect(deliverBytes(world, authenticate(beat, { counter: 1_999_999 }))).toEqual([]);
    expect(deliverBytes(world, authenticate(beat, { counter: 2_000_001 }))).toHaveLength(1);
  });

  test('cannot prove freshness by replaying the response to a different or expired challenge', async () => {
    const world = await createKeyedWire();
    proveFreshness(world);
    const recorded = nonceIn(world);
    world.run(600);
    expect(
      deliverBytes(world, authenticate(proof('x'.repeat(22)), { incarnation: 2 })),
    ).toHaveLength(1);
    world.run(6000);
    deliverBytes(world, authenticate(proof(recorded), { incarnation: 2 }));
    deliverBytes(world, authenticate(beat, { incarnation: 2 }));
    expect(world.delivered.filter((event) => event.type === 'detector.beat')).toEqual([]);
  });

  test('is challenged with increasing backoff if it never responds', async () => {
    const world = await createKeyedWire();
    for (let k = 0; k < 600; k += 1) {
      world.peers[0]?.port.sendAll(authenticate(beat));
      world.run(100);
    }
    expect(sentChallenges(world).length).toBeGreaterThan(10);
    expect(sentChallenges(world).length).toBeLessThan(20);
  });

  test('causes at most five challenges per second, however many incarnations are replayed', async () => {
    const world = await createKeyedWire();
    proveFreshness(world);
    for (let k = 0; k < 2000; k += 1) {
      world.peers[0]?.port.sendAll(authenticate(beat, { incarnation: k + 10 }));
      world.run(1);
    }
    expect(sentChallenges(world).length).toBeGreaterThan(5);
    expect(sentChallenges(world).length).toBeLessThan(12);
  });
});

describe('a challenge', () => {
  const challenge = (nonce: string): Message => ({
    type: 'wire.challenge',
    district: 'town',
    nonce,
  });
  const sentTypes = (world: World) => sentByN1(world).map(({ type }) => type);

  test('is answered by multicast in one batch with other challenges, followed by the last announcement', async () => {
    const world = await createKeyedWire();
    world.send({ type: 'wire.send', to: ALL, message: announce({ store: 's1' }) });
    for (const character of ['a', 'b']) {
      world.peers[0]?.port.sendAll(
        authenticate(challenge(character.repeat(22)), { incarnation: 9 }),
      );
    }
    world.run(500);
    expect(sentTypes(world).filter((type) => type !== 'wire.challenge')).toEqual([
      'membership.announce',
      'wire.proof',
      'membership.announce',
    ]);
    const answer = sentByN1(world).find(({ type }) => type === 'wire.proof');
    expect(Buffer.from(answer?.bytes ?? []).toString()).toContain('aaaa');
    expect(Buffer.from(answer?.bytes ?? []).toString()).toContain('bbbb');
  });

  test('is ignored without a MAC, and a flood of challenges gets ever fewer responses', async () => {
    const world = await createKeyedWire();
    deliverBytes(world, encode(challenge('a'.repeat(22)), sender()));
    world.run(500);
    expect(sentTypes(world)).toEqual([]);
    for (let k = 0; k < 1000; k += 1) {
      world.peers[0]?.port.sendAll(authenticate(challenge(keyring().nonce())));
      world.run(1);
    }
    const answers = sentTypes(world).filter((type) => type === 'wire.proof');
    // After 10, 110 and 510 ms.
    expect(answers).toHaveLength(3);
  });

  test('is answered only by the nodes that it names', async () => {
    const world = await createKeyedWire();
    const countProofs = (of: string[]) => {
      deliverBytes(world, authenticate({ ...challenge(keyring().nonce()), of } as Message));
      world.run(500);
      return sentTypes(world).filter((type) => type === 'wire.proof').length;
    };
    expect(countProofs(['n7'])).toBe(0);
    expect(countProofs(['n7', 'n1'])).toBe(1);
  });
});

describe('replay logging', () => {
  const collectRejections = (world: World, bytes: Uint8Array, times = 1) => {
    for (let k = 1; k < times; k += 1) world.peers[0]?.port.sendAll(bytes);
    return deliverBytes(world, bytes).filter(({ type }) => type === 'wire.refused');
  };

  test('duplicates from a running node are logged once they exceed the normal duplicate rate', async () => {
    const world = await createKeyedWire();
    proveFreshness(world);
    const one = authenticate(beat);
    expect(deliverBytes(world, one)).toHaveLength(1);
    expect(collectRejections(world, one, 20)).toEqual([]);
    expect(collectRejections(world, one, 100)).toMatchObject(
      refusal('more duplicate messages than a network normally produces'),
    );
    world.run(1000);
    expect(collectRejections(world, one, 100)).toMatchObject(
      refusal('similar since the last report'),
    );
  });

  test('messages from a stopped node are logged once challenges have gone unanswered for seconds', async () => {
    const world = await createKeyedWire();
    const lines: unknown[] = [];
    for (let k = 0; k < 60; k += 1) {
      lines.push(...collectRejections(world, authenticate(beat)));
      if (k === 5) expect(lines).toEqual([]);
      world.run(100);
    }
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.length).toBeLessThan(6);
    expect(lines.slice(0, 1)).toMatchObject(
      refusal('n2, which has not responded to freshness challenges'),
    );
  });
});

test('a node does not challenge the echo of its own messages', async () => {
  const world = await createKeyedWire();
  world.send({ type: 'wire.send', to: ALL, message: announce({ store: 's1' }) });
  world.run(1000);
  expect(world.peers[0]?.received.map(({ type }) => type)).toEqual(['membership.announce']);
});

test('a node without keys ignores freshness proofs', async () => {
  const world = await createWireInCluster();
  expect(deliverBytes(world, encode(proof('a'.repeat(22)), sender()))).toEqual([]);
});

describe('with a separate operator key', () => {
  const plan = { id: 'rush', cycleS: 60, intersections: [] };
  const propose = (command: object) =>
    ({ type: 'replica.propose', ticket: 1, command }) as unknown as Message;
  const call = { id: 'c', intersection: 'x1', group: 'a', forS: 10 };

  test.each([
    ['a plan', { kind: 'plan.adopt', plan }, false],
    ['a preemption call', { kind: 'preempt.call', ...call }, false],
    ['priority', { kind: 'priority.call', ...call }, false],
    ['a preemption call from a cabinet', { kind: 'preempt.call', ...call, isLocal: true }, true],
    ['the end of a preemption call', { kind: 'preempt.clear', id: 'c' }, true],
  ])(
    '%s is always accepted with the operator key, and with the node key only if allowed: %s',
    async (_, command, isAccepted) => {
      const { node, operator } = withOperator();
      const world = await createKeyedWire(node);
      proveFreshness(world);
      const byNode = deliverBytes(world, authenticate(propose(command), {}, node));
      if (isAccepted) expect(byNode).toMatchObject([{ type: 'replica.propose' }]);
      else expect(byNode).toMatchObject(refusal('requires the operator’s key'));
      const byOperator = operator.seal(encode(propose(command), sender()), 'operator');
      expect(deliverBytes(world, byOperator)).toMatchObject([{ type: 'replica.propose' }]);
    },
  );

  test('acknowledging an alarm requires the operator key', async () => {
    const { node, operator } = withOperator();
    const world = await createKeyedWire(node);
    proveFreshness(world);
    const type = 'node.acknowledge' as const;
    const reply = { host: '127.0.0.1', port: 1 };
    const acknowledgement: Message = { type, district: 'town', about: 'x1', by: 'ann', reply };
    expect(deliverBytes(world, authenticate(acknowledgement, {}, node))).toMatchObject(
      refusal('requires the operator’s key'),
    );
    const byOperator = operator.seal(encode(acknowledgement, sender()), 'operator');
    expect(deliverBytes(world, byOperator)).toMatchObject([{ type, by: 'ann' }]);
  });
});
