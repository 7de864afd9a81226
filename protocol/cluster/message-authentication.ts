/**
 * The interface for message authentication. Keys and cryptography are implemented by the host
 * (`runtime/keys/authentication/keyring.ts`), so that code in the browser or the model checker
 * holds no keys.
 *
 * A message remains one JSON object, and its proofs are its last fields. Each covers every byte
 * before it, so verification needs no re-serialisation. Frames sent over TLS carry them too, so that
 * a single rule determines the author of any message.
 *
 * A holder appends `,"holder":"ROOT.KEY.SIGNATURE"`: the ids of the root and of its own key, and an
 * Ed25519 signature. While a district has a shared secret, `,"mac":"KEY.TAG"` follows. With shared
 * keys only, an operator command has `,"sign":"SIGNATURE"` before the MAC, and a restricted key puts
 * its certificate, `,"grant":"GRANT"`, before that.
 *
 * Rejected alternatives: a proof over fields in a canonical order, and DTLS, which does not support
 * multicast.
 */

import type { Holder, RecordSet } from './key-records.ts';
import type { OperatorLimits } from './operator-limits.ts';

/**
 * The author of a message: either an operator, or any process that has the district's shared key
 * (`node`).
 */
export type Author = 'node' | 'operator';

/** Reasons why authentication fails. Protocol constants: do not reword. */
export type AuthenticationFault =
  'unsealed' | 'unknown key' | 'forged' | 'revoked' | 'no grant' | 'shared key' | 'holder key';

/**
 * The strings that start and end the MAC field. Between them are the key id, a dot and the
 * authentication tag.
 */
export const MAC_PREFIX = ',"mac":"';
export const MAC_SUFFIX = '"}';
export const KEY_ID_CHARS = 8;
export const TAG_CHARS = 22;
/** Length of the MAC field, which is appended to a JSON message in place of its closing brace. */
export const MAC_FIELD_CHARS = MAC_PREFIX.length + KEY_ID_CHARS + 1 + TAG_CHARS + MAC_SUFFIX.length;

const macPrefixBytes = [...MAC_PREFIX].map((character) => character.charCodeAt(0));

/** Returns true if the bytes end with a MAC field. The MAC is not verified. */
export const hasMacField = (bytes: Uint8Array): boolean => {
  const body = bytes.length - MAC_FIELD_CHARS;
  return body > 0 && macPrefixBytes.every((code, k) => bytes[body + k] === code);
};

/** The key id of every user's own key, which an application's members have without a key file. */
export const USER_KEY_ID = '00000000';

/** Returns true if the bytes end with a MAC that names a user's own key. It is not verified. */
export const hasUserKeyId = (bytes: Uint8Array): boolean => {
  const start = bytes.length - MAC_FIELD_CHARS + MAC_PREFIX.length;
  return (
    hasMacField(bytes) &&
    String.fromCharCode(...bytes.subarray(start, start + KEY_ID_CHARS)) === USER_KEY_ID
  );
};

export const HOLDER_PREFIX = ',"holder":"';
export const ROOT_ID_CHARS = 6;
export const HOLDER_ID_CHARS = 12;
const SIGNATURE_CHARS = 86;
const HOLDER_VALUE_CHARS = ROOT_ID_CHARS + 1 + HOLDER_ID_CHARS + 1 + SIGNATURE_CHARS;
const holderPrefixBytes = [...HOLDER_PREFIX].map((character) => character.charCodeAt(0));

/** A holder's signature, and the bytes that it covers. */
export interface HolderField {
  readonly rootId: string;
  readonly keyId: string;
  readonly signature: string;
  readonly body: Uint8Array;
}

/** Extracts a holder's signature from the end of a message. The signature is not verified. */
export const readHolderField = (bytes: Uint8Array): HolderField | undefined => {
  const suffixChars = '"'.length + (hasMacField(bytes) ? MAC_FIELD_CHARS : '}'.length);
  const valueStart = bytes.length - suffixChars - HOLDER_VALUE_CHARS;
  const start = valueStart - HOLDER_PREFIX.length;
  if (start < 1 || !holderPrefixBytes.every((code, k) => bytes[start + k] === code)) return;
  const value = String.fromCharCode(...bytes.subarray(valueStart, -suffixChars));
  const [rootId = '', keyId = '', signature = ''] = value.split('.');
  return { rootId, keyId, signature, body: bytes.subarray(0, start) };
};

/** Returns true if the bytes end with a MAC or a holder's signature. Neither is verified. */
export const hasProof = (bytes: Uint8Array): boolean =>
  hasMacField(bytes) || readHolderField(bytes) !== undefined;

/**
 * The verified author of a message. `limits` is set if the message was signed with a restricted
 * operator key.
 */
export interface Authorship {
  readonly by: Author;
  readonly limits?: OperatorLimits;
  /** The name of the restricted operator key. */
  readonly keyName?: string;
  /** The holder whose own key signed. Undefined for the shared keys. */
  readonly holder?: Holder;
}

/** With the fault `revoked`, `holder` has signed the message. */
export type AuthenticationResult =
  Authorship | { readonly fault: AuthenticationFault; readonly holder?: Holder };

export interface VerifyOptions {
  /** True for a command in the replicated state, which a rotation or a revocation may have kept. */
  readonly isStored?: boolean;
  /** The Unix time at which the key must not have expired. Omit it for a stored command. */
  readonly nowMs?: number;
}

/** A datagram with which a holder has introduced its grant. */
export interface Introduction {
  /** True if the sender has met a key that it does not know. */
  readonly isAsking: boolean;
}

export interface MessageAuthenticator {
  /** True if an operator key is configured. Operator commands then require a signature. */
  readonly hasOperators: boolean;
  /** True if this process has the private operator key. */
  readonly isOperator: boolean;
  /** True for the user's own key, which a member has without a key file. */
  readonly isUserKey?: boolean;
  /**
   * Appends the MAC to a message. Throws if the message is to be signed as an operator but the
   * private operator key is missing.
   */
  seal(bytes: Uint8Array, as: Author): Uint8Array;
  /** Verifies a message and returns its author. Replayed messages are not detected here. */
  open(bytes: Uint8Array): AuthenticationResult;
  /** Generates an unpredictable nonce. */
  nonce(): string;
  /** Signs a text as an operator, for this district only. */
  signText?(text: string): string;
  /** The certificate that a verifier needs if the private key is a restricted one. */
  readonly grant?: string | undefined;
  /** Returns the restrictions of the key that made a signature, or undefined if it is invalid. */
  verifySigner?(
    text: string,
    proof: string,
    grant?: string,
    options?: VerifyOptions,
  ): Omit<Authorship, 'by'> | undefined;
  /** The grants and revocations that this process knows. */
  readonly records?: RecordSet;
  /** Returns the datagrams that carry this holder's grants to processes that lack them. */
  introductions?(isAsking?: boolean): Uint8Array[];
  /** Returns the datagrams that tell a holder that its key is revoked. */
  revocationNotices?(holder: Holder): Uint8Array[];
  /** Takes the grant from an introduction. Returns undefined if the bytes are something else. */
  learn?(bytes: Uint8Array): Introduction | undefined;
  /** Returns true for an introduction, and for a message with a holder's signature. */
  needsSignatureCheck?(bytes: Uint8Array): boolean;
}

/** Error message for an authenticated message that reaches a node without keys. */
export const UNEXPECTED_MAC_TEXT =
  'the message has a MAC or signature, but no key is configured here: the district uses keys (--key-file)';

/** Error messages for authentication failures. */
export const AUTHENTICATION_FAULT_TEXTS: Record<AuthenticationFault, string> = {
  unsealed: 'the message has no MAC or signature: the sender has no key or runs with --insecure',
  'unknown key': 'the message is authenticated with a key that this node does not have',
  forged:
    'invalid MAC or signature: the message belongs to another district, was modified in transit, or is forged',
  revoked: 'the message is signed with a revoked key',
  'no grant': 'the message is signed with a key whose grant has not arrived or is void',
  'holder key':
    'the sender has a key of its own, but this process has only a shared key: migrate it, or give it a key file from greenwave key add',
  'shared key': 'the message has only the MAC of a shared key, which this district does not use',
};
