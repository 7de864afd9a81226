/**
 * Tests the conformance run on a virtual clock. A Greenwave node meets every requirement. If the
 * node's outgoing messages are altered, the run reports the requirement that each alteration
 * violates.
 */
import { describe, expect, test } from 'vitest';
import type { Store } from '../../../actors/district/io/store.ts';
import { volatileStore } from '../../../actors/io/storage.ts';
import {
  type ConformanceReport,
  runConformanceTest,
} from '../../../simulation/conformance/conformance-run.ts';
import type { RequirementId } from '../../../simulation/conformance/requirements.ts';
import type { Handlers, Port, Transport } from '../../../transport/transport.ts';
import { settle, TestDistrict, type TestNode } from '../../actors/test-district.ts';
import { listSeeds, sized } from '../../size.ts';

type Fields = Record<string, unknown>;
interface Wire extends Fields {
  readonly type: string;
  readonly counter: number;
  readonly payload: Fields;
}
/**
 * Maps an outgoing message to the messages that are sent in its place: the original, altered
 * copies, or none.
 */
type Change = (message: Wire) => readonly Wire[];

const text = new TextDecoder();
const encoder = new TextEncoder();

/** Wraps a transport so that it alters each outgoing message. */
const alteringTransport = (inner: Transport, change: Change): Transport => ({
  open: async (handlers: Handlers): Promise<Port> => {
    const port = await inner.open(handlers);
    const made = (bytes: Uint8Array) =>
      change(JSON.parse(text.decode(bytes)) as Wire).map((one) =>
        encoder.encode(JSON.stringify(one)),
      );
    return {
      address: port.address,
      sendAll: (bytes) => {
        for (const one of made(bytes)) port.sendAll(one);
      },
      sendOne: (to, bytes) => {
        for (const one of made(bytes)) port.sendOne(to, one);
      },
      close: () => port.close(),
    };
  },
});

/** Virtual time advances in small steps, so that disk writes complete with little virtual delay. */
const STEP_MS = 10;
/** Delay between the start of the conformance run and the start of the node. */
const NODE_START_DELAY_MS = 1_000;

interface TrialSetup {
  readonly change?: Change;
  readonly steps?: number;
  readonly seed?: number;
  /** The time that each write to the node's store takes. */
  readonly writeMs?: number;
  /** If true, no node is started. */
  readonly isAbsent?: boolean;
  /** The time at which the node crashes. */
  readonly crashMs?: number;
}

const trial = async (setup: TrialSetup) => {
  const { change = (one) => [one], steps = 0, seed = 1, writeMs = 0, isAbsent, crashMs } = setup;
  const town = new TestDistrict(3);
  const { clock, district, network } = town;
  const transport = alteringTransport(network.transport('n1'), change);
  const { timing, discovery, name } = district;
  const memory = volatileStore({ id: 's-n1-1', incarnation: 1 });
  const slowStore: Store = {
    ...memory,
    write: (batch, done) => void clock.setTimeout(() => memory.write(batch, done), writeMs),
  };
  const store = writeMs > 0 ? slowStore : memory;
  let simulatedNode: TestNode | undefined;
  let isOver = false;
  if (crashMs) clock.setTimeout(() => network.crash('n1'), crashMs);
  const found = runConformanceTest({
    transports: [network.transport('a'), network.transport('b')],
    clock,
    wall: () => 1_700_000_000_000 + clock.now(),
    district: { name, contract: { timing, discovery } },
    target: { host: '10.0.0.0', port: discovery.tcpPort },
    randomMessages: { seed, steps },
    waitMs: 10_000,
    leaveMs: 5_000,
    onProgress: (what) => {
      if (what === 'stop the node now') void simulatedNode?.node.stop();
    },
  }).finally(() => {
    isOver = true;
  });
  while (!isOver) {
    town.run(STEP_MS);
    await settle();
    if (clock.now() >= NODE_START_DELAY_MS && !simulatedNode && !isAbsent)
      simulatedNode = await town.open('n1', { transport, store });
  }
  expect(simulatedNode?.failures ?? []).toEqual([]);
  return await found;
};

const failed = ({ verdicts }: ConformanceReport) =>
  verdicts.flatMap(({ id, verdict }) => (verdict === 'failed' ? [id] : []));

const SEEDS = listSeeds(1, sized(1, 30));

test.each(SEEDS)('a Greenwave node meets every requirement, with seed %d', async (seed) => {
  const { verdicts, ...rest } = await trial({ steps: 300, seed });
  expect(verdicts.filter(({ verdict }) => verdict !== 'passed')).toEqual([]);
  expect(rest).toEqual({ node: 'n1', others: [] });
});

test.each(SEEDS)('a node on a slow disk meets every requirement, with seed %d', async (seed) => {
  const { verdicts } = await trial({ steps: 300, seed, writeMs: 100 });
  expect(verdicts.filter(({ verdict }) => verdict !== 'passed')).toEqual([]);
});

test('without a node, no requirement is reached and the reason is reported', async () => {
  const { verdicts, node, ended } = await trial({ isAbsent: true });
  expect(node).toBe(null);
  expect(ended).toBe('no node announced this address within 10 s');
  expect(new Set(verdicts.map(({ verdict }) => verdict))).toEqual(new Set(['not reached']));
});

const of =
  (type: string, make: (message: Wire) => readonly Wire[]): (() => Change) =>
  () =>
  (message) =>
    message.type === type ? make(message) : [message];

/** Alters some fields of one message type. */
const fields = (type: string, make: (payload: Fields) => Fields) =>
  of(type, (message) => [
    { ...message, payload: { ...message.payload, ...make(message.payload) } },
  ]);

/** Drops every second message of the given type. */
const everyOther = (type: string) => (): Change => {
  let count = 0;
  return (message) => {
    count += message.type === type ? 1 : 0;
    return message.type === type && count % 2 === 0 ? [] : [message];
  };
};

const number = (value: unknown): number => value as number;

/** Drops all messages of a type except the first. */
const once = (type: string) => (): Change => {
  let count = 0;
  return (message) => {
    count += message.type === type ? 1 : 0;
    return message.type === type && count > 1 ? [] : [message];
  };
};

const announced = (what: Fields) => fields('membership.announce', () => what);

/** Unlike Greenwave, this node names no leader after a vote, until it knows the next leader. */
const forgetsLeaderOnVote = (): Change => {
  let votedTerm = -1;
  let formerLeader: unknown;
  let leader: unknown;
  return (message) => {
    const { type, payload } = message;
    if (type === 'election.vote' && payload['granted'])
      [votedTerm, formerLeader] = [number(payload['term']), leader];
    // Only a node without a leader rejects a vote request.
    if (type === 'election.vote' && !payload['granted']) leader = undefined;
    if (type !== 'detector.beat') return [message];
    const { leader: named, ...withoutLeader } = payload;
    leader = named;
    const isOutdated = payload['term'] === votedTerm && named === formerLeader;
    return [isOutdated ? { ...message, payload: withoutLeader } : message];
  };
};

test('a node may name no leader after its vote in a leadership transfer', async () => {
  const found = await trial({ change: forgetsLeaderOnVote(), steps: 300, seed: 55 });
  expect(failed(found)).toEqual([]);
});

test('the run ends with the cause if a node with another configuration does not join', async () => {
  const change: Change = (message) => [
    { ...message, group: '', payload: { ...message.payload, contract: '0123456789abcdef' } },
  ];
  const { ended } = await trial({ change });
  expect(ended).toMatch(/did not join the simulated cluster: its cluster configuration differs/);
});

test('the run ends with the cause if the node crashes', async () => {
  const { ended } = await trial({ steps: 300, crashMs: 8_000 });
  expect(ended).toMatch(/^the node stopped responding to probes: it refused a connection\. /);
});

const CRASH_TIMES_MS = Array.from(
  { length: sized(2, 40) },
  (_, k) => 3_000 + k * sized(7_400, 370),
);

test.each(CRASH_TIMES_MS)(
  'a node that crashes after %d ms fails only the probe',
  async (crashMs) => {
    expect(failed(await trial({ steps: 300, crashMs }))).toEqual(['probed']);
  },
);

describe('a node that', () => {
  test.each<[string, RequirementId, () => Change]>([
    [
      'repeats a message counter in its heartbeats',
      'counter',
      of('detector.beat', (message) => [{ ...message, counter: message.counter - 1 }]),
    ],
    [
      'numbers its heartbeats downwards',
      'counter',
      of('detector.beat', (message) => [{ ...message, counter: 1_000_000 - message.counter }]),
    ],
    [
      'sends its timestamp in milliseconds',
      'header',
      () => (message) => [{ ...message, timestamp: 1_700_000_000_000 }],
    ],
    ['sends a field of the wrong type', 'form', fields('detector.beat', () => ({ commit: '1' }))],
    [
      'announces a different cluster configuration',
      'contract',
      announced({ contract: '0123456789abcdef' }),
    ],
    ['joins without setting `asks`', 'joins', announced({ asks: false })],
    [
      'responds to a challenge with a different store id',
      'challenged',
      fields('membership.present', () => ({ store: 'x' })),
    ],
    ['sends only half of its heartbeats', 'beats', everyOther('detector.beat')],
    [
      'omits the `for` field in its response to a probe',
      'probed',
      of('detector.alive', (message) => [{ ...message, payload: {} }]),
    ],
    [
      'sends an indirect ack for an earlier incarnation',
      'helps',
      fields('detector.vouch', () => ({ peerIncarnation: 7 })),
    ],
    ['requests the snapshot only once', 'fetches', once('replica.fetch')],
    [
      'requests the next snapshot chunk at the wrong offset',
      'parts',
      fields('replica.fetch', ({ offset }) => ({
        offset: number(offset) + 1 * Math.sign(number(offset)),
      })),
    ],
    [
      'requests admission with a different store id',
      'admits',
      fields('replica.propose', ({ command }) => ({
        command: { ...(command as Fields), store: 'x' },
      })),
    ],
    [
      'acknowledges one entry too many',
      'honest',
      fields('replica.ack', ({ index }) => ({ index: number(index) + 1 })),
    ],
    ['acknowledges only every other message', 'acknowledges', everyOther('replica.ack')],
    [
      'skips a missing entry in its request',
      'gap',
      fields('replica.nack', ({ index }) => ({ index: number(index) + 1 })),
    ],
    [
      'reports a commit index that is too high',
      'commits',
      fields('detector.beat', ({ commit }) => ({ commit: number(commit) + 1 })),
    ],
    ['grants every pre-vote', 'led', fields('election.lean', () => ({ granted: true }))],
    ['grants every vote', 'once', fields('election.vote', () => ({ granted: true }))],
    [
      'responds with an earlier term',
      'terms',
      fields('election.vote', ({ term }) => ({ term: number(term) - 2 })),
    ],
    [
      'claims leadership without an election',
      'alone',
      fields('detector.beat', () => ({ leader: 'n1' })),
    ],
    ['grants leases for the wrong round', 'lease', fields('lease.grant', () => ({ round: 5 }))],
    ['sends `membership.goodbye` only once', 'leaves', once('membership.goodbye')],
    ['names the wrong leader', 'keeps', fields('detector.beat', () => ({ leader: 'n9' }))],
  ])('%s violates the requirement "%s"', async (_, id, change) => {
    const found = await trial({ change: change() });
    expect(failed(found)).toContain(id);
  });
});
