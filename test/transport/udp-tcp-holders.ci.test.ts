/** Tests connections between holders with keys of their own, also during a migration. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { SHARED_KEY } from '../../protocol/cluster/key-records.ts';
import type { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { SampleKeys } from '../../tools/sample-keys.ts';
import { createCertificate, readCertificate } from '../../transport/sockets/certificate.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { transportContract } from './contract.ts';
import { ownDiscovery } from './ports.ts';
import { bytesOf, RecordingHandlers } from './recording-handlers.ts';

const town = new SampleKeys('town');
const elsewhere = new SampleKeys('town', 'another root');

transportContract("UDP and TCP with holders' keys", () => {
  const discovery = ownDiscovery();
  let count = 0;
  return { join: () => udpTcp({ discovery, keys: town.keyring(`n${++count}`) }) };
});

const open = async (keys: Keyring) => {
  const recorder = new RecordingHandlers();
  const port = await udpTcp({ discovery: ownDiscovery(), keys }).open(recorder);
  onTestFinished(() => port.close());
  return { keys, recorder, port };
};
type Peer = Awaited<ReturnType<typeof open>>;

const expectDelivery = async (from: Peer, to: Peer, text: string) => {
  from.port.sendOne(to.port.address, bytesOf(text));
  await to.recorder.untilReceived(text);
};

const expectRefusal = async (from: Peer, to: Peer) => {
  const { losses } = from.recorder;
  const before = losses.length;
  from.port.sendOne(to.port.address, bytesOf('refused'));
  await from.recorder.until('a loss', () => losses.length > before);
  expect(to.recorder.texts).not.toContain('refused');
};

const withRecord = (keys: Keyring, record: string) => {
  expect(keys.registry.add([record])).toHaveLength(1);
  return keys;
};

const stages = {
  shared: () => town.sharedKeyring(),
  migrated: (name: string) => town.migrate(town.sharedKeyring(), name),
  finished: (name: string) =>
    withRecord(town.migrate(town.sharedKeyring(), name), town.revocation(SHARED_KEY)),
  new: (name: string) => town.keyring(name),
  root: () => town.keyring('root'),
  expired: (name: string) => town.keyring(name, { role: 'person', expiresMs: 1 }),
  foreign: (name: string) => elsewhere.keyring(name),
};

test.each([
  ['shared', 'migrated'],
  ['migrated', 'migrated'],
  ['migrated', 'new'],
  ['migrated', 'finished'],
  ['finished', 'new'],
  ['new', 'root'],
  ['new', 'expired'],
] as const)('%s and %s keys connect in both directions at the first attempt', async (a, b) => {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const)
    await expectDelivery(await open(stages[from]('n1')), await open(stages[to]('n2')), 'hello');
});

test.each([
  ['shared', 'finished'],
  ['shared', 'new'],
  ['foreign', 'new'],
  ['foreign', 'migrated'],
] as const)('%s and %s keys exchange no frame', async (a, b) => {
  const [one, other] = [await open(stages[a]('n1')), await open(stages[b]('n2'))];
  await expectRefusal(one, other);
  await expectRefusal(other, one);
});

test('a process that gets its grant while it runs becomes reachable for a new holder', async () => {
  const [old, added] = [await open(town.sharedKeyring()), await open(town.keyring('n2'))];
  await expectRefusal(added, old);
  town.migrate(old.keys, 'n1');
  await expectDelivery(added, old, 'one');
  await expectDelivery(old, added, 'two');
});

test.each([
  ['a revocation', stages.new, stages.new, 'n2'],
  ['disabling the shared keys', stages.migrated, stages.shared, SHARED_KEY],
])('%s closes the connections of that key in both directions', async (_, own, peer, name) => {
  const [node, lost] = [await open(own('n1')), await open(peer('n2'))];
  const other = await open(town.keyring('n3'));
  await expectDelivery(node, lost, 'one');
  await expectDelivery(lost, node, 'two');
  await expectDelivery(other, node, 'three');
  withRecord(node.keys, town.revocation(name));
  await node.recorder.untilLost(lost.port.address, 'reset');
  await lost.recorder.untilLost(node.port.address, 'reset');
  await expectRefusal(lost, node);
  await expectRefusal(node, lost);
  await expectDelivery(other, node, 'four');
  expect(other.recorder.losses).toEqual([]);
});

describe('a TLS peer that is no holder', () => {
  /** A certificate with the key of a stranger and the grants of a valid holder. */
  const key = elsewhere.keyring('n9').holders.own?.privateKeyPem ?? '';
  const cert = createCertificate(key, town.keyring('n2').introductions()).toString();

  test.each([
    ['no certificate', {}],
    ["another holder's grants", { key, cert }],
  ])('delivers no frame with %s', async (_, credentials) => {
    const { port, recorder } = await open(town.keyring('n1'));
    const socket = connect({ ...port.address, ...credentials, rejectUnauthorized: false });
    socket.on('error', () => {}).write('let me in\n');
    await new Promise((resolve) => socket.resume().on('close', resolve));
    expect(recorder.errors).toEqual([expect.stringContaining('missing, unknown or revoked')]);
    expect(recorder.texts).toEqual([]);
  });

  test.each(['stays open', 'closes at once'])(
    'receives no frame from a port that %s',
    async (how) => {
      const { port } = await open(town.keyring('n1'));
      let received = '';
      const server = createServer({ key, cert }, (socket) =>
        socket.on('error', () => {}).on('data', (data) => (received += data)),
      ).listen(0, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
      port.sendOne(to, bytesOf('secret'));
      if (how === 'closes at once') void port.close();
      const [socket] = await once(server, 'connection');
      await new Promise((resolve) => socket.on('close', resolve));
      expect(received).toBe('');
    },
  );

  test('cannot resume a session in place of the pre-shared key', async () => {
    const { port, recorder } = await open(stages.migrated('n1'));
    const keys = town.sharedKeyring();
    const options = { ...port.address, rejectUnauthorized: false };
    const first = connect({ ...options, pskCallback: () => keys.current });
    first.on('error', () => {}).write('first\n');
    let session: Buffer | undefined;
    first.on('session', (ticket) => (session = ticket));
    await once(first, 'data');
    first.destroy();
    const second = connect({ ...options, session });
    second.on('error', () => {}).write('second\n');
    await new Promise((resolve) => second.resume().on('close', resolve));
    expect(recorder.texts).toEqual(['first']);
  });
});

test.each([0, 1, 100, 1_400])(
  'a certificate with introductions of %i bytes is valid X.509',
  (size) => {
    const keys = town.keyring('n1');
    const introductions = size === 0 ? [] : [Buffer.alloc(size, 1), Buffer.alloc(size, 255)];
    const certificate = createCertificate(keys.holders.own?.privateKeyPem ?? '', introductions);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(readCertificate(certificate.raw)).toEqual({ key: keys.keyPair?.public, introductions });
  },
);
