/** Tests which keys can answer for a district, before, during and after its migration. */
import { expect, test } from 'vitest';
import { proveResponse, verifyResponse } from '../../../gateways/city/client/response-proof.ts';
import { SHARED_KEY } from '../../../protocol/cluster/key-records.ts';
import { SampleKeys } from '../../../tools/sample-keys.ts';

const town = new SampleKeys('town');
const response = { id: 'q1', bytes: Buffer.from('all lamps work') };
const gateway = town.keyring('city', { role: 'gateway' });
const migrated = (name = 'city') => town.migrate(town.sharedKeyring(), name, { role: 'gateway' });
const person = () => town.keyring('ann', { role: 'person' });
const refused = (text: string) => ({ problem: expect.stringContaining(text) });

test.each([
  ['a gateway', gateway, person(), [], { by: 'gateway' }],
  ['a migrated gateway', migrated(), person(), [], { by: 'gateway' }],
  ['a migrated gateway, for an old key', migrated(), town.sharedKeyring(), [], { by: 'shared' }],
  ['the shared secret', town.sharedKeyring(), migrated('other'), [], { by: 'shared' }],
  ['the disabled secret', town.sharedKeyring(), migrated('other'), [SHARED_KEY], refused('forged')],
  ['a revoked gateway', gateway, person(), ['city'], refused('city is revoked')],
  ['a revoked gateway with a MAC', migrated(), migrated('other'), ['city'], refused('revoked')],
  ['a board', town.keyring('n1'), person(), [], refused('not that of a gateway')],
  ['an administrator', town.keyring('admin'), person(), [], refused('not that of a gateway')],
  [
    'a gateway of another root',
    new SampleKeys('town', 'other').keyring('city', { role: 'gateway' }),
    person(),
    [],
    refused('different keys'),
  ],
])('a response of %s is judged by its key', (_, sender, client, revoked, verdict) => {
  client.registry.add(revoked.map((name) => town.revocation(name)));
  expect(verifyResponse(client, response, proveResponse(sender, response))).toEqual(verdict);
});

test.each([{ id: 'q2' }, { bytes: Buffer.from('all lamps are dark') }])(
  'the signature covers the request and the content',
  (change) => {
    const proofs = proveResponse(gateway, response);
    expect(verifyResponse(person(), { ...response, ...change }, proofs)).toEqual(refused('forged'));
  },
);
