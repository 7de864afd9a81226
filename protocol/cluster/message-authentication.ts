/**
 * The interface for message authentication. Keys and cryptography are implemented by the host
 * (`runtime/keys/authentication/keyring.ts`), so that code in the browser or the model checker
 * holds no keys.
 *
 * The MAC is appended to the message, which remains one JSON object: `,"mac":"KEY.TAG"}` replaces
 * the closing brace, and the tag covers every preceding byte. Verification therefore needs no
 * re-serialisation, and a program in any language can add the MAC with two calls. An operator
 * command also has a signature, `,"sign":"SIGNATURE"`, before the MAC. If the signing key has
 * limited permissions, the signature is preceded by `,"grant":"GRANT"`, the operators'
 * authorisation of that key. Frames sent over TLS also carry the MAC, so that a single rule
 * determines the author of any message.
 *
 * Rejected alternatives: a MAC over fields in a canonical order; DTLS, which does not support
 * multicast; and per-node signatures, which are fifty times slower and require key distribution and
 * revocation. Only operators sign, because with a shared secret any node could forge an operator
 * command.
 */

import type { Command } from './log-commands.ts';
import type { OperatorLimits } from './operator-limits.ts';

/**
 * The author of a message: either an operator, or any process that has the district's shared key
 * (`node`).
 */
export type Author = 'node' | 'operator';

/** Reasons why authentication fails. Protocol constants: do not reword. */
export type AuthenticationFault = 'unsealed' | 'unknown key' | 'forged';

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

/**
 * The verified author of a message. `limits` is set if the message was signed with a restricted
 * operator key.
 */
export interface Authorship {
  readonly by: Author;
  readonly limits?: OperatorLimits;
  /** The name of the restricted operator key. */
  readonly keyName?: string;
}

export type AuthenticationResult = Authorship | { readonly fault: AuthenticationFault };

export interface MessageAuthenticator {
  /** True if an operator key is configured. Operator commands then require a signature. */
  readonly hasOperators: boolean;
  /** True if this process has the private operator key. */
  readonly isOperator: boolean;
  /**
   * Appends the MAC to a message. Throws if the message is to be signed as an operator but the
   * private operator key is missing.
   */
  seal(bytes: Uint8Array, as: Author): Uint8Array;
  /** Verifies a message and returns its author. Replayed messages are not detected here. */
  open(bytes: Uint8Array): AuthenticationResult;
  /** Generates an unpredictable nonce. */
  nonce(): string;
  /**
   * Returns the reason why a restricted operator key may not issue `command`. If `command` is
   * omitted, the method checks the permission to acknowledge alarms. If an authenticator does not
   * implement this method, all messages from restricted keys are rejected.
   */
  objection?(limits: OperatorLimits, command?: Command): string | undefined;
  /** Signs a text as an operator, for this district only. */
  signText?(text: string): string;
  /** The certificate that a verifier needs if the private key is a restricted one. */
  readonly grant?: string | undefined;
  /** Returns the restrictions of the key that made a signature, or undefined if it is invalid. */
  verifySigner?(
    text: string,
    proof: string,
    grant?: string,
    options?: { readonly isStored?: boolean },
  ): Pick<Authorship, 'limits'> | undefined;
}

/** Error message for an authenticated message that reaches a node without keys. */
export const UNEXPECTED_MAC_TEXT =
  'the message has a MAC, but no key is configured here: the district uses keys (--key-file)';

/** Error messages for authentication failures. */
export const AUTHENTICATION_FAULT_TEXTS: Record<AuthenticationFault, string> = {
  unsealed: 'the message has no MAC: the sender has no key or runs with --insecure',
  'unknown key': 'the message is authenticated with a key that this node does not have',
  forged:
    'invalid MAC: the message belongs to another district, was modified in transit, or is forged',
};
