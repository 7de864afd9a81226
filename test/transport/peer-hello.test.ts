/** Tests the encoding and authentication of hellos. */
import { expect, test } from 'vitest';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { decodeHello, encodeHello, type Hello } from '../../transport/seed-peers/peer-hello.ts';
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
