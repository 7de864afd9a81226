/**
 * Measures the time that message admission takes for accepted and rejected datagrams, with and
 * without authentication keys. All kinds of datagram are interleaved within one run, so that their
 * ratios are comparable. The rejection log reports at most once per second.
 */

import { nothingStored } from '../../actors/storage.ts';
import { Admission } from '../../actors/wire/admission.ts';
import { FreshnessChallenge } from '../../actors/wire/freshness-challenge.ts';
import { RejectionLog } from '../../actors/wire/rejection-log.ts';
import type { NodeInput } from '../../machines/node.ts';
import { decode, encode } from '../../protocol/cluster/codec.ts';
import type { Message } from '../../protocol/cluster/event.ts';
import { discoveryDefault, lan } from '../../protocol/district/timing.ts';
import { Keyring, type KeySet, SECRET_BYTES } from '../../transport/keyring.ts';
import type { Origin } from '../../transport/transport.ts';

/**
 * Number of datagrams per batch. Batches are small because a busy host preempts the process within
 * milliseconds.
 */
const COUNT = 50;
const TURNS = 600;
/** Number of initial rounds that warm up the JIT compiler and are not recorded. */
const WARM = 150;

/** Maximum cost of a rejected datagram, as a multiple of the cost of an accepted one. */
const RATIO_MAX = 2;
/**
 * Maximum cost ratio for a datagram that makes the JSON parser throw or build deeply nested arrays.
 */
const UNPARSABLE_RATIO_MAX = 6;

export interface AdmissionCost {
  readonly what: string;
  readonly isRejected: boolean;
  readonly hasKeys: boolean;
  /** Maximum cost of a rejection, as a multiple of the cost of an accepted datagram. */
  readonly ratioMax: number;
  /** Mean time per datagram in each round, in microseconds. */
  readonly values: readonly number[];
}

const input: NodeInput = {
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
  filedPlans: [],
  stored: nothingStored,
};

const keySet = (byte: number): KeySet => ({
  district: [{ secret: new Uint8Array(SECRET_BYTES).fill(byte), isSealing: true }],
});
const ours = new Keyring('town', keySet(1));
const theirs = new Keyring('town', keySet(2));
const byConnection: Origin = { via: 'one', host: '10.0.0.2' };
const byAll: Origin = { via: 'all', host: '10.0.0.2' };

let counter = 0;
const bytesOf = (payload: object = {}): Uint8Array => {
  counter += 1;
  const sender = { id: 'n2', group: 'g', incarnation: 1, counter, timestamp: 1 };
  // Uses an acknowledgement because it is not rate-limited: other nodes wait for acknowledgements.
  const ack: Message = { type: 'replica.ack', term: 1, store: 's2', index: 0 };
  return encode({ ...ack, ...payload } as Message, sender);
};
const changed = (text: string, by: string) => {
  const bytes = Buffer.from(bytesOf()).toString().replace(text, by);
  return new TextEncoder().encode(bytes);
};
const forged = () => {
  const bytes = ours.seal(bytesOf(), 'node');
  bytes[20] = 0x7a;
  return bytes;
};
const broken = (at: number, by: number) => {
  const bytes = bytesOf();
  bytes[at < 0 ? bytes.length + at : at] = by;
  return bytes;
};
const again = ours.seal(bytesOf(), 'node');

const unparsable = { isRejected: true, hasKeys: false, ratioMax: UNPARSABLE_RATIO_MAX };

interface Kind extends Omit<AdmissionCost, 'values' | 'ratioMax'> {
  readonly ratioMax?: number;
  readonly make: () => Uint8Array;
}

/** The kinds of datagram to measure. A new batch of each kind is generated in every round. */
const kinds: readonly Kind[] = [
  { what: 'accepted', isRejected: false, hasKeys: false, make: () => bytesOf() },
  { what: 'invalid JSON', ...unparsable, make: () => bytesOf().fill(0x41, 3, 9) },
  { what: 'invalid JSON at the end', ...unparsable, make: () => broken(-2, 0x41) },
  { what: 'invalid UTF-8', ...unparsable, make: () => broken(12, 0xff) },
  {
    what: 'nested too deeply',
    ...unparsable,
    make: () => changed('"index":0', `"index":${'['.repeat(40)}${']'.repeat(40)}`),
  },
  {
    what: 'prototype key',
    isRejected: true,
    hasKeys: false,
    make: () => changed('"index":0', '"__proto__":{}'),
  },
  {
    what: 'malformed header',
    isRejected: true,
    hasKeys: false,
    make: () => changed('"incarnation":1', '"incarnation":-1'),
  },
  {
    what: 'unknown type',
    isRejected: true,
    hasKeys: false,
    make: () => changed('replica.ack', 'xstate.stop'),
  },
  {
    what: 'malformed payload',
    isRejected: true,
    hasKeys: false,
    make: () => bytesOf({ term: -1 }),
  },
  {
    what: 'term too far ahead',
    isRejected: true,
    hasKeys: false,
    make: () => bytesOf({ term: 2 ** 50 }),
  },
  { what: 'accepted', isRejected: false, hasKeys: true, make: () => ours.seal(bytesOf(), 'node') },
  { what: 'unauthenticated', isRejected: true, hasKeys: true, make: () => bytesOf() },
  {
    what: 'unknown key',
    isRejected: true,
    hasKeys: true,
    make: () => theirs.seal(bytesOf(), 'node'),
  },
  { what: 'forged', isRejected: true, hasKeys: true, make: forged },
  { what: 'replayed', isRejected: true, hasKeys: true, make: () => again },
];

const admissionWith = (hasKeys: boolean): Admission => {
  const clock = { now: () => performance.now(), setTimeout: () => 0, clearTimeout: () => {} };
  const rejections = new RejectionLog({ now: clock.now, report: () => {} });
  const proof = new FreshnessChallenge({
    district: 'town',
    clock,
    nonce: () => ours.nonce(),
    send: () => {},
    announcement: () => undefined,
  });
  const keyed = hasKeys ? { seal: ours, proof } : undefined;
  const repeated = () => {};
  const { now } = clock;
  const logEnd = () => 0;
  const gate = new Admission({ node: input, decode, rejections, keyed, now, logEnd, repeated });
  gate.group = 'g';
  // Registers the sender first, because multicast messages are accepted only from known peers.
  gate.admit(hasKeys ? ours.seal(bytesOf(), 'node') : bytesOf(), byConnection);
  gate.joined('n2', 1);
  return gate;
};

export const admissionCosts = (turns = TURNS): AdmissionCost[] => {
  const values = kinds.map((): number[] => []);
  const gates = kinds.map(({ hasKeys }) => admissionWith(hasKeys));
  for (let turn = 0; turn < WARM + turns; turn += 1) {
    for (let place = 0; place < kinds.length; place += 1) {
      // Rotates the order in each round, so that periodic garbage collection does not always affect
      // the same kind of datagram.
      const k = (place + turn * 7) % kinds.length;
      const { make } = kinds[k] as Kind;
      const gate = gates[k] as Admission;
      const all = Array.from({ length: COUNT }, make);
      const startMs = performance.now();
      for (const bytes of all) gate.admit(bytes, byAll);
      if (turn >= WARM) values[k]?.push(((performance.now() - startMs) * 1000) / COUNT);
    }
  }
  return kinds.map(({ make: _, ...kind }, k) => ({
    ratioMax: RATIO_MAX,
    ...kind,
    values: values[k] ?? [],
  }));
};
