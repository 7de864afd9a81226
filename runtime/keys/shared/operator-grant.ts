/**
 * Delegation certificates. A certificate is signed with the operator key and delegates limited
 * permissions to another key. The certificate is attached to every message that the delegated key
 * signs, so nodes need no prior knowledge of that key.
 * A certificate is `CONTENT.SIGNATURE`, followed by `.NAME.SIGNATURE` if the key has a name. The
 * name is signed separately, which is the format of the certificates in stored key files and logs.
 *
 * Revocation: each rotation starts a new key generation, and renews the certificates that take part
 * by a third pair, `.GENERATION.SIGNATURE`. Nodes reject a certificate that is older than all of
 * their secrets, so a copy of the current secret does not make a revoked key valid again.
 *
 * Rejected alternative: a list of keys on every node. The list would have to be redistributed for
 * each new gateway, and a node with an outdated list would reject commands that other nodes accept.
 */
import { createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { toAuditName } from '../../../protocol/cluster/audit.ts';
import {
  type OperatorLimits,
  operatorLimitsSchema,
} from '../../../protocol/cluster/operator-limits.ts';
import { tryParseJson } from '../../../protocol/json.ts';
import { Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';

const grantSchema = Type.Object(
  { key: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }), limits: operatorLimitsSchema },
  { additionalProperties: false },
);
const check = schemaCheck(grantSchema);

export interface Grant {
  /** The public key that verifies signatures of the delegated key. */
  readonly key: KeyObject;
  readonly limits: OperatorLimits;
  /** The name of the key, or the start of its public key if it has no valid name. */
  readonly name: string;
  /** The latest key generation for which the operator has signed the certificate. */
  readonly generation: number;
}

/**
 * Adds a domain separation prefix that no message or other signed text starts with, so that the
 * signature of a delegation certificate is not valid for anything else.
 */
const encodeForSigning = (content: string): Buffer => Buffer.from(`greenwave grant\n${content}`);

/**
 * Creates a signed certificate that lets a delegated key issue the commands allowed by `limits`.
 * `key` is the delegated public key, encoded as in key files.
 */
export const createGrant = (
  operatorPrivate: KeyObject,
  grant: { readonly key: string; readonly limits: OperatorLimits },
  name?: string,
): string => {
  const signText = (text: string) =>
    sign(null, encodeForSigning(text), operatorPrivate).toString('base64url');
  const content = Buffer.from(JSON.stringify(grant)).toString('base64url');
  const certificate = `${content}.${signText(content)}`;
  if (name === undefined) return certificate;
  const encodedName = Buffer.from(toAuditName(name)).toString('base64url');
  return `${certificate}.${encodedName}.${signText(`${content}.${encodedName}`)}`;
};

/** Returns the certificate, signed for the given key generation. */
export const renewGrant = (
  operatorPrivate: KeyObject,
  text: string,
  generation: number,
): string => {
  if (generation === 0) return text;
  const [content, signature, name = '', nameSignature = ''] = text.split('.');
  const proof = sign(null, encodeForSigning(`${content}..${generation}`), operatorPrivate);
  return [content, signature, name, nameSignature, generation, proof.toString('base64url')].join(
    '.',
  );
};

/**
 * Verifies and parses a delegation certificate. Returns undefined if it is malformed or not signed
 * with the operator key.
 */
export const readGrant = (text: string, operatorPublic: KeyObject): Grant | undefined => {
  const [
    content = '',
    signature = '',
    encodedName,
    nameSignature = '',
    renewal,
    renewalSignature = '',
  ] = text.split('.');
  const isSigned = (signed: string, proof: string) =>
    verify(null, encodeForSigning(signed), operatorPublic, Buffer.from(proof, 'base64url'));
  if (!isSigned(content, signature)) return undefined;
  const grant = tryParseJson(Buffer.from(content, 'base64url').toString());
  if (!check.isValid(grant)) return undefined;
  const { key: x, limits } = grant;
  const jwk = { kty: 'OKP', crv: 'Ed25519', x };
  const hasName = encodedName !== undefined && isSigned(`${content}.${encodedName}`, nameSignature);
  const name = hasName ? Buffer.from(encodedName, 'base64url').toString() : `#${x.slice(0, 8)}`;
  const isRenewed = renewal !== undefined && isSigned(`${content}..${renewal}`, renewalSignature);
  const generation = isRenewed ? Number(renewal) : 0;
  return { key: createPublicKey({ key: jwk, format: 'jwk' }), limits, name, generation };
};

const GRANT_PREFIX = ',"grant":"';

/**
 * Formats a delegation certificate as the JSON field `grant`, to be appended to a message whose
 * closing brace has been removed.
 */
export const formatGrantField = (text: string): string => `${GRANT_PREFIX}${text}"`;

/**
 * Extracts the delegation certificate (the trailing `grant` field) from a message, if it has one.
 * The certificate is not verified and may be forged.
 */
export const extractGrant = (message: Buffer): string | undefined => {
  // A message without a delegation certificate ends with the closing brace of its payload. A
  // message with a certificate ends with a quotation mark.
  if (message.at(-1) !== 0x22) return undefined;
  const offset = message.lastIndexOf(GRANT_PREFIX);
  return offset < 0
    ? undefined
    : message.toString('latin1', offset + GRANT_PREFIX.length, message.length - 1);
};
