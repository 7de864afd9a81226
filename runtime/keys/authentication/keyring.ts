/**
 * Holds the keys of one district in one process: a holder's own key with the records of all others
 * (`../holders/`), the shared keys of earlier releases (`shared-keyring.ts`), or both while the
 * district migrates.
 *
 * A process signs with its own key as soon as that has a grant. It also appends the MAC, and accepts
 * messages that have only a MAC, until a record disables the shared keys.
 */
import { randomBytes } from 'node:crypto';
import { type Holder, isHolderCertificate } from '../../../protocol/cluster/key-records.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import {
  type AuthenticationResult,
  type Author,
  type Authorship,
  hasMacField,
  type Introduction,
  type MessageAuthenticator,
  readHolderField,
  type VerifyOptions,
} from '../../../protocol/cluster/message-authentication.ts';
import {
  findAcknowledgeViolation,
  findLimitViolation,
  type OperatorLimits,
} from '../../../protocol/cluster/operator-limits.ts';
import type { SharedKeys } from '../../../transport/transport.ts';
import type { HolderFile } from '../holders/holder-file.ts';
import { HolderKeys, toAuthorship } from '../holders/holder-keys.ts';
import {
  encodeIntroductions,
  isIntroduction,
  learnIntroduction,
  listRevocationsOf,
} from '../holders/introductions.ts';
import { commandDigest, type KeyPair, toKeyPair } from '../holders/key-pair.ts';
import { KeyRegistry } from '../holders/key-registry.ts';
import { LocalRecords } from '../holders/record-set.ts';
import { createLinkKeys } from './link-keys.ts';
import { type KeySet, SharedKeyring } from './shared-keyring.ts';

export {
  deriveKeyId,
  type KeySet,
  readValidGrant,
  SECRET_BYTES,
} from './shared-keyring.ts';

/** The part of a holder's key file that a keyring needs. */
export type HolderKeySet = Pick<HolderFile, 'root' | 'private' | 'records'>;

const CLOSING_BRACE = Buffer.from('}');

export class Keyring implements MessageAuthenticator, SharedKeys {
  readonly district: string;
  readonly registry: KeyRegistry;
  readonly records: LocalRecords;
  /** The holders' keys as the transport needs them. */
  readonly holders = createLinkKeys(this);
  readonly #holders: HolderKeys;
  readonly #shared: SharedKeyring | undefined;

  /** Throws unless exactly one shared secret, if there are any, is marked for outgoing messages. */
  constructor(district: string, keys: KeySet | HolderKeySet) {
    this.district = district;
    const shared = 'root' in keys ? undefined : new SharedKeyring(district, keys);
    this.#shared = shared;
    this.registry = new KeyRegistry(
      'root' in keys ? { root: keys.root } : { mayMigrate: (key) => !!shared?.mayMigrate(key) },
    );
    this.#holders = new HolderKeys(district, this.registry);
    this.records = new LocalRecords(this.registry, this);
    if ('root' in keys) this.replace(keys);
  }

  /** Takes over a changed key file. Throws if it is of the other kind or has another root. */
  replace(keys: KeySet | HolderKeySet): void {
    if ('root' in keys ? keys.root !== this.registry.root : !this.#shared)
      throw new Error('the file belongs to another root: restart the process to use it');
    if ('root' in keys) {
      this.keyPair = toKeyPair(keys.private);
      this.registry.add(keys.records);
    } else this.#shared?.replace(keys);
  }

  /** The key pair of this process. With a shared key file, it exists only once migration begins. */
  get keyPair(): KeyPair | undefined {
    return this.#holders.keyPair;
  }

  set keyPair(pair: KeyPair) {
    this.#holders.keyPair = pair;
  }

  /** What the records say about this process's key. Undefined until it has a grant. */
  get holder(): Holder | undefined {
    return this.#holders.holder;
  }

  /** True if this process has the shared secret, and no record has disabled it. */
  get acceptsSharedKey(): boolean {
    return this.#enabledShared !== undefined;
  }

  /** The key pair that can introduce a root, if the key file is an operator's shared one. */
  get migrationKeyPair(): KeyPair | undefined {
    return this.#shared?.migrationKeyPair;
  }

  /** The public key from which this key file derives all trust. */
  get anchor(): string | undefined {
    return this.#shared ? (this.operators ?? this.migrationKeyPair?.public) : this.registry.root;
  }

  get #enabledShared(): SharedKeyring | undefined {
    return this.registry.isSharedKeyDisabled ? undefined : this.#shared;
  }

  get hasOperators(): boolean {
    return this.#enabledShared?.hasOperators ?? true;
  }

  get isOperator(): boolean {
    const { holder } = this;
    return holder ? holder.role !== 'board' : this.#shared?.isOperator === true;
  }

  /** The commands that this process may sign. Undefined if it may sign all of them, or none. */
  get limits(): OperatorLimits | undefined {
    const { holder } = this;
    return holder ? toAuthorship(holder).limits : this.#shared?.limits;
  }

  /** The public key of the shared key file's operator, in base64url. */
  get operators(): string | undefined {
    return this.#shared?.operators;
  }

  /** The pre-shared key for TLS. Throws if the key file has no shared secret. */
  get current(): { identity: string; psk: Uint8Array } {
    return this.#requireShared().current;
  }

  of(identity: string): Uint8Array | undefined {
    return this.#enabledShared?.of(identity);
  }

  nonce(): string {
    return randomBytes(16).toString('base64url');
  }

  seal(bytes: Uint8Array, as: Author): Uint8Array {
    if (!this.holder) return this.#requireShared().seal(bytes, as);
    const body = bytes.subarray(0, -1);
    const field = Buffer.from(this.#holders.buildField(body));
    const signed = Buffer.concat([body, field, CLOSING_BRACE]);
    return this.#enabledShared?.seal(signed, 'node') ?? signed;
  }

  open(bytes: Uint8Array): AuthenticationResult {
    const field = readHolderField(bytes);
    const opened = field && this.#holders.open(field);
    if (opened) return opened;
    const hasMac = hasMacField(bytes);
    const shared = this.#enabledShared;
    if (shared && (hasMac || !field)) return shared.open(bytes);
    if (field && this.registry.root === undefined) return { fault: 'holder key' };
    if (field) return { fault: field.rootId === this.#holders.rootId ? 'no grant' : 'unknown key' };
    return { fault: hasMac ? 'shared key' : 'unsealed' };
  }

  introductions(isAsking = false): Uint8Array[] {
    const { holder } = this;
    return holder ? encodeIntroductions(this.#holders.rootId ?? '', holder.chain, isAsking) : [];
  }

  revocationNotices(holder: Holder): Uint8Array[] {
    const records = listRevocationsOf(holder, this.registry);
    return encodeIntroductions(this.#holders.rootId ?? '', records, false);
  }

  learn(bytes: Uint8Array): Introduction | undefined {
    return learnIntroduction(bytes, this.registry);
  }

  needsSignatureCheck(bytes: Uint8Array): boolean {
    return isIntroduction(bytes) || readHolderField(bytes) !== undefined;
  }

  objection(limits: OperatorLimits, command?: Command): string | undefined {
    return command ? findLimitViolation(limits, command) : findAcknowledgeViolation(limits);
  }

  /** The certificate that a verifier needs for this process's `signText`. */
  get grant(): string | undefined {
    return this.#holders.certificate ?? this.#shared?.grant;
  }

  /** Signs a text that is not a protocol message. Throws if there is no private key. */
  signText(text: string): string {
    return this.holder ? this.#holders.signText(text) : this.#requireShared().signText(text);
  }

  /** Returns true if `proof` is the signature of the shared key file's operator. */
  hasSigned(text: string, proof: string): boolean {
    return this.#enabledShared?.hasSigned(text, proof) === true;
  }

  /** Returns the holder that signed a text, even a board, unless its key no longer counts. */
  verifyHolder(
    text: string,
    proof: string,
    certificate: string,
    options: VerifyOptions = {},
  ): Holder | undefined {
    return this.#holders.verifyText(text, proof, certificate, options);
  }

  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    options: VerifyOptions = {},
  ): Omit<Authorship, 'by'> | undefined {
    if (grant !== undefined && isHolderCertificate(grant)) {
      const holder = this.verifyHolder(text, proof, grant, options);
      return holder && holder.role !== 'board' ? toAuthorship(holder) : undefined;
    }
    // A digest in a revocation vouches for the command, also to a board without the shared keys.
    const kept = this.registry.keptSharedCommands;
    if (kept) return options.isStored && kept.has(commandDigest(text)) ? {} : undefined;
    return this.#shared?.verifySigner(text, proof, grant, options);
  }

  /** Computes a MAC over a text with the shared secret. Throws if the key file has none. */
  computeTextMac(text: string): string {
    return this.#requireShared().computeTextMac(text);
  }

  verifyTextMac(text: string, proof: string): boolean {
    return this.#enabledShared?.verifyTextMac(text, proof) === true;
  }

  #requireShared(): SharedKeyring {
    if (!this.#shared) throw new Error('the key file has no shared secret');
    return this.#shared;
  }
}
