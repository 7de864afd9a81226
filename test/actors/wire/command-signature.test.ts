/** Tests the signatures that commands keep for a later merge. */
import { generateKeyPairSync } from 'node:crypto';
import { expect, test } from 'vitest';
import { stampCommand } from '../../../actors/district/wire/command-audit.ts';
import {
  isAuthorised,
  listSignedCommands,
  listUnverified,
  signCommand,
} from '../../../actors/district/wire/command-signature.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { commandDigest } from '../../../runtime/keys/holders/key-pair.ts';
import { createGrant } from '../../../runtime/keys/shared/operator-grant.ts';
import type { KeySet } from '../../../runtime/keys/shared/shared-keyring.ts';
import { TestRoot } from '../../runtime/keys/test-root.ts';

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

const root = new TestRoot('town');
const ann = root.createKeyring('ann', { role: 'person', commands: ['order'] });
const toState = (...commands: Command[]): State => {
  const records = commands.map((command, k) => ({ id: `${k}`, command, writes: [] }));
  const position = { cluster: 'c', term: 1, count: 1 };
  return { voters: [], members: [], registers: { ...position, records, held: [], conflicts: [] } };
};

test('a merge accepts only those commands of a revoked key that its revocation lists', () => {
  const [listed, unlisted] = [commit(ann), signCommand({ ...dark, requestId: 's' }, ann)];
  const [shared, unsigned] = [commit(createKeyring(main)), { ...dark, requestId: 't' }];
  const state = toState(listed, shared, unsigned);
  const listDigests = (key: string) =>
    listSignedCommands(state, key).map(({ signedText }) => commandDigest(signedText));
  const annDigests = listDigests(root.pairOf('ann').public);
  expect([annDigests.length, listDigests('shared').length]).toEqual([1, 2]);
  const board = root.createKeyring('n1', { role: 'board' }, [
    root.revoke('shared', listDigests('shared')),
  ]);
  const records =
    toState(listed, unlisted, shared, unsigned, { ...dark, requestId: 'u' }).registers?.records ??
    [];
  expect(listUnverified(records, undefined, board)).toEqual(['4']);
  board.registry.add([root.revoke('ann', annDigests)]);
  expect(listUnverified(records, undefined, board)).toEqual(['1', '4']);
});

test('a holder signs an order that has neither audit data nor a request id', () => {
  const bare = { kind: 'order.give', intersection: 'x1', order: 'dark' } as const;
  const [first, second] = [signCommand(bare, ann), signCommand(bare, ann)];
  expect(isAuthorised(first, root.createKeyring('n1', { role: 'board' }))).toBe(true);
  expect(requestIdOf(first)).not.toBe(requestIdOf(second));
  expect(signCommand(bare, createKeyring(main))).toEqual(bare);
});
