/** Tests the signatures that commands keep for a later merge. */
import { generateKeyPairSync } from 'node:crypto';
import { expect, test } from 'vitest';
import { stampCommand } from '../../../actors/wire/command-audit.ts';
import { listUnverified, signCommand } from '../../../actors/wire/command-signature.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import { Keyring, type KeySet } from '../../../runtime/keys/authentication/keyring.ts';
import { createGrant } from '../../../runtime/keys/authentication/operator-grant.ts';

const [operator, other] = [generateKeyPairSync('ed25519'), generateKeyPairSync('ed25519')];
const keys = {
  district: [{ secret: new Uint8Array(32), isSealing: true }],
  operatorPublic: operator.publicKey,
};
const createKeyring = (fields: Partial<KeySet>, district = 'town') =>
  new Keyring(district, { ...keys, ...fields });
const main = { operatorPrivate: operator.privateKey };
const restrictTo = (intersection: string) => ({
  operatorPrivate: other.privateKey,
  grant: createGrant(operator.privateKey, {
    key: other.publicKey.export({ format: 'jwk' }).x ?? '',
    limits: { commands: ['order'], intersections: [intersection] },
  }),
});

const dark = {
  kind: 'order.give',
  intersection: 'x1',
  order: 'dark',
  requestId: 'r',
  by: { user: 'crew' },
} as const;

/** Returns the command as the leader stores it. */
const commit = (signer: Keyring): Command =>
  JSON.parse(
    JSON.stringify(
      stampCommand(signCommand(dark, signer), { author: { by: 'operator' }, atMs: 5 }),
    ),
  );

test.each<[string, Command, boolean]>([
  ['the operator key', commit(createKeyring(main)), true],
  ['a restricted key that permits it', commit(createKeyring(restrictTo('x1'))), true],
  ['a restricted key that does not permit it', commit(createKeyring(restrictTo('x2'))), false],
  ['another key', commit(createKeyring({ operatorPrivate: other.privateKey })), false],
  ['the operator key, for another district', commit(createKeyring(main, 'village')), false],
  [
    'the operator key, for another target',
    Object.assign(commit(createKeyring(main)), { intersection: 'x2' }),
    false,
  ],
  ['nobody', dark, false],
])('a merge accepts or holds back a command that was signed by %s', (_, command, isVerified) => {
  const records = [{ id: 'r', command, writes: [] }];
  expect(listUnverified(records, undefined, createKeyring({}))).toEqual(isVerified ? [] : ['r']);
  const rotated = createKeyring({ generationMin: 3 });
  expect(listUnverified(records, undefined, rotated)).toEqual(isVerified ? [] : ['r']);
});
