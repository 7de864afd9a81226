/** Tests that a suggested command reaches the district in the same way as the command that prints it. */

import { rmSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, createSocketDirectory } from '../../../cabinet/host/address.ts';
import { readInvocation } from '../../../cli/options/invocation.ts';
import { createFlashCommand } from '../../../protocol/cabinet/fallback-notice.ts';
import { formatCommand } from '../../../protocol/suggested-command.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';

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

test('a command for a cabinet has the real file only if that cabinet is on this host', {
  tags: ['posix'],
}, () => {
  const district = { ...readDistrict(shippedDistrict), name: `invocation-${process.pid}` };
  const socket = cabinetSocket(district, 'a1');
  createSocketDirectory(socket);
  writeFileSync(socket, '');
  onTestFinished(() => rmSync(socket));
  const invocation = readInvocation('my town.json', { interface: '10.0.0.1' }, district);
  expect(['a1', 'a2'].map((id) => formatCommand(createFlashCommand(id), invocation))).toEqual([
    'greenwave flash a1 "my town.json"',
    'greenwave flash a2 FILE',
  ]);
});
