/** Tests the encoding and authentication of hellos. */
import { describe, expect, test } from 'vitest';
import { SHARED_KEY } from '../../protocol/cluster/key-records.ts';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { SampleKeys } from '../../tools/sample-keys.ts';
import {
  decodeHello,
  encodeHello,
  HELLO_PEERS_MAX,
  type Hello,
} from '../../transport/seed-peers/peer-hello.ts';
import { keyring, keySet } from './keys.ts';

const hello: Hello = {
  from: '10.0.0.1:6000',
  token: 'abc',
  echo: '',
  checksum: 'x-_',
  peers: ['10.0.0.2:6001'],
};

test.each([
  ['no keys', undefined, undefined, hello],
  ['the same key', keyring(), keyring(), hello],
  ['a key that is being rotated', keyring(2, 1), keyring(1, 2), hello],
  ['another key', keyring(2), keyring(), 'wrong key'],
  ['the key of another district', new Keyring('city', keySet(1)), keyring(), 'wrong key'],
  ['a key at the receiver only', undefined, keyring(), 'missing MAC'],
  ['a key at the sender only', keyring(), undefined, 'unexpected MAC'],
])('a hello with %s is decoded or rejected accordingly', (_, sender, receiver, expected) => {
  expect(decodeHello(encodeHello(hello, sender), receiver)).toEqual(expected);
});

test('the MAC covers the listed addresses', () => {
  const altered = encodeHello(hello, keyring()).toString().replace('10.0.0.2', '10.0.0.3');
  expect(decodeHello(Buffer.from(altered), keyring())).toBe('wrong key');
});

test.each([
  { from: 'host:6000' },
  { peers: ['10.0.0.2:0'] },
  { peers: ['10.0.0.2:65536'] },
  { peers: ['239.255.255.250:5007'] },
  { peers: '10.0.0.2:6000' },
  { token: 7 },
])('a hello with %j is malformed', (fields) => {
  const bytes = encodeHello({ ...hello, ...fields } as Hello, undefined);
  expect(decodeHello(bytes, undefined)).toBe('malformed');
});

describe("with holders' keys", () => {
  const town = new SampleKeys('town');
  const migrated = () => town.migrate(town.sharedKeyring(), 'n1');
  const receiverWith = (...records: string[]) => {
    const keys = town.migrate(town.sharedKeyring(), 'n2');
    keys.registry.add(records);
    return keys;
  };
  const [grant, disabled] = [town.grant('n1'), town.revocation(SHARED_KEY)];

  test.each([
    ['a known key', town.keyring('n1'), receiverWith(grant), hello],
    ['an unknown key', town.keyring('n1'), receiverWith(), 'wrong key'],
    ['a revoked key', town.keyring('n1'), receiverWith(grant, town.revocation('n1')), 'wrong key'],
    ['both proofs, before the migration', migrated(), town.sharedKeyring(), hello],
    ['both proofs, after the migration', migrated(), receiverWith(grant, disabled), hello],
    ['only a MAC, after the migration', town.sharedKeyring(), receiverWith(disabled), 'wrong key'],
    ['a key at the sender only', town.keyring('n1'), undefined, 'unexpected MAC'],
  ])('a hello with %s is decoded or rejected accordingly', (_, sender, receiver, expected) => {
    expect(decodeHello(encodeHello(hello, sender), receiver)).toEqual(expected);
  });

  test('the signature covers the listed addresses', () => {
    const altered = `${encodeHello(hello, town.keyring('n1'))}`.replace('10.0.0.2', '10.0.0.3');
    expect(decodeHello(Buffer.from(altered), receiverWith(grant))).toBe('wrong key');
  });

  test('the longest hello fits an MTU of 1,280 bytes', () => {
    const [from, token] = ['223.255.255.255:65535', 'x'.repeat(11)];
    const peers = Array<string>(HELLO_PEERS_MAX).fill(from);
    const longest = { from, token, echo: token, checksum: 'x'.repeat(8), peers };
    const headerBytes = 28;
    expect(encodeHello(longest, migrated()).length + headerBytes).toBeLessThanOrEqual(1_280);
  });
});
