/** Tests the signatures of holders, alone and beside the shared keys of a migrating district. */
import { expect, test } from 'vitest';
import { Keyring } from '../../../../runtime/keys/authentication/keyring.ts';
import { commandDigest, importPublicKey } from '../../../../runtime/keys/holders/key-pair.ts';
import { signRecord } from '../../../../runtime/keys/holders/signed-record.ts';
import { ann, grant, keyringOf, pairOf, revoke, root } from './authority.ts';

const n1 = grant(ann, { name: 'n1', role: 'board' });
const eve = grant(ann, { name: 'eve', role: 'person', commands: ['order'], expiresMs: 1_000 });
const message = Buffer.from('{"type":"any"}');

test('a key is accepted once its grant is introduced, and until it is revoked', () => {
  const [sender, receiver] = [keyringOf(eve), keyringOf(n1)];
  const bytes = sender.seal(message, 'node');
  expect(JSON.parse(Buffer.from(bytes).toString())).toMatchObject({ type: 'any' });
  expect(receiver.open(bytes)).toEqual({ fault: 'no grant' });
  for (const datagram of sender.introductions()) receiver.learn(datagram);
  expect(receiver.open(bytes)).toMatchObject({ keyName: 'eve', limits: { commands: ['order'] } });
  receiver.registry.add([revoke(ann, eve)]);
  expect(receiver.open(bytes)).toMatchObject({ fault: 'revoked' });
});

test('a message is refused in another district, or if any byte of it changes', () => {
  const keyring = keyringOf(n1);
  const bytes = keyring.seal(message, 'node');
  expect(keyringOf(n1, 'other').open(bytes)).toEqual({ fault: 'forged' });
  // The last character of the signature has spare bits, and the decoder checks the two after it.
  for (let k = 0; k < bytes.length - 3; k += 1) {
    const changed = Uint8Array.from(bytes, (byte, index) => (index === k ? byte ^ 1 : byte));
    expect(keyring.open(changed), `byte ${k}`).toHaveProperty('fault');
  }
});

test('a signed text counts until its key expires or is revoked, unless the revocation keeps it', () => {
  const [signer, verifier] = [keyringOf(eve), keyringOf(n1)];
  const check = (text: string, options = {}) =>
    verifier.verifySigner(text, signer.signText(text), signer.grant, options)?.keyName;
  expect([999, 1_000].map((nowMs) => check('a', { nowMs }))).toEqual(['eve', undefined]);
  verifier.registry.add([revoke(ann, eve, { commands: [commandDigest('a')] })]);
  const stored = { isStored: true };
  expect([check('a'), check('a', stored), check('b', stored)]).toEqual([
    undefined,
    'eve',
    undefined,
  ]);
});

test('a board signs no operator’s text', () => {
  const board = keyringOf(n1);
  expect(board.verifySigner('a', board.signText('a'), board.grant)).toBeUndefined();
});

test('a migrated node talks to both kinds of key until a record disables the shared one', () => {
  const operator = pairOf('the operator');
  const district = [{ secret: new Uint8Array(32), isSealing: true }];
  const keySet = { district, operatorPublic: importPublicKey(operator.public) };
  const [node, old, person] = [
    new Keyring('town', keySet),
    new Keyring('town', keySet),
    keyringOf(eve),
  ];
  node.keyPair = n1.pair;
  const migration = signRecord({ kind: 'migration', root: root.pair.public }, operator);
  node.registry.add([migration, ...n1.chain, ...eve.chain]);
  person.registry.add(n1.chain);
  const listAccepted = () =>
    [
      [old, node],
      [node, old],
      [person, node],
      [node, person],
    ].map(([from, to]) => from && to && 'by' in to.open(from.seal(message, 'node')));
  expect(listAccepted()).toEqual([true, true, true, true]);
  expect(old.open(person.seal(message, 'node'))).toEqual({ fault: 'holder key' });
  const last = { kind: 'revocation' as const, key: 'shared', grants: [], commands: [] };
  node.registry.add([signRecord(last, ann.pair)]);
  expect(listAccepted()).toEqual([false, false, true, true]);
  expect(node.of(old.current.identity)).toBeUndefined();
});
