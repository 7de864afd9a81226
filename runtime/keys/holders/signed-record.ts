/**
 * Signs and reads key records. A signed record is a JSON Web Signature in compact form with the
 * algorithm EdDSA (RFC 7515, RFC 8037). The header is fixed, so no record chooses its algorithm.
 */
import { sign, verify } from 'node:crypto';
import { toAuditName } from '../../../protocol/cluster/audit.ts';
import {
  GRANT_CHARS_MAX,
  type KeyGrant,
  type KeyMigration,
  type KeyRecord,
  type KeyRevocation,
  keyRecordSchema,
  RECORD_CHARS_MAX,
} from '../../../protocol/cluster/key-records.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { hashText, importPrivateKey, importPublicKey, type KeyPair } from './key-pair.ts';

const HEADER = Buffer.from('{"alg":"EdDSA"}').toString('base64url');
/** The last character of the signature has no spare bits set, so a record has one spelling. */
const COMPACT_FORM = new RegExp(`^(${HEADER}\\.([\\w-]+))\\.([\\w-]{85}[AQgw])$`);
const check = schemaCheck(keyRecordSchema);

export interface SignedRecord<T extends KeyRecord = KeyRecord> {
  readonly id: string;
  readonly text: string;
  readonly content: T;
}

export type UnsignedRecord =
  Omit<KeyGrant, 'issuer'> | Omit<KeyRevocation, 'issuer'> | Omit<KeyMigration, 'issuer'>;

/** Signs a record. Throws an `OperatorError` if other processes would refuse its content. */
export const signRecord = (unsigned: UnsignedRecord, issuer: KeyPair): string => {
  const json = JSON.stringify({ ...unsigned, issuer: issuer.public });
  const signed = `${HEADER}.${Buffer.from(json).toString('base64url')}`;
  const signature = sign(null, Buffer.from(signed), importPrivateKey(issuer.private));
  const text = `${signed}.${signature.toString('base64url')}`;
  const content: unknown = JSON.parse(json);
  const problem = check.isValid(content) ? findProblem(content, text) : 'a field is invalid';
  if (problem !== undefined)
    throw new OperatorError(`cannot sign the ${unsigned.kind}: ${problem}`);
  return text;
};

/**
 * Returns a record whose form is valid, without verifying its signature. That costs far more, so a
 * caller first checks whether it trusts the issuer.
 */
export const parseRecord = (text: string): SignedRecord | undefined => {
  const payload = text.length <= RECORD_CHARS_MAX ? COMPACT_FORM.exec(text)?.[2] : undefined;
  if (payload === undefined) return undefined;
  try {
    const content: unknown = JSON.parse(Buffer.from(payload, 'base64url').toString());
    if (!check.isValid(content) || findProblem(content, text) !== undefined) return undefined;
    return { id: hashText(text), text, content };
  } catch {
    return undefined;
  }
};

export const isSignedByIssuer = ({ text, content }: SignedRecord): boolean => {
  const end = text.lastIndexOf('.');
  const signature = Buffer.from(text.slice(end + 1), 'base64url');
  return verify(null, Buffer.from(text.slice(0, end)), importPublicKey(content.issuer), signature);
};

/** Returns a record that its issuer has signed. Whether the issuer may do so is not checked. */
export const readRecord = (text: string): SignedRecord | undefined => {
  const record = parseRecord(text);
  return record && isSignedByIssuer(record) ? record : undefined;
};

const findProblem = (content: KeyRecord, { length }: string): string | undefined => {
  if (length > RECORD_CHARS_MAX) return 'it lists too many grants and commands';
  if (content.kind !== 'grant') return undefined;
  const { name, role, commands, intersections, expiresMs } = content;
  if (length > GRANT_CHARS_MAX)
    return 'it lists too many intersections; create several keys, or one for all intersections';
  if (name.trim() === '' || name !== toAuditName(name)) return 'its name must be printable';
  if (expiresMs !== undefined && role !== 'person') return 'only the key of a person can expire';
  if ((commands ?? intersections) && role !== 'person' && role !== 'gateway')
    return 'only a person or a gateway has a list of commands or intersections';
  return undefined;
};
