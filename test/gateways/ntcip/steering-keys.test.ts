/** Tests which controllers a node without keys may steer. */
import { expect, test } from 'vitest';
import { assertMaySteer } from '../../../gateways/ntcip/steering-check.ts';

test.each(['10.0.0.5', 'x1.example.net', '127.example.net'])(
  'steering the controller at %s needs a key or --insecure',
  (host) => {
    expect(() => assertMaySteer({ host }, {})).toThrow(/--key-file.*--insecure/);
    expect(() => assertMaySteer({ host }, { keyFile: 'n1.key' })).not.toThrow();
    expect(() => assertMaySteer({ host }, { insecure: true })).not.toThrow();
  },
);

test.each(['127.0.0.1', 'localhost', '::1'])('a virtual controller at %s needs no key', (host) => {
  expect(() => assertMaySteer({ host }, {})).not.toThrow();
});
