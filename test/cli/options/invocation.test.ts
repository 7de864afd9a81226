/** Tests that a suggested command reaches the district in the same way as the command that prints it. */
import { expect, test } from 'vitest';
import { readInvocation } from '../../../cli/options/invocation.ts';
import { formatCommand } from '../../../protocol/suggested-command.ts';

test('a suggested command repeats the credentials and the certificates for a NATS server', () => {
  const options = {
    nats: 'tls://hub:4222',
    natsCreds: 'ann lee.creds',
    natsCa: 'ca.pem',
    natsCert: 'ann.pem',
    natsCertKey: 'ann.key',
    json: true,
  };
  expect(formatCommand({ name: 'history' }, readInvocation('town.json', options))).toBe(
    'greenwave history town.json --nats tls://hub:4222 --nats-creds "ann lee.creds" --nats-ca ca.pem --nats-cert ann.pem --nats-cert-key ann.key',
  );
});
