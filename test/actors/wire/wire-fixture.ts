/**
 * Test fixture: the `wire` actor (network layer) of one node, and two fake peers that send and
 * record messages.
 */
import { createActor } from 'xstate';
import { DISTRICT_PROTOCOL } from '../../../actors/district/wire/wire-hooks.ts';
import { emptyStoredState } from '../../../actors/io/storage.ts';
import { wireActor } from '../../../actors/wire/wire.ts';
import type { NodeInput } from '../../../machines/district/input/node-input.ts';
import type { Sender } from '../../../protocol/cluster/codec.ts';
import type { BusEvent, Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import { discoveryDefault, lan } from '../../../protocol/cluster/timing.ts';
import { decode } from '../../../protocol/district/events/codec.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../../transport/simulated/memory.ts';
import type { Port } from '../../../transport/transport.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { settle } from '../test-district.ts';

export const input = (rest: Partial<NodeInput> = {}): NodeInput => ({
  id: 'n1',
  incarnation: 1,
  outbids: 0,
  store: 's1',
  district: 'town',
  contract: { timing: lan(), discovery: discoveryDefault },
  filed: lan(),
  versions: [1, 1],
  expect: 1,
  isObserver: false,
  intersection: null,
  links: [],
  planFile: {},
  stored: emptyStoredState,
  ...rest,
});

/**
 * Starts the network actor (`wire`) of node n1, and opens ports for nodes n2 and n3 on the same
 * network.
 */
export const createWire = async (
  rest: Partial<NodeInput> = {},
  seal?: MessageAuthenticator,
  extension: Pick<Port, 'defer'> = {},
) => {
  const clock = new VirtualClock(1000);
  const later = (fn: () => void, ms: number) => clock.setTimeout(fn, ms);
  const network = new MemoryNetwork({ random: seeded(1), later });
  const delivered: (Emitted | InboundMessage)[] = [];
  const errors: string[] = [];
  const failures: string[] = [];
  const transport = network.transport('n1');
  const wire = createActor(
    wireActor({
      transport: {
        open: async (handlers) => Object.assign(await transport.open(handlers), extension),
      },
      clock,
      getLastLogIndex: () => 0,
      timestamp: () => clock.now() / 1000,
      protocol: DISTRICT_PROTOCOL,
      seal,
      deliver: (event) => delivered.push(event),
      onFatalError: (message) => failures.push(message),
      onError: (message) => errors.push(message),
    }),
    { input: input(rest) },
  );
  wire.start();
  const peers: {
    port: Port;
    received: { type: string; via: string; counter: number; bytes: Uint8Array }[];
  }[] = [];
  for (const name of ['n2', 'n3']) {
    const received: { type: string; via: string; counter: number; bytes: Uint8Array }[] = [];
    const port = await network.transport(name).open({
      heard: (bytes, { via }) => {
        const decoded = decode(bytes);
        const type = 'message' in decoded ? decoded.message.type : decoded.refused;
        received.push({ type, via, counter: 'message' in decoded ? decoded.counter : -1, bytes });
      },
      lost: () => {},
      troubled: () => {},
    });
    peers.push({ port, received });
  }
  await settle();
  const send = (event: Record<string, unknown> & { type: string }) =>
    wire.send({ at: clock.now(), ...event } as unknown as BusEvent);
  const addPeer = (k: number, incarnation = 1) =>
    send({
      type: 'membership.joined',
      peer: `n${k}`,
      peerIncarnation: incarnation,
      store: `s${k}`,
      ...peers[k - 2]?.port.address,
    });
  const run = (ms = 10) => clock.run(clock.now() + ms);
  delivered.length = 0;
  return { clock, network, delivered, errors, failures, peers, send, addPeer, run, wire };
};

type WireFixture = Awaited<ReturnType<typeof createWire>>;

export const beat: Message = { type: 'detector.beat', term: 1, store: 's2', index: 0, commit: 0 };
export const announce = (rest: object = {}): Message =>
  ({
    type: 'membership.announce',
    district: 'town',
    host: '10.0.0.1',
    port: 6000,
    store: 's2',
    phase: 'member',
    asks: false,
    versions: [1, 1],
    contract: '0123456789abcdef',
    term: 0,
    ...rest,
  }) as Message;

let counter = 0;
export const sender = (rest: Partial<Sender> = {}): Sender => {
  counter += 1;
  return { id: 'n2', group: 'g', incarnation: 1, counter, timestamp: 0, ...rest };
};

/** Multicasts `bytes` from n2, and returns the events delivered to the machines of n1. */
export const injectMessage = (world: WireFixture, bytes: Uint8Array) => {
  const first = world.delivered.length;
  world.peers[0]?.port.sendAll(bytes);
  world.run();
  return world.delivered.slice(first);
};

export const createWireInCluster = async (
  rest: Partial<NodeInput> = {},
  seal?: MessageAuthenticator,
) => {
  const world = await createWire(rest, seal);
  world.send({ type: 'genesis.formed', group: 'g' });
  return world;
};
