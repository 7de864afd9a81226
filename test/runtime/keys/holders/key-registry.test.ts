/** Tests which records a registry accepts, and that trust is a function of their set. */
import { createPublicKey, verify } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { KeyRegistry } from '../../../../runtime/keys/holders/key-registry.ts';
import { readRecord, signRecord } from '../../../../runtime/keys/holders/signed-record.ts';
import { ann, grant, pairOf, revoke, root, type TestHolder } from './authority.ts';

const bob = grant(root, { name: 'bob', role: 'administrator' });
const n1 = grant(ann, { name: 'n1', role: 'board' });
const n2 = grant(ann, { name: 'n2', role: 'board' });
const eve = grant(ann, { name: 'eve', role: 'person', commands: ['order'] });

const registryOf = (...records: readonly string[]) => {
  const registry = new KeyRegistry({ root: root.pair.public });
  registry.add([ann, bob, n1, n2, eve].flatMap(({ chain }) => chain));
  registry.add(records);
  return registry;
};
const listRevoked = ({ holders }: KeyRegistry) =>
  holders.flatMap(({ name, isRevoked }) => (isRevoked ? [name] : [])).sort();

test('a record is a JSON Web Signature that its issuer’s public key verifies (RFC 7515)', () => {
  const [header = '', payload = '', signature = ''] = (ann.chain[0] ?? '').split('.');
  const decode = (part: string) => Buffer.from(part, 'base64url');
  expect(JSON.parse(decode(header).toString())).toEqual({ alg: 'EdDSA' });
  const jwk = { kty: 'OKP', crv: 'Ed25519', x: root.pair.public };
  const key = createPublicKey({ key: jwk, format: 'jwk' });
  expect(verify(null, Buffer.from(`${header}.${payload}`), key, decode(signature))).toBe(true);
});

test('a record with any character changed is invalid', () => {
  const [text = ''] = ann.chain;
  for (let k = 0; k < text.length; k += 1) {
    const other = String.fromCharCode(text.charCodeAt(k) + 1);
    expect(readRecord(text.slice(0, k) + other + text.slice(k + 1))).toBeUndefined();
  }
});

const stranger: TestHolder = { pair: pairOf('a stranger'), chain: [] };
test.each([
  ['an administrator appoints one', grant(ann, { name: 'x', role: 'administrator' }).chain],
  ['a person grants', grant(eve, { name: 'x', role: 'person' }).chain],
  ['a board grants', grant(n1, { name: 'x', role: 'board' }).chain],
  ['another root appoints', grant(stranger, { name: 'x', role: 'administrator' }).chain],
  ['a person revokes', [revoke(eve, n1)]],
  ['a board revokes', [revoke(n1, n2)]],
  ['anyone replaces the root', [signRecord({ kind: 'migration', root: n1.pair.public }, ann.pair)]],
])('nothing changes if %s', (_, records) => {
  expect(registryOf(...records).digest).toBe(registryOf().digest);
  expect(registryOf(...records).root).toBe(root.pair.public);
});

test.each([
  [{ role: 'board', expiresMs: 1 }, 'only the key of a person can expire'],
  [{ role: 'administrator', expiresMs: 1 }, 'only the key of a person can expire'],
  [{ role: 'board', commands: ['order'] }, 'only a person or a gateway'],
  [{ role: 'person', name: 'a\nb' }, 'printable'],
] as const)('the grant %j is refused', (fields, text) => {
  const content = { name: 'x', ...JSON.parse(JSON.stringify(fields)) };
  expect(() => grant(ann, content)).toThrow(text);
});

test('revoking an administrator voids the grants that the revocation does not list', () => {
  const registry = registryOf(revoke(bob, ann, { keeps: [n1, n2] }));
  expect(listRevoked(registry)).toEqual(['ann', 'eve']);
  const late = grant(ann, { name: 'late', role: 'person' });
  expect(registry.addGrants(late.chain)).toEqual([]);
  registry.add(late.chain);
  expect(listRevoked(registry)).toEqual(['ann', 'eve', 'late']);
});

test('of two revocations, only what both list stays valid', () => {
  const records = [revoke(bob, ann, { keeps: [n1, n2] }), revoke(root, ann, { keeps: [n1, eve] })];
  expect(listRevoked(registryOf(...records))).toEqual(['ann', 'eve', 'n2']);
});

test('revoking an administrator revives no key that it has revoked', () => {
  const records = [revoke(bob, eve), revoke(ann, bob)];
  expect(listRevoked(registryOf(...records))).toEqual(['bob', 'eve']);
});

test('the root cannot be revoked, and appoints a successor to the last administrator', () => {
  const carl = grant(root, { name: 'carl', role: 'administrator' });
  const registry = registryOf(revoke(ann, root), revoke(ann, bob), revoke(bob, ann), ...carl.chain);
  expect(registry.find(root.pair.public)?.isRevoked).toBe(false);
  expect(registry.find(carl.pair.public)?.isRevoked).toBe(false);
});

test('the certificate of a signed text can deliver grants, but no revocation', () => {
  const registry = new KeyRegistry({ root: root.pair.public });
  expect(registry.addGrants([revoke(ann, n1), ...n1.chain.toReversed()])).toHaveLength(2);
  expect(listRevoked(registry)).toEqual([]);
});

test('anyone can deliver a revocation, unless its administrator is revoked', () => {
  const registry = registryOf();
  for (const record of [revoke(ann, bob), revoke(bob, n1)]) registry.addFromAnyone(record);
  expect(listRevoked(registry)).toEqual(['bob']);
});

test('only the operator key introduces a root, and only the first', () => {
  const operator = pairOf('the operator');
  const registry = new KeyRegistry({ mayMigrate: (key) => key === operator.public });
  const migrate = (to: TestHolder, by = operator) =>
    registry.add([signRecord({ kind: 'migration', root: to.pair.public }, by)]);
  migrate(stranger, stranger.pair);
  expect(registry.root).toBeUndefined();
  migrate(root);
  migrate(stranger);
  expect(registry.root).toBe(root.pair.public);
  expect(registry.digest).toBe(new KeyRegistry({ root: root.pair.public }).digest);
});

test('the order of revocations does not matter, and none revives a key', () => {
  const revocations = [root, ann, bob].flatMap((issuer) =>
    [ann, bob, n1, eve].flatMap((key) =>
      [[], [n1, n2]].map((keeps) => revoke(issuer, key, { keeps })),
    ),
  );
  fc.assert(
    fc.property(fc.shuffledSubarray(revocations, { maxLength: 5 }), (records) => {
      const registry = registryOf();
      for (const record of records) {
        const before = listRevoked(registry);
        registry.add([record]);
        expect(listRevoked(registry)).toEqual(expect.arrayContaining(before));
      }
      const reversed = registryOf(...records.toReversed());
      expect([reversed.digest, reversed.holders]).toEqual([registry.digest, registry.holders]);
    }),
    { seed: 1, numRuns: 40 },
  );
});
