/**
 * The keys of a process that has a shared key file, before, during and after the migration to a key
 * for each holder (`key-migration.ts`).
 *
 * The process signs with its own key as soon as that has a grant. It also appends the MAC, and accepts
 * messages that have only a MAC, until a record disables the shared keys.
 */
import { isHolderCertificate } from '../../../protocol/cluster/key-records.ts';
import type { KeyScheme, Signer } from '../../../protocol/cluster/key-scheme.ts';
import {
  type AuthenticationResult,
  type Author,
  hasMacField,
  readHolderField,
  type VerifyOptions,
} from '../../../protocol/cluster/message-authentication.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import { KeyRegistry } from '../holders/key-registry.ts';
import { type KeySet, SharedKeyring } from '../shared/shared-keyring.ts';
import { HolderKeys } from './holder-keys.ts';

export class MigratingKeys implements KeyScheme {
  /** The keys in the file, whether or not they are disabled. */
  readonly file: SharedKeyring;
  readonly holderKeys: HolderKeys;

  /** Throws unless exactly one secret is marked for outgoing messages. */
  constructor(district: string, keys: KeySet) {
    this.file = new SharedKeyring(district, keys);
    const registry = new KeyRegistry({ mayMigrate: (key) => this.file.mayMigrate(key) });
    this.holderKeys = new HolderKeys(district, registry);
  }

  /** The shared keys, until a record disables them. */
  get enabled(): SharedKeyring | undefined {
    return this.holderKeys.registry.isSharedKeyDisabled ? undefined : this.file;
  }

  get #signer(): KeyScheme {
    return this.holderKeys.holder ? this.holderKeys : this.file;
  }

  get anchor(): string | undefined {
    return this.file.anchor;
  }

  get hasOperators(): boolean {
    return (this.enabled ?? this.holderKeys).hasOperators;
  }

  get isOperator(): boolean {
    return this.#signer.isOperator;
  }

  get limits(): OperatorLimits | undefined {
    return this.#signer.limits;
  }

  get grant(): string | undefined {
    return this.#signer.grant;
  }

  seal(bytes: Uint8Array, as: Author): Uint8Array {
    if (!this.holderKeys.holder) return this.file.seal(bytes, as);
    const signed = this.holderKeys.seal(bytes);
    return this.enabled?.seal(signed, 'node') ?? signed;
  }

  open(bytes: Uint8Array): AuthenticationResult {
    const { enabled, holderKeys } = this;
    const field = readHolderField(bytes);
    const opened = field && holderKeys.openField(field);
    if (opened) return opened;
    if (enabled && (!field || hasMacField(bytes))) return enabled.open(bytes);
    if (field && holderKeys.registry.root === undefined) return { fault: 'holder key' };
    return holderKeys.open(bytes);
  }

  signText(text: string): string {
    return this.#signer.signText(text);
  }

  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    options?: VerifyOptions,
  ): Signer | undefined {
    const { enabled, holderKeys } = this;
    const isByHolder = grant !== undefined && isHolderCertificate(grant);
    const scheme = enabled && !isByHolder ? enabled : holderKeys;
    return scheme.verifySigner(text, proof, grant, options);
  }
}
