/**
 * Holds the keys of one district in one process: a holder's own key, and the records of all others
 * (`../holders/`). The kind of the key file selects the `KeyScheme` that signs and verifies.
 */

import { randomBytes } from 'node:crypto';
import type { Holder } from '../../../protocol/cluster/key-records.ts';
import type { KeyScheme, Signer } from '../../../protocol/cluster/key-scheme.ts';
import {
  type AuthenticationResult,
  type Author,
  type Introduction,
  type MessageAuthenticator,
  readHolderField,
  type VerifyOptions,
} from '../../../protocol/cluster/message-authentication.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import type { HolderLinkKeys, SharedKeys } from '../../../transport/transport.ts';
import type { HolderFile } from '../holders/holder-file.ts';
import {
  encodeIntroductions,
  isIntroduction,
  learnIntroduction,
  listRevocationsOf,
} from '../holders/introductions.ts';
import { importPrivateKey, type KeyPair, keyIdOf, toKeyPair } from '../holders/key-pair.ts';
import { KeyRegistry } from '../holders/key-registry.ts';
import { LocalRecords } from '../holders/record-set.ts';
import type { KeySet } from '../shared/shared-keyring.ts';
import { HolderKeys } from './holder-keys.ts';
import { MigratingKeys } from './migrating-keys.ts';

/** The part of a holder's key file that a keyring needs. */
export type HolderKeySet = Pick<HolderFile, 'root' | 'private' | 'records'>;

export class Keyring implements MessageAuthenticator, SharedKeys {
  readonly district: string;
  readonly registry: KeyRegistry;
  readonly records: LocalRecords;
  /** The holders' keys as the transport needs them. */
  readonly holders = createLinkKeys(this);
  /** Defined if the key file is a shared one. */
  readonly shared: MigratingKeys | undefined;
  readonly #holderKeys: HolderKeys;
  readonly #scheme: KeyScheme;

  /** Throws unless exactly one shared secret, if there are any, is marked for outgoing messages. */
  constructor(district: string, keys: KeySet | HolderKeySet) {
    this.district = district;
    if ('root' in keys) {
      this.#holderKeys = new HolderKeys(district, new KeyRegistry({ root: keys.root }));
    } else {
      this.shared = new MigratingKeys(district, keys);
      this.#holderKeys = this.shared.holderKeys;
    }
    this.#scheme = this.shared ?? this.#holderKeys;
    this.registry = this.#holderKeys.registry;
    this.records = new LocalRecords(this.registry, this);
    if ('root' in keys) this.replace(keys);
  }

  /** Takes over a changed key file. Throws if it is of the other kind or has another root. */
  replace(keys: KeySet | HolderKeySet): void {
    if ('root' in keys && keys.root === this.registry.root) {
      this.keyPair = toKeyPair(keys.private);
      this.registry.add(keys.records);
    } else if (!('root' in keys) && this.shared) this.shared.file.replace(keys);
    else throw new Error('the file belongs to another root: restart the process to use it');
  }

  /** The key pair of this process. With a shared key file, it exists only once migration begins. */
  get keyPair(): KeyPair | undefined {
    return this.#holderKeys.keyPair;
  }

  set keyPair(pair: KeyPair) {
    this.#holderKeys.keyPair = pair;
  }

  /** What the records say about this process's key. Undefined until it has a grant. */
  get holder(): Holder | undefined {
    return this.#holderKeys.holder;
  }

  get anchor(): string | undefined {
    return this.#scheme.anchor;
  }

  get hasOperators(): boolean {
    return this.#scheme.hasOperators;
  }

  get isOperator(): boolean {
    return this.#scheme.isOperator;
  }

  get limits(): OperatorLimits | undefined {
    return this.#scheme.limits;
  }

  get grant(): string | undefined {
    return this.#scheme.grant;
  }

  seal(bytes: Uint8Array, as: Author): Uint8Array {
    return this.#scheme.seal(bytes, as);
  }

  open(bytes: Uint8Array): AuthenticationResult {
    return this.#scheme.open(bytes);
  }

  signText(text: string): string {
    return this.#scheme.signText(text);
  }

  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    options?: VerifyOptions,
  ): Signer | undefined {
    return this.#scheme.verifySigner(text, proof, grant, options);
  }

  /** Returns the holder that signed a text, even a board, unless its key no longer counts. */
  verifyHolder(
    text: string,
    proof: string,
    certificate: string,
    options: VerifyOptions = {},
  ): Holder | undefined {
    return this.#holderKeys.verifyText(text, proof, certificate, options);
  }

  nonce(): string {
    return randomBytes(16).toString('base64url');
  }

  introductions(isAsking = false): Uint8Array[] {
    const { holder, rootId = '' } = this.#holderKeys;
    return holder ? encodeIntroductions(rootId, holder.chain, isAsking) : [];
  }

  revocationNotices(holder: Holder): Uint8Array[] {
    const records = listRevocationsOf(holder, this.registry);
    return encodeIntroductions(this.#holderKeys.rootId ?? '', records, false);
  }

  learn(bytes: Uint8Array): Introduction | undefined {
    return learnIntroduction(bytes, this.registry);
  }

  needsSignatureCheck(bytes: Uint8Array): boolean {
    return isIntroduction(bytes) || readHolderField(bytes) !== undefined;
  }

  /** The pre-shared key for TLS. Throws if the key file has no shared secret. */
  get current(): { identity: string; psk: Uint8Array } {
    if (!this.shared) throw new Error('the key file has no shared secret');
    return this.shared.file.current;
  }

  of(identity: string): Uint8Array | undefined {
    return this.shared?.enabled?.of(identity);
  }
}

/** Presents the holders' keys of a keyring to the transport, which knows nothing about records. */
const createLinkKeys = (keyring: Keyring): HolderLinkKeys => {
  let own: HolderLinkKeys['own'];
  return {
    get acceptsSharedKey() {
      return keyring.shared?.enabled !== undefined;
    },
    get own() {
      const { holder, keyPair } = keyring;
      if (!holder || !keyPair) return undefined;
      const id = keyIdOf(holder.key);
      if (own?.id === id) return own;
      const pem = importPrivateKey(keyPair.private).export({ format: 'pem', type: 'pkcs8' });
      own = { id, privateKeyPem: pem.toString() };
      return own;
    },
    isValid: (key) => keyring.registry.find(key)?.isRevoked === false,
    sign: (text) => keyring.signText(text),
    verify: (text, signature, keyId) => {
      const key = keyring.registry.find(keyId)?.key;
      return key !== undefined && keyring.verifyHolder(text, signature, key) !== undefined;
    },
    introductions: () => keyring.introductions(),
    revocationNotices: (keyId) => {
      const holder = keyring.registry.find(keyId);
      return holder?.isRevoked ? keyring.revocationNotices(holder) : [];
    },
    isIntroduction,
    learn: (bytes) => void keyring.learn(bytes),
    onChange: (listener) => keyring.registry.onChange(listener),
  };
};
