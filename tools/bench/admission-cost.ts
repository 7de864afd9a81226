/**
 * Measures the time that a node takes to validate and then accept or reject a datagram, with and
 * without authentication keys. All kinds of datagram are interleaved within one run, so that their
 * timings are comparable. Rejections are logged at most once per second.
 */

import { DISTRICT_PROTOCOL } from '../../actors/district/wire/wire-hooks.ts';
import { emptyStoredState } from '../../actors/io/storage.ts';
import { Admission } from '../../actors/wire/admission.ts';
import { FreshnessChallenge } from '../../actors/wire/freshness-challenge.ts';
import { RejectionLog } from '../../actors/wire/rejection-log.ts';
import type { NodeInput } from '../../machines/district/input/node-input.ts';
import { encode } from '../../protocol/cluster/codec.ts';
import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { type KeySet, SECRET_BYTES } from '../../runtime/keys/shared/shared-keyring.ts';
import type { Origin } from '../../transport/transport.ts';

/**
 * Number of datagrams per timed batch. Batches are small because the OS scheduler on a busy host
 * interrupts the process within milliseconds.
 */
const BATCH_SIZE = 50;
const ROUNDS = 600;
/** Number of initial rounds that warm up the JIT compiler and are not recorded. */
const WARM_UP_ROUNDS = 150;

/** Maximum time to reject a datagram, as a multiple of the time to accept one. */
const RATIO_MAX = 2;
/** The same limit for deeply nested JSON, which is parsed completely before it is rejected. */
const NESTED_RATIO_MAX = 4;

export interface AdmissionCost {
  readonly description: string;
  readonly isRejected: boolean;
  readonly hasKeys: boolean;
  /** Maximum time to reject a datagram, as a multiple of the time to accept one. */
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
  planFile: {},
  stored: emptyStoredState,
};

const createKeySet = (byte: number): KeySet => ({
  district: [{ secret: new Uint8Array(SECRET_BYTES).fill(byte), isSealing: true }],
});
const keyring = new Keyring('town', createKeySet(1));
const otherKeyring = new Keyring('town', createKeySet(2));
const tcpOrigin: Origin = { via: 'one', host: '10.0.0.2' };
const multicastOrigin: Origin = { via: 'all', host: '10.0.0.2' };

let counter = 0;
const encodeAck = (payload: object = {}): Uint8Array => {
  counter += 1;
  const sender = { id: 'n2', group: 'g', incarnation: 1, counter, timestamp: 1 };
  // Use a replication acknowledgement as the test datagram. Acknowledgements are exempt from rate
  // limiting, because other nodes wait for them.
  const ack: Message = { type: 'replica.ack', term: 1, store: 's2', index: 0 };
  return encode({ ...ack, ...payload } as Message, sender);
};
const replaceText = (text: string, replacement: string) => {
  const bytes = Buffer.from(encodeAck()).toString().replace(text, replacement);
  return new TextEncoder().encode(bytes);
};
const forgeDatagram = () => {
  const bytes = keyring.seal(encodeAck(), 'node');
  bytes[20] = 0x7a;
  return bytes;
};
const corruptByte = (offset: number, replacement: number) => {
  const bytes = encodeAck();
  bytes[offset < 0 ? bytes.length + offset : offset] = replacement;
  return bytes;
};
const replayed = keyring.seal(encodeAck(), 'node');

const unparsable = { isRejected: true, hasKeys: false };

interface DatagramKind extends Omit<AdmissionCost, 'values' | 'ratioMax'> {
  readonly ratioMax?: number;
  readonly generate: () => Uint8Array;
}

/** The kinds of datagram to measure. A new batch of each kind is generated in every round. */
const kinds: readonly DatagramKind[] = [
  { description: 'accepted', isRejected: false, hasKeys: false, generate: () => encodeAck() },
  { description: 'invalid JSON', ...unparsable, generate: () => encodeAck().fill(0x41, 3, 9) },
  {
    description: 'JSON with a syntax error at the end',
    ...unparsable,
    generate: () => corruptByte(-2, 0x41),
  },
  { description: 'invalid UTF-8', ...unparsable, generate: () => corruptByte(12, 0xff) },
  {
    description: 'nested too deeply',
    isRejected: true,
    hasKeys: false,
    ratioMax: NESTED_RATIO_MAX,
    generate: () => replaceText('"index":0', `"index":${'['.repeat(40)}${']'.repeat(40)}`),
  },
  {
    description: 'prototype key',
    isRejected: true,
    hasKeys: false,
    generate: () => replaceText('"index":0', '"__proto__":{}'),
  },
  {
    description: 'malformed header',
    isRejected: true,
    hasKeys: false,
    generate: () => replaceText('"incarnation":1', '"incarnation":-1'),
  },
  {
    description: 'unknown type',
    isRejected: true,
    hasKeys: false,
    generate: () => replaceText('replica.ack', 'xstate.stop'),
  },
  {
    description: 'malformed payload',
    isRejected: true,
    hasKeys: false,
    generate: () => encodeAck({ term: -1 }),
  },
  {
    description: 'term too far ahead',
    isRejected: true,
    hasKeys: false,
    generate: () => encodeAck({ term: 2 ** 50 }),
  },
  {
    description: 'accepted',
    isRejected: false,
    hasKeys: true,
    generate: () => keyring.seal(encodeAck(), 'node'),
  },
  { description: 'unauthenticated', isRejected: true, hasKeys: true, generate: () => encodeAck() },
  {
    description: 'unknown key',
    isRejected: true,
    hasKeys: true,
    generate: () => otherKeyring.seal(encodeAck(), 'node'),
  },
  { description: 'forged', isRejected: true, hasKeys: true, generate: forgeDatagram },
  { description: 'replayed', isRejected: true, hasKeys: true, generate: () => replayed },
];

const createAdmission = (hasKeys: boolean): Admission => {
  const clock = { now: () => performance.now(), setTimeout: () => 0, clearTimeout: () => {} };
  const rejections = new RejectionLog({ now: clock.now, report: () => {} });
  const proof = new FreshnessChallenge({
    id: 'n1',
    district: 'town',
    clock,
    nonce: () => keyring.nonce(),
    send: () => {},
    announcement: () => undefined,
  });
  const keyed = hasKeys ? { seal: keyring, proof } : undefined;
  const repeated = () => {};
  const { now } = clock;
  const logEnd = () => 0;
  const admission = new Admission({
    node: input,
    protocol: DISTRICT_PROTOCOL,
    rejections,
    keyed,
    now,
    getLastLogIndex: logEnd,
    onDuplicate: repeated,
  });
  admission.group = 'g';
  // Registers the sender first, because multicast messages are accepted only from known peers.
  admission.admit(hasKeys ? keyring.seal(encodeAck(), 'node') : encodeAck(), tcpOrigin);
  admission.onPeerJoined('n2', 1);
  return admission;
};

export const measureAdmissionCosts = (rounds = ROUNDS): AdmissionCost[] => {
  const values = kinds.map((): number[] => []);
  const admissions = kinds.map(({ hasKeys }) => createAdmission(hasKeys));
  for (let round = 0; round < WARM_UP_ROUNDS + rounds; round += 1) {
    for (let position = 0; position < kinds.length; position += 1) {
      // Rotates the measurement order in each round, so that periodic garbage collection does not
      // always affect the same kind of datagram.
      const k = (position + round * 7) % kinds.length;
      const { generate } = kinds[k] as DatagramKind;
      const admission = admissions[k] as Admission;
      const batch = Array.from({ length: BATCH_SIZE }, generate);
      const startMs = performance.now();
      for (const bytes of batch) admission.admit(bytes, multicastOrigin);
      if (round >= WARM_UP_ROUNDS)
        values[k]?.push(((performance.now() - startMs) * 1000) / BATCH_SIZE);
    }
  }
  return kinds.map(({ generate: _, ...kind }, k) => ({
    ratioMax: RATIO_MAX,
    ...kind,
    values: values[k] ?? [],
  }));
};
