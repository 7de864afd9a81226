/**
 * Signs and verifies with the keys of holders. Each signed text starts with a prefix that names its
 * purpose and the district, so that no signature is valid for anything else.
 */

import { type KeyObject, sign, verify } from 'node:crypto';
import {
  CHAIN_SEPARATOR,
  findKeyProblem,
  type Holder,
  isHolderCertificate,
} from '../../../protocol/cluster/key-records.ts';
import type { KeyScheme, Signer } from '../../../protocol/cluster/key-scheme.ts';
import {
  type AuthenticationResult,
  type Authorship,
  HOLDER_PREFIX,
  type HolderField,
  hasMacField,
  ROOT_ID_CHARS,
  readHolderField,
  type VerifyOptions,
} from '../../../protocol/cluster/message-authentication.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import {
  commandDigest,
  importPrivateKey,
  importPublicKey,
  type KeyPair,
  keyIdOf,
} from '../holders/key-pair.ts';
import type { KeyRegistry } from '../holders/key-registry.ts';

const CLOSING_BRACE = Buffer.from('}');

const toAuthorship = (holder: Holder): Authorship => {
  const { role, name, commands, intersections } = holder;
  if (role === 'board') return { by: 'node', holder };
  const limits = { commands, ...(intersections && { intersections }) };
  return { by: 'operator', holder, keyName: name, ...(role !== 'administrator' && { limits }) };
};

export class HolderKeys implements KeyScheme {
  readonly hasOperators = true;
  readonly #district: string;
  readonly registry: KeyRegistry;
  readonly #publicKeys = new Map<string, KeyObject>();
  #own: { readonly pair: KeyPair; readonly privateKey: KeyObject } | undefined;

  constructor(district: string, registry: KeyRegistry) {
    this.#district = district;
    this.registry = registry;
  }

  get keyPair(): KeyPair | undefined {
    return this.#own?.pair;
  }

  set keyPair(pair: KeyPair) {
    this.#own = { pair, privateKey: importPrivateKey(pair.private) };
  }

  get holder(): Holder | undefined {
    return this.#own && this.registry.find(this.#own.pair.public);
  }

  get rootId(): string | undefined {
    return this.registry.root?.slice(0, ROOT_ID_CHARS);
  }

  get anchor(): string | undefined {
    return this.registry.root;
  }

  get isOperator(): boolean {
    const { holder } = this;
    return holder !== undefined && holder.role !== 'board';
  }

  get limits(): OperatorLimits | undefined {
    const { holder } = this;
    return holder && toAuthorship(holder).limits;
  }

  /** The public key and the grants of this process, with which anyone can verify its signature. */
  get grant(): string | undefined {
    const { holder } = this;
    return holder && `${holder.key}${CHAIN_SEPARATOR}${holder.chain.join(CHAIN_SEPARATOR)}`;
  }

  seal(bytes: Uint8Array): Uint8Array {
    const body = bytes.subarray(0, -1);
    const ids = `${this.rootId}.${keyIdOf(this.keyPair?.public ?? '')}`;
    const field = Buffer.from(`${HOLDER_PREFIX}${ids}.${this.#sign('message', body)}"`);
    return Buffer.concat([body, field, CLOSING_BRACE]);
  }

  open(bytes: Uint8Array): AuthenticationResult {
    const field = readHolderField(bytes);
    if (!field) return { fault: hasMacField(bytes) ? 'shared key' : 'unsealed' };
    const fault = field.rootId === this.rootId ? 'no grant' : 'unknown key';
    return this.openField(field) ?? { fault };
  }

  /** Verifies a message. Returns undefined if its key is not one of this registry. */
  openField({ rootId, keyId, signature, body }: HolderField): AuthenticationResult | undefined {
    const holder = rootId === this.rootId ? this.registry.find(keyId) : undefined;
    if (!holder) return undefined;
    if (!this.#verify('message', body, holder, signature)) return { fault: 'forged' };
    return holder.isRevoked ? { fault: 'revoked', holder } : toAuthorship(holder);
  }

  signText(text: string): string {
    return this.#sign('text', Buffer.from(text));
  }

  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    options: VerifyOptions = {},
  ): Signer | undefined {
    if (grant !== undefined && isHolderCertificate(grant)) {
      const holder = this.verifyText(text, proof, grant, options);
      return holder && holder.role !== 'board' ? toAuthorship(holder) : undefined;
    }
    // A digest in a revocation vouches for the command, also to a board without the shared keys.
    const kept = this.registry.keptSharedCommands;
    return options.isStored && kept?.has(commandDigest(text)) ? {} : undefined;
  }

  /** Returns the holder that signed a text, in whatever role, unless its key no longer counts. */
  verifyText(
    text: string,
    proof: string,
    certificate: string,
    { isStored = false, nowMs = 0 }: VerifyOptions,
  ): Holder | undefined {
    const [key = '', ...grants] = certificate.split(CHAIN_SEPARATOR, 3);
    if (!this.registry.find(key)) this.registry.addGrants(grants);
    const holder = this.registry.find(key);
    if (holder?.key !== key || !this.#verify('text', Buffer.from(text), holder, proof))
      return undefined;
    const isKept = isStored && holder.keptCommands.has(commandDigest(text));
    return isKept || findKeyProblem(holder, nowMs) === undefined ? holder : undefined;
  }

  #encode(purpose: string, bytes: Uint8Array): Buffer {
    return Buffer.concat([Buffer.from(`greenwave 2 ${purpose} ${this.#district}\n`), bytes]);
  }

  #sign(purpose: string, bytes: Uint8Array): string {
    if (!this.#own || !this.holder) throw new Error('cannot sign: there is no key with a grant');
    return sign(null, this.#encode(purpose, bytes), this.#own.privateKey).toString('base64url');
  }

  #verify(purpose: string, bytes: Uint8Array, { key }: Holder, signature: string): boolean {
    const publicKey = this.#publicKeys.getOrInsertComputed(key, () => importPublicKey(key));
    const signed = this.#encode(purpose, bytes);
    return verify(null, signed, publicKey, Buffer.from(signature, 'base64url'));
  }
}
