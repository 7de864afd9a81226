/**
 * Signs and verifies with the keys of holders. Each signed text starts with a prefix that names its
 * purpose and the district, so that no signature is valid for anything else.
 */
import { type KeyObject, sign, verify } from 'node:crypto';
import {
  CHAIN_SEPARATOR,
  findKeyProblem,
  type Holder,
} from '../../../protocol/cluster/key-records.ts';
import {
  type AuthenticationResult,
  type Authorship,
  HOLDER_PREFIX,
  type HolderField,
  ROOT_ID_CHARS,
  type VerifyOptions,
} from '../../../protocol/cluster/message-authentication.ts';
import {
  commandDigest,
  importPrivateKey,
  importPublicKey,
  type KeyPair,
  keyIdOf,
} from './key-pair.ts';
import type { KeyRegistry } from './key-registry.ts';

export const toAuthorship = (holder: Holder): Authorship => {
  const { role, name, commands, intersections } = holder;
  if (role === 'board') return { by: 'node', holder };
  const limits = { commands, ...(intersections && { intersections }) };
  return { by: 'operator', holder, keyName: name, ...(role !== 'administrator' && { limits }) };
};

export class HolderKeys {
  readonly #district: string;
  readonly #registry: KeyRegistry;
  readonly #publicKeys = new Map<string, KeyObject>();
  #own: { readonly pair: KeyPair; readonly privateKey: KeyObject } | undefined;

  constructor(district: string, registry: KeyRegistry) {
    this.#district = district;
    this.#registry = registry;
  }

  get keyPair(): KeyPair | undefined {
    return this.#own?.pair;
  }

  set keyPair(pair: KeyPair) {
    this.#own = { pair, privateKey: importPrivateKey(pair.private) };
  }

  get holder(): Holder | undefined {
    return this.#own && this.#registry.find(this.#own.pair.public);
  }

  get rootId(): string | undefined {
    return this.#registry.root?.slice(0, ROOT_ID_CHARS);
  }

  /** The public key and the grants of this process, with which anyone can verify its signature. */
  get certificate(): string | undefined {
    const { holder } = this;
    return holder && `${holder.key}${CHAIN_SEPARATOR}${holder.chain.join(CHAIN_SEPARATOR)}`;
  }

  /** Builds the field that signs a message, given without its closing brace. */
  buildField(body: Uint8Array): string {
    const ids = `${this.rootId}.${keyIdOf(this.keyPair?.public ?? '')}`;
    return `${HOLDER_PREFIX}${ids}.${this.#sign('message', body)}"`;
  }

  /** Verifies a message. Returns undefined if its key is not one of this registry. */
  open({ rootId, keyId, signature, body }: HolderField): AuthenticationResult | undefined {
    const holder = rootId === this.rootId ? this.#registry.find(keyId) : undefined;
    if (!holder) return undefined;
    if (!this.#verify('message', body, holder, signature)) return { fault: 'forged' };
    return holder.isRevoked ? { fault: 'revoked', holder } : toAuthorship(holder);
  }

  signText(text: string): string {
    return this.#sign('text', Buffer.from(text));
  }

  /** Returns the holder that signed a text, in whatever role, unless its key no longer counts. */
  verifyText(
    text: string,
    proof: string,
    certificate: string,
    { isStored = false, nowMs = 0 }: VerifyOptions,
  ): Holder | undefined {
    const [key = '', ...grants] = certificate.split(CHAIN_SEPARATOR, 3);
    if (!this.#registry.find(key)) this.#registry.addGrants(grants);
    const holder = this.#registry.find(key);
    if (holder?.key !== key || !this.#verify('text', Buffer.from(text), holder, proof))
      return undefined;
    const isKept = isStored && holder.keptCommands.has(commandDigest(text));
    return isKept || findKeyProblem(holder, nowMs) === undefined ? holder : undefined;
  }

  #encode(purpose: string, bytes: Uint8Array): Buffer {
    return Buffer.concat([Buffer.from(`greenwave 2 ${purpose} ${this.#district}\n`), bytes]);
  }

  #sign(purpose: string, bytes: Uint8Array): string {
    if (!this.#own) throw new Error('cannot sign: the private key is missing');
    return sign(null, this.#encode(purpose, bytes), this.#own.privateKey).toString('base64url');
  }

  #verify(purpose: string, bytes: Uint8Array, { key }: Holder, signature: string): boolean {
    const publicKey = this.#publicKeys.get(key) ?? importPublicKey(key);
    this.#publicKeys.set(key, publicKey);
    const signed = this.#encode(purpose, bytes);
    return verify(null, signed, publicKey, Buffer.from(signature, 'base64url'));
  }
}
