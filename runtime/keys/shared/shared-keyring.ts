/**
 * The shared secret and the operator key, which a district uses until it has migrated to a key for
 * each holder. They authenticate datagrams and frames, and provide the pre-shared key for TLS.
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
  sign,
  timingSafeEqual,
  verify,
} from 'node:crypto';
import type { KeyScheme } from '../../../protocol/cluster/key-scheme.ts';
import {
  type AuthenticationResult,
  type Author,
  hasMacField,
  KEY_ID_CHARS,
  MAC_FIELD_CHARS,
  MAC_PREFIX,
  MAC_SUFFIX,
  TAG_CHARS,
} from '../../../protocol/cluster/message-authentication.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import { type KeyPair, toKeyPair } from '../holders/key-pair.ts';
import { extractGrant, formatGrantField, type Grant, readGrant } from './operator-grant.ts';

/** Length of a district secret in bytes. */
export const SECRET_BYTES = 32;

/**
 * A district secret. Exactly one secret authenticates outgoing messages. Incoming messages may use
 * any of the secrets, which allows key rotation.
 */
export interface DistrictSecret {
  readonly secret: Uint8Array;
  readonly isSealing: boolean;
  /** The id by which messages name the secret. By default, it is derived from the secret. */
  readonly id?: string;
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
   * The private signing key. It is the operator key or, if a delegation certificate is provided, a
   * delegated key with limited permissions.
   */
  readonly operatorPrivate?: KeyObject;
  /**
   * The operator-signed certificate that specifies which commands the delegated private key may
   * sign (see `operator-grant.ts`).
   */
  readonly grant?: string;
  /** Certificates of an earlier key generation are revoked. Defaults to 0. */
  readonly generationMin?: number;
}

/** Returns the content of a certificate, or undefined if it is invalid or revoked. */
export const readValidGrant = (
  text: string,
  { operatorPublic, generationMin = 0 }: KeySet,
): Grant | undefined => {
  const grant = operatorPublic && readGrant(text, operatorPublic);
  return grant && grant.generation >= generationMin ? grant : undefined;
};

interface Key {
  readonly id: string;
  readonly mac: KeyObject;
  readonly psk: Uint8Array;
}

const deriveKey = (secret: Uint8Array, info: string, bytes: number): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, Buffer.alloc(0), `greenwave 1 ${info}`, bytes));

/** Derives the public id of a secret. The id reveals nothing about the secret. */
export const deriveKeyId = (secret: Uint8Array): string =>
  deriveKey(secret, 'id', KEY_ID_CHARS / 2).toString('hex');

const deriveKeyPair = ({ secret }: DistrictSecret): KeyPair =>
  toKeyPair(deriveKey(secret, 'migration', SECRET_BYTES).toString('base64url'));

const base64Length = (bytes: number) => Math.ceil((bytes * 4) / 3);
const SIGNATURE_PREFIX = ',"sign":"';
const SIGNATURE_FIELD_CHARS = SIGNATURE_PREFIX.length + base64Length(64) + 1;
const signaturePrefixBytes = Buffer.from(SIGNATURE_PREFIX);

export class SharedKeyring implements KeyScheme {
  readonly #district: string;
  #activeKey: Key;
  #keys: ReadonlyMap<string, Key>;
  #keySet: KeySet;

  /** Throws unless exactly one secret is marked for outgoing messages. */
  constructor(district: string, keySet: KeySet) {
    this.#district = district;
    this.#keySet = keySet;
    [this.#activeKey, this.#keys] = this.#derive(keySet);
  }

  /** Replaces all keys at runtime. */
  replace(keySet: KeySet): void {
    [this.#activeKey, this.#keys] = this.#derive(keySet);
    this.#keySet = keySet;
  }

  get anchor(): string | undefined {
    return this.operators ?? this.migrationKeyPair?.public;
  }

  get hasOperators(): boolean {
    return this.#keySet.operatorPublic !== undefined;
  }

  get isOperator(): boolean {
    return this.#keySet.operatorPrivate !== undefined;
  }

  /**
   * The restrictions on the commands that a delegated key may sign. Undefined if the key has no
   * valid delegation certificate.
   */
  get limits(): OperatorLimits | undefined {
    const { grant, operatorPublic } = this.#keySet;
    if (grant === undefined || !operatorPublic) return undefined;
    return readGrant(grant, operatorPublic)?.limits;
  }

  /**
   * The operator public key in base64url, which identifies the key without revealing the private
   * key.
   */
  get operators(): string | undefined {
    const { operatorPublic } = this.#keySet;
    return operatorPublic?.export({ format: 'jwk' }).x;
  }

  get current(): { identity: string; psk: Uint8Array } {
    return { identity: this.#activeKey.id, psk: this.#activeKey.psk };
  }

  of(identity: string): Uint8Array | undefined {
    return this.#keys.get(identity)?.psk;
  }

  /**
   * The key pair that introduces a root: the operator's. In a district without one, anyone who has
   * the secret is an operator, so the pair is derived from the secret.
   */
  get migrationKeyPair(): KeyPair | undefined {
    const { operatorPrivate, grant, district } = this.#keySet;
    if (!this.hasOperators) return district.filter((one) => one.isSealing).map(deriveKeyPair)[0];
    const privateKey =
      grant === undefined ? operatorPrivate?.export({ format: 'jwk' }).d : undefined;
    return privateKey === undefined ? undefined : toKeyPair(privateKey);
  }

  mayMigrate(key: string): boolean {
    if (this.hasOperators) return key === this.operators;
    return this.#keySet.district.some((one) => deriveKeyPair(one).public === key);
  }

  seal(bytes: Uint8Array, as: Author): Uint8Array {
    const isSigned = as === 'operator' && this.hasOperators;
    const bodyLength = bytes.length - 1;
    const { grant } = this.#keySet;
    const granted = isSigned && grant !== undefined ? formatGrantField(grant) : '';
    const signatureChars = isSigned ? SIGNATURE_FIELD_CHARS : 0;
    const sealed = Buffer.allocUnsafe(
      bodyLength + granted.length + signatureChars + MAC_FIELD_CHARS,
    );
    sealed.set(bytes.subarray(0, bodyLength));
    let end = bodyLength + sealed.write(granted, bodyLength, 'latin1');
    if (isSigned) {
      end += sealed.write(`${SIGNATURE_PREFIX}${this.#sign(sealed.subarray(0, end))}"`, end);
    }
    sealed.write(buildMacField(this.#activeKey, sealed.subarray(0, end)), end, 'latin1');
    return sealed;
  }

  open(bytes: Uint8Array): AuthenticationResult {
    if (!hasMacField(bytes)) return { fault: 'unsealed' };
    const bodyLength = bytes.length - MAC_FIELD_CHARS;
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const keyIdOffset = bodyLength + MAC_PREFIX.length;
    const key = this.#keys.get(buffer.toString('latin1', keyIdOffset, keyIdOffset + KEY_ID_CHARS));
    if (!key) return { fault: 'unknown key' };
    const text = buffer.subarray(0, bodyLength);
    const expected = Buffer.from(buildMacField(key, text), 'latin1');
    if (!timingSafeEqual(buffer.subarray(bodyLength), expected)) return { fault: 'forged' };
    return this.#verifyAuthor(text);
  }

  /**
   * Determines whether a node or an operator wrote a message. The MAC must already have been
   * verified.
   */
  #verifyAuthor(text: Buffer): AuthenticationResult {
    const operator = this.#keySet.operatorPublic;
    const bodyLength = text.length - SIGNATURE_FIELD_CHARS;
    if (!operator || bodyLength < 1) return { by: 'node' };
    if (
      text.compare(
        signaturePrefixBytes,
        0,
        signaturePrefixBytes.length,
        bodyLength,
        bodyLength + signaturePrefixBytes.length,
      ) !== 0
    ) {
      return { by: 'node' };
    }
    // The same signature can have several valid base64 encodings. An attacker cannot exploit this,
    // because the MAC covers the encoded text.
    const encodedSignature = text.toString(
      'latin1',
      bodyLength + signaturePrefixBytes.length,
      text.length - 1,
    );
    const signature = Buffer.from(encodedSignature, 'base64url');
    const signed = text.subarray(0, bodyLength);
    const granted = extractGrant(signed);
    if (granted === undefined) {
      return verify(null, signed, operator, signature) ? { by: 'operator' } : { fault: 'forged' };
    }
    const grant = readValidGrant(granted, this.#keySet);
    if (!grant || !verify(null, signed, grant.key, signature)) return { fault: 'forged' };
    return { by: 'operator', limits: grant.limits, keyName: grant.name };
  }

  /**
   * The operator-signed delegation certificate for this key. Verifiers need the certificate to
   * check signatures made with this key.
   */
  get grant(): string | undefined {
    return this.#keySet.grant;
  }

  /**
   * Signs arbitrary text (not a protocol message) as an operator. Throws if there is no private
   * key.
   */
  signText(text: string): string {
    return this.#sign(this.#encodeText(text));
  }

  /** Returns true if `proof` is this district's operator signature of the text. */
  hasSigned(text: string, proof: string): boolean {
    const { operatorPublic } = this.#keySet;
    const signature = Buffer.from(proof, 'base64url');
    return !!operatorPublic && verify(null, this.#encodeText(text), operatorPublic, signature);
  }

  /**
   * Verifies the signature of a text. Returns an empty object if the main operator key signed it,
   * or the key's restrictions and name if a delegated key with a valid certificate (`grant`) signed it.
   * Returns undefined if verification fails.
   *
   * @param options.isStored True for a signature that may be older than the last key rotations.
   */
  verifySigner(
    text: string,
    proof: string,
    grant?: string,
    { isStored = false } = {},
  ): { limits?: OperatorLimits; keyName?: string } | undefined {
    if (grant === undefined) return this.hasSigned(text, proof) ? {} : undefined;
    const granted = readValidGrant(grant, {
      ...this.#keySet,
      ...(isStored && { generationMin: 0 }),
    });
    const signature = Buffer.from(proof, 'base64url');
    if (!granted || !verify(null, this.#encodeText(text), granted.key, signature)) return undefined;
    return { limits: granted.limits, keyName: granted.name };
  }

  /** Computes a MAC over arbitrary text (not a protocol message) with the district key. */
  computeTextMac(text: string): string {
    return buildMacField(this.#activeKey, this.#encodeText(text));
  }

  /** Returns true if `proof` is a valid MAC of the text under one of the district's keys. */
  verifyTextMac(text: string, proof: string): boolean {
    const expected = [...this.#keys.values()].map((key) =>
      buildMacField(key, this.#encodeText(text)),
    );
    const actual = Buffer.from(proof);
    return expected.some(
      (candidate) =>
        candidate.length === actual.length && timingSafeEqual(Buffer.from(candidate), actual),
    );
  }

  /**
   * Adds a domain separation prefix that no protocol message starts with, so that a text signature
   * is never valid as a message signature.
   */
  #encodeText(text: string): Buffer {
    return Buffer.from(`greenwave word of ${this.#district}\n${text}`);
  }

  #sign(text: Buffer): string {
    const { operatorPrivate } = this.#keySet;
    if (!operatorPrivate) throw new Error('cannot sign: the operator private key is missing');
    return sign(null, text, operatorPrivate).toString('base64url');
  }

  #derive({ district }: KeySet): [Key, ReadonlyMap<string, Key>] {
    const keys = district.map(({ secret, id = deriveKeyId(secret) }) => ({
      id,
      mac: createSecretKey(deriveKey(secret, `mac ${this.#district}`, SECRET_BYTES)),
      psk: deriveKey(secret, `psk ${this.#district}`, SECRET_BYTES),
    }));
    const [activeKey, ...others] = keys.filter((_, index) => district[index]?.isSealing);
    if (!activeKey || others.length > 0)
      throw new Error(
        'exactly one district key must be marked for authenticating outgoing messages',
      );
    return [activeKey, new Map(keys.map((key) => [key.id, key]))];
  }
}

/**
 * Builds the JSON field that carries the MAC. The field is appended to the serialised message in
 * place of its closing brace.
 */
const buildMacField = ({ id, mac }: Key, text: Uint8Array): string => {
  const tag = createHmac('sha256', mac).update(text).digest('base64url').slice(0, TAG_CHARS);
  return `${MAC_PREFIX}${id}.${tag}${MAC_SUFFIX}`;
};
