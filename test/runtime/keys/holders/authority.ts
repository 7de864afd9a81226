/** A root, an administrator and further holders with reproducible keys, for tests. */
import { createHash } from 'node:crypto';
import type { KeyGrant } from '../../../../protocol/cluster/key-records.ts';
import { Keyring } from '../../../../runtime/keys/authentication/keyring.ts';
import { hashText, type KeyPair, toKeyPair } from '../../../../runtime/keys/holders/key-pair.ts';
import { signRecord } from '../../../../runtime/keys/holders/signed-record.ts';

export interface TestHolder {
  readonly pair: KeyPair;
  /** The grants from the root to this holder. */
  readonly chain: readonly string[];
}

export const pairOf = (name: string): KeyPair =>
  toKeyPair(createHash('sha256').update(name).digest('base64url'));

export const root: TestHolder = { pair: pairOf('the root'), chain: [] };

export const grant = (
  issuer: TestHolder,
  fields: Omit<KeyGrant, 'kind' | 'issuer' | 'key'>,
): TestHolder => {
  const pair = pairOf(`${fields.name} of ${issuer.pair.public}`);
  const text = signRecord({ kind: 'grant', key: pair.public, ...fields }, issuer.pair);
  return { pair, chain: [...issuer.chain, text] };
};

export const ann = grant(root, { name: 'ann', role: 'administrator' });

export const revoke = (
  issuer: TestHolder,
  { pair }: TestHolder,
  { keeps = [], commands = [] }: { keeps?: readonly TestHolder[]; commands?: string[] } = {},
): string => {
  const grants = keeps.map(({ chain }) => hashText(chain.at(-1) ?? ''));
  return signRecord({ kind: 'revocation', key: pair.public, grants, commands }, issuer.pair);
};

export const keyringOf = ({ pair, chain }: TestHolder, district = 'town'): Keyring =>
  new Keyring(district, { root: root.pair.public, private: pair.private, records: [...chain] });
