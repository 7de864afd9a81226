/**
 * The keys of simulated districts. They use the real keyring, grants and revocations, but every
 * secret and nonce is derived from a name, so that a seed always gives the same run.
 */
import { createHash, createPublicKey } from 'node:crypto';
import { assert } from '../../protocol/assert.ts';
import type {
  AuthenticationResult,
  Author,
} from '../../protocol/cluster/message-authentication.ts';
import { PERMISSIONS } from '../../protocol/cluster/operator-limits.ts';
import { listValidHolders } from '../../runtime/district/keys/administration/holder-names.ts';
import {
  type GrantRequest,
  signSharedKeyRevocation,
} from '../../runtime/district/keys/administration/key-issuing.ts';
import {
  planRevocation,
  signRetirement,
} from '../../runtime/district/keys/administration/revocation.ts';
import { type HolderKeySet, Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { importPrivateKey, type KeyPair, toKeyPair } from '../../runtime/keys/holders/key-pair.ts';
import { signRecord } from '../../runtime/keys/holders/signed-record.ts';
import type { KeySet } from '../../runtime/keys/shared/shared-keyring.ts';
import type { DistrictKeys, KeyAuthority } from '../../simulation/scenarios/operator-tools.ts';

const hash = (text: string): Buffer => createHash('sha256').update(text).digest();

/** The public key of the holder that has signed each message. */
const signers = new WeakMap<Uint8Array, string>();

/**
 * A keyring with reproducible nonces. It memoises the verification of holders' messages, which would
 * otherwise take most of a run's time. The simulated network delivers the very bytes that were
 * signed, so the result depends only on the signer and on the receiver's records.
 */
class SimulatedKeyring extends Keyring {
  readonly #salt: string;
  readonly #results = new Map<string, AuthenticationResult>();
  #nonceCount = 0;

  constructor(district: string, keys: KeySet | HolderKeySet, salt: string) {
    super(district, keys);
    this.#salt = salt;
    this.registry.onChange(() => this.#results.clear());
  }

  override nonce(): string {
    this.#nonceCount += 1;
    return hash(`${this.#salt} ${this.#nonceCount}`).subarray(0, 16).toString('base64url');
  }

  override seal(bytes: Uint8Array, as: Author): Uint8Array {
    const sealed = super.seal(bytes, as);
    if (this.holder) signers.set(sealed, this.holder.key);
    return sealed;
  }

  override open(bytes: Uint8Array): AuthenticationResult {
    const signer = signers.get(bytes);
    if (signer === undefined) return super.open(bytes);
    return this.#results.getOrInsertComputed(signer, () => super.open(bytes));
  }
}

export const createKeys = (district: string): DistrictKeys => {
  const operatorPrivate = importPrivateKey(hash('simulated operator').toString('base64url'));
  const keySet = {
    district: [{ secret: hash('simulated district'), isSealing: true }],
    operatorPublic: createPublicKey(operatorPrivate),
  };
  return {
    node: new SimulatedKeyring(district, keySet, 'node'),
    operator: new SimulatedKeyring(district, { ...keySet, operatorPrivate }, 'operator'),
  };
};

export const createKeyAuthority = (district: string): KeyAuthority => {
  let count = 0;
  const createPair = () => toKeyPair(hash(`simulated key ${++count}`).toString('base64url'));
  const [root, issuer] = [createPair(), createPair()];
  const load = (pair: KeyPair, records: string[]) =>
    new SimulatedKeyring(
      district,
      { root: root.public, private: pair.private, records },
      `keyring ${++count}`,
    );
  const signGrant = ({ public: key }: KeyPair, request: GrantRequest, by: KeyPair) =>
    signRecord({ kind: 'grant', key, ...request }, by);
  const administrator = load(issuer, [
    signSharedKeyRevocation(root),
    signGrant(issuer, { name: 'admin', role: 'administrator' }, root),
  ]);
  const { registry } = administrator;
  return {
    administrator,
    add: (name, role) => {
      const pair = createPair();
      const permissions = role === 'person' && { commands: [...PERMISSIONS] };
      registry.add([signGrant(pair, { name, role, ...permissions }, issuer)]);
      const records = registry.records.map(({ text }) => text);
      return () => load(pair, records);
    },
    revoke: (name, scope) => {
      const holder = listValidHolders(registry).find((one) => one.name === name);
      assert(holder, `${name} has no valid key`);
      const exclusions = { isAll: scope?.voidsAll === true };
      const { record } = planRevocation(administrator, holder, scope?.state, exclusions);
      if (record !== undefined) registry.add([record]);
    },
    retire: (node) => {
      const boards = registry.holders.filter(({ role, name }) => role === 'board' && name === node);
      registry.add(boards.flatMap((board) => signRetirement(administrator, board) ?? []));
    },
  };
};
