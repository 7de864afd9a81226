/**
 * Holds the keys of one district in one process. It authenticates outgoing datagrams and frames,
 * verifies incoming ones, and provides the pre-shared key for TLS connections.
 *
 * The MAC is HMAC-SHA-256 over the exact bytes, truncated to 132 bits (RFC 2104, section 5). HKDF
 * (RFC 5869) derives one key for MACs and one for connections from a secret. Both depend on the
 * district name, so two districts that share a key file do not accept each other's messages.
 *
 * Operators additionally sign with Ed25519 (RFC 8032). Nodes hold only the public key, so they can
 * verify but not sign. The MAC is checked first, because verifying a signature costs fifty times as
 * much and senders without the district key already fail the MAC check.
 */
import {
  createHmac,
  createSecretKey,
  hkdfSync,
  type KeyObject,
  randomBytes,
  sign,
  timingSafeEqual,
  verify,
} from 'node:crypto';
import type { Command } from '../protocol/cluster/log-commands.ts';
import {
  type Author,
  isSealed,
  KEY_ID_CHARS,
  type Opened,
  SEAL_CHARS,
  SEAL_CLOSING,
  SEAL_OPENING,
  type Seal,
  TAG_CHARS,
} from '../protocol/cluster/message-authentication.ts';
import {
  limitAgainst,
  limitAgainstAcknowledging,
  type OperatorLimits,
} from '../protocol/cluster/operator-limits.ts';
import { grantAtEnd, grantField, readGrant } from './operator-grant.ts';

/** Length of a district secret in bytes. */
export const SECRET_BYTES = 32;

/**
 * A district secret. Exactly one secret authenticates outgoing messages. Incoming messages may use
 * any of the secrets, which allows key rotation.
 */
export interface DistrictSecret {
  readonly secret: Uint8Array;
  readonly isSealing: boolean;
}

/** The contents of a key file. */
export interface KeySet {
  readonly district: readonly DistrictSecret[];
  /**
   * The public key that verifies operator signatures. Without it, any node may send operator
   * commands.
   */
  readonly operatorPublic?: KeyObject;
  /**
   * The private key for signing: the operator key, or a delegated key with limited permissions if
   * `grant` is set.
   */
  readonly operatorPrivate?: KeyObject;
  /**
   * The operator-signed grant that specifies which commands `operatorPrivate` may sign (see
   * `operator-grant.ts`).
   */
  readonly grant?: string;
}

/** Pre-shared keys for TLS connections, looked up by PSK identity (RFC 8446, section 2.2). */
export interface SharedKeys {
  readonly current: { readonly identity: string; readonly psk: Uint8Array };
  of(identity: string): Uint8Array | undefined;
}

interface Key {
  readonly id: string;
  readonly mac: KeyObject;
  readonly psk: Uint8Array;
}

const derived = (secret: Uint8Array, info: string, bytes: number): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, Buffer.alloc(0), `greenwave 1 ${info}`, bytes));

/** Derives the public id of a secret. The id reveals nothing about the secret. */
export const keyIdOf = (secret: Uint8Array): string =>
  derived(secret, 'id', KEY_ID_CHARS / 2).toString('hex');

const tagChars = (bytes: number) => Math.ceil((bytes * 4) / 3);
const SIGN_OPENING = ',"sign":"';
const SIGN_CHARS = SIGN_OPENING.length + tagChars(64) + 1;
const signOpening = Buffer.from(SIGN_OPENING);

export class Keyring implements Seal, SharedKeys {
  readonly #district: string;
  #sealing: Key;
  #keys: ReadonlyMap<string, Key>;
  #set: KeySet;

  /** Throws unless exactly one secret is marked for outgoing messages. */
  constructor(district: string, set: KeySet) {
    this.#district = district;
    this.#set = set;
    [this.#sealing, this.#keys] = this.#derive(set);
  }

  /** Replaces all keys at runtime. */
  replace(set: KeySet): void {
    [this.#sealing, this.#keys] = this.#derive(set);
    this.#set = set;
  }

  get hasOperators(): boolean {
    return this.#set.operatorPublic !== undefined;
  }

  get isOperator(): boolean {
    return this.#set.operatorPrivate !== undefined;
  }

  /**
   * The limits on the commands that a delegated key may sign. Undefined if there is no valid grant.
   */
  get limits(): OperatorLimits | undefined {
    const { grant, operatorPublic } = this.#set;
    if (grant === undefined || !operatorPublic) return undefined;
    return readGrant(grant, operatorPublic)?.limits;
  }

  /**
   * The operator public key in base64url, which identifies the key without revealing the private
   * key.
   */
  get operators(): string | undefined {
    const { operatorPublic } = this.#set;
    return operatorPublic?.export({ format: 'jwk' }).x;
  }

  get current(): { identity: string; psk: Uint8Array } {
    return { identity: this.#sealing.id, psk: this.#sealing.psk };
  }

  of(identity: string): Uint8Array | undefined {
    return this.#keys.get(identity)?.psk;
  }

  nonce(): string {
    return randomBytes(16).toString('base64url');
  }

  seal(bytes: Uint8Array, as: Author): Uint8Array {
    const isSigned = as === 'operator' && this.hasOperators;
    const body = bytes.length - 1;
    const { grant } = this.#set;
    const granted = isSigned && grant !== undefined ? grantField(grant) : '';
    const signChars = isSigned ? SIGN_CHARS : 0;
    const sealed = Buffer.allocUnsafe(body + granted.length + signChars + SEAL_CHARS);
    sealed.set(bytes.subarray(0, body));
    let end = body + sealed.write(granted, body, 'latin1');
    if (isSigned) {
      end += sealed.write(`${SIGN_OPENING}${this.#signature(sealed.subarray(0, end))}"`, end);
    }
    sealed.write(sealOf(this.#sealing, sealed.subarray(0, end)), end, 'latin1');
    return sealed;
  }

  objection(limits: OperatorLimits, command?: Command): string | undefined {
    return command ? limitAgainst(limits, command) : limitAgainstAcknowledging(limits);
  }

  open(bytes: Uint8Array): Opened {
    if (!isSealed(bytes)) return { fault: 'unsealed' };
    const body = bytes.length - SEAL_CHARS;
    const whole = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const idAt = body + SEAL_OPENING.length;
    const key = this.#keys.get(whole.toString('latin1', idAt, idAt + KEY_ID_CHARS));
    if (!key) return { fault: 'unknown key' };
    const text = whole.subarray(0, body);
    const expected = Buffer.from(sealOf(key, text), 'latin1');
    if (!timingSafeEqual(whole.subarray(body), expected)) return { fault: 'forged' };
    return this.#author(text);
  }

  /**
   * Determines whether a node or an operator wrote a message. The MAC must already have been
   * verified.
   */
  #author(text: Buffer): Opened {
    const operator = this.#set.operatorPublic;
    const body = text.length - SIGN_CHARS;
    if (!operator || body < 1) return { by: 'node' };
    if (text.compare(signOpening, 0, signOpening.length, body, body + signOpening.length) !== 0) {
      return { by: 'node' };
    }
    // A signature has several valid base64 encodings. This is harmless, because the MAC covers the
    // exact text.
    const given = text.toString('latin1', body + signOpening.length, text.length - 1);
    const signature = Buffer.from(given, 'base64url');
    const signed = text.subarray(0, body);
    const granted = grantAtEnd(signed);
    if (granted === undefined) {
      return verify(null, signed, operator, signature) ? { by: 'operator' } : { fault: 'forged' };
    }
    const grant = readGrant(granted, operator);
    if (!grant || !verify(null, signed, grant.key, signature)) return { fault: 'forged' };
    return { by: 'operator', limits: grant.limits };
  }

  /** The grant of this key, which verifiers need in order to check its text signatures. */
  get grant(): string | undefined {
    return this.#set.grant;
  }

  /**
   * Signs a text, other than a protocol message, as an operator. Throws if there is no private key.
   */
  signed(word: string): string {
    return this.#signature(this.#wordBytes(word));
  }

  /** Returns true if `proof` is this district's operator signature of the text. */
  hasSigned(word: string, proof: string): boolean {
    const { operatorPublic } = this.#set;
    const signature = Buffer.from(proof, 'base64url');
    return !!operatorPublic && verify(null, this.#wordBytes(word), operatorPublic, signature);
  }

  /**
   * Verifies the signature of a text. Returns an empty object for the operator key, the limits for
   * a delegated key with a valid `grant`, or undefined if verification fails.
   */
  signerOf(word: string, proof: string, grant?: string): { limits?: OperatorLimits } | undefined {
    if (grant === undefined) return this.hasSigned(word, proof) ? {} : undefined;
    const { operatorPublic } = this.#set;
    const granted = operatorPublic && readGrant(grant, operatorPublic);
    const signature = Buffer.from(proof, 'base64url');
    if (!granted || !verify(null, this.#wordBytes(word), granted.key, signature)) return undefined;
    return { limits: granted.limits };
  }

  /** Computes a MAC with the district key over a text other than a protocol message. */
  vouched(word: string): string {
    return sealOf(this.#sealing, this.#wordBytes(word));
  }

  /** Returns true if `proof` is a valid MAC of the text under one of the district's keys. */
  hasVouched(word: string, proof: string): boolean {
    const expected = [...this.#keys.values()].map((key) => sealOf(key, this.#wordBytes(word)));
    const given = Buffer.from(proof);
    return expected.some(
      (one) => one.length === given.length && timingSafeEqual(Buffer.from(one), given),
    );
  }

  /**
   * Adds a domain separation prefix that no protocol message starts with, so that a text signature
   * is never valid as a message signature.
   */
  #wordBytes(word: string): Buffer {
    return Buffer.from(`greenwave word of ${this.#district}\n${word}`);
  }

  #signature(text: Buffer): string {
    const { operatorPrivate } = this.#set;
    if (!operatorPrivate) throw new Error('cannot sign: the operator private key is missing');
    return sign(null, text, operatorPrivate).toString('base64url');
  }

  #derive({ district }: KeySet): [Key, ReadonlyMap<string, Key>] {
    const keys = district.map(({ secret }) => ({
      id: keyIdOf(secret),
      mac: createSecretKey(derived(secret, `mac ${this.#district}`, SECRET_BYTES)),
      psk: derived(secret, `psk ${this.#district}`, SECRET_BYTES),
    }));
    const [sealing, ...others] = keys.filter((_, place) => district[place]?.isSealing);
    if (!sealing || others.length > 0)
      throw new Error(
        'exactly one district key must be marked for authenticating outgoing messages',
      );
    return [sealing, new Map(keys.map((key) => [key.id, key]))];
  }
}

/** Builds the MAC field that replaces the closing brace of `text`. */
const sealOf = ({ id, mac }: Key, text: Uint8Array): string => {
  const tag = createHmac('sha256', mac).update(text).digest('base64url').slice(0, TAG_CHARS);
  return `${SEAL_OPENING}${id}.${tag}${SEAL_CLOSING}`;
};
