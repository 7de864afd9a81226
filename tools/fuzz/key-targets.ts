/**
 * Fuzz targets for everything that carries a holder's key, grant or signature. Besides not crashing,
 * no parser may trust a modified input.
 */
import { sign } from 'node:crypto';
import { proveResponse, verifyResponse } from '../../gateways/city/client/response-proof.ts';
import { assert } from '../../protocol/assert.ts';
import { encode } from '../../protocol/cluster/codec.ts';
import { SHARED_KEY } from '../../protocol/cluster/key-records.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { isHolderFile } from '../../runtime/keys/holders/holder-file.ts';
import { importPrivateKey } from '../../runtime/keys/holders/key-pair.ts';
import { KeyRegistry } from '../../runtime/keys/holders/key-registry.ts';
import { parseKeyFile } from '../../runtime/keys/key-file.ts';
import { decodeHello, encodeHello } from '../../transport/seed-peers/peer-hello.ts';
import { createCertificate, readCertificate } from '../../transport/sockets/certificate.ts';
import { INTRODUCTIONS_MAX } from '../../transport/transport.ts';
import { SampleKeys } from '../sample-keys.ts';
import type { FuzzTarget } from './fuzz-target.ts';

const toText = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');
const toBytes = (text: string) => Uint8Array.from(Buffer.from(text, 'latin1'));

const town = new SampleKeys('town');
const [board, gateway] = [town.keyring('n1'), town.keyring('city', { role: 'gateway' })];
const records = [
  town.appointment,
  town.grant('n1'),
  town.grant('n2'),
  town.grant('city', { role: 'gateway' }),
  town.grant('ann', { role: 'person', commands: ['order'], intersections: ['a1'], expiresMs: 9 }),
  town.revocation('ann'),
  town.revocation(SHARED_KEY),
  town.migration(),
];

const assertAuthentic = (registry: KeyRegistry) =>
  assert(
    registry.records.every(({ text }) => records.includes(text)),
    'a modified record must not enter the registry',
  );

/** A node that knows the sender of the sample messages. */
const receiver = town.keyring('n2');
receiver.registry.add([town.grant('n1')]);

const record: FuzzTarget = {
  name: 'record',
  corpus: records.map(toBytes),
  run: (bytes) => {
    const registry = new KeyRegistry({ root: town.root.public });
    registry.add([town.appointment, toText(bytes)]);
    assertAuthentic(registry);
  },
};

const administratorKey = importPrivateKey(town.administrator.private);
const [header] = town.appointment.split('.');

/** Signs each input as an administrator, so that it gets past the signature check. */
const recordContent: FuzzTarget = {
  name: 'record-content',
  corpus: records.map((text) =>
    Uint8Array.from(Buffer.from(text.split('.')[1] ?? '', 'base64url')),
  ),
  run: (bytes) => {
    const signed = `${header}.${Buffer.from(bytes).toString('base64url')}`;
    const signature = sign(null, Buffer.from(signed), administratorKey).toString('base64url');
    const registry = new KeyRegistry({ root: town.root.public });
    registry.add([town.appointment, `${signed}.${signature}`]);
    const administrators = registry.holders.filter(({ role }) => role === 'administrator');
    assert(administrators.length === 1, 'only the root may appoint an administrator');
    assert(registry.find(town.root.public)?.isRevoked === false, 'the root must stay valid');
  },
};

const keyFile: FuzzTarget = {
  name: 'key-file',
  corpus: ['root', 'admin', 'n1'].map((name) => toBytes(JSON.stringify(town.file(name), null, 1))),
  run: (bytes) => {
    try {
      const content = parseKeyFile('file', bytes);
      if (!isHolderFile(content)) return;
      const keyring = new Keyring(content.district, content);
      assert(keyring.holder !== undefined, 'an accepted key file must have a grant');
      assertAuthentic(keyring.registry);
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
    }
  },
};

const introduction: FuzzTarget = {
  name: 'introduction',
  corpus: [...gateway.introductions(), ...board.introductions(true)].map(toText).map(toBytes),
  run: (bytes) => {
    receiver.learn(bytes);
    assertAuthentic(receiver.registry);
  },
};

const certificate: FuzzTarget = {
  name: 'certificate',
  corpus: [[], gateway.introductions()].map((introductions) =>
    Uint8Array.from(createCertificate(gateway.holders.own?.privateKeyPem ?? '', introductions).raw),
  ),
  run: (bytes) => {
    const { introductions = [] } = readCertificate(bytes) ?? {};
    assert(introductions.length <= INTRODUCTIONS_MAX, 'the introductions must be limited');
    for (const one of introductions) receiver.learn(one);
    assertAuthentic(receiver.registry);
  },
};

const reply = { host: '127.0.0.1', port: 6000 };
const { digest } = board.registry;
const messages: readonly Message[] = [
  { type: 'keys.ask', district: 'town' },
  { type: 'keys.report', district: 'town', ...reply, digest, root: town.root.public, name: 'n1' },
  { type: 'keys.fetch', district: 'town', reply, has: board.registry.records.map(({ id }) => id) },
  { type: 'keys.records', district: 'town', records: records.slice(4, 6) },
];
const sender = { id: 'n1', group: 'g', incarnation: 3, counter: 17, timestamp: 1 };
const plain = messages.map((message) => encode(message, sender));

const signedMessage: FuzzTarget = {
  name: 'signed-message',
  corpus: plain.map((bytes) => Uint8Array.from(board.seal(bytes, 'node'))),
  run: (bytes) => {
    const decoded = decode(bytes);
    if ('fault' in receiver.open(bytes) || 'refused' in decoded) return;
    const isAuthentic = plain.some((one) => toText(bytes).startsWith(toText(one).slice(0, -1)));
    assert(isAuthentic, 'a modified message must fail authentication');
  },
};

const sampleHello = { from: '10.0.0.1:6000', token: 'a', echo: '', checksum: 'c', peers: [] };
const hello: FuzzTarget = {
  name: 'hello',
  corpus: [board, town.migrate(town.sharedKeyring(), 'n1')].map((keys) =>
    Uint8Array.from(encodeHello(sampleHello, keys)),
  ),
  run: (bytes) => {
    const decoded = decodeHello(Buffer.from(bytes), receiver);
    assert(
      typeof decoded === 'string' || JSON.stringify(decoded) === JSON.stringify(sampleHello),
      'a modified hello must fail authentication',
    );
  },
};

const response = { id: 'q1', bytes: toBytes('content') };
const proofs = proveResponse(gateway, response);

/** The input has one line for each header of a gateway's response. */
const responseProof: FuzzTarget = {
  name: 'response-proof',
  corpus: [toBytes([...proofs.values()].join('\n'))],
  run: (bytes) => {
    const lines = toText(bytes).split('\n');
    const headers = new Map([...proofs.keys()].map((name, k) => [name, lines[k] ?? '']));
    const verdict = verifyResponse(receiver, { ...response, id: 'q2' }, headers);
    assert('problem' in verdict, 'no proof may be valid for another request');
    assertAuthentic(receiver.registry);
  },
};

export const keyTargets: readonly FuzzTarget[] = [
  record,
  recordContent,
  keyFile,
  introduction,
  certificate,
  signedMessage,
  hello,
  responseProof,
];
