/**
 * The signed records that say who holds a key of a district. The root signs administrators, and
 * administrators sign all other grants. Every process keeps the union of the records, outside the
 * replicated log, so that a revocation needs no majority and no leader can suppress one.
 * `runtime/keys/holders/trust.ts` derives from them which keys are valid.
 */

import { type Static, Type } from '../schema.ts';
import { AUDIT_CHARS_MAX } from './audit.ts';
import { idSchema } from './id.ts';
import { LIMITED_INTERSECTIONS_MAX, PERMISSIONS, type Permission } from './operator-limits.ts';

export const ROLES = ['administrator', 'person', 'gateway', 'board'] as const;
export type Role = (typeof ROLES)[number];

/** In a revocation, stands for the shared secret, the operator key and all restricted keys. */
export const SHARED_KEY = 'shared';

/** Maximum length of a signed grant. A holder introduces each of its grants in one datagram. */
export const GRANT_CHARS_MAX = 1_360;
/** Maximum length of any signed record, enough for a revocation that keeps 5,000 items. */
export const RECORD_CHARS_MAX = 180_000;
/** Maximum number of grants, and of all other records together. */
export const RECORDS_MAX = 5_000;

/** An Ed25519 public or private key in base64url. The last character has no spare bits set. */
export const keySchema = Type.String({ pattern: '^[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]$' });
/** The first 132 bits of a SHA-256 hash in base64url. */
export const hashSchema = Type.String({ pattern: '^[A-Za-z0-9_-]{22}$' });

/** Separates the key and the grants in the certificate that accompanies a signed text. */
export const CHAIN_SEPARATOR = '~';

/** Tells a holder's certificate from that of a restricted key. */
export const isHolderCertificate = (text: string): boolean => text.includes(CHAIN_SEPARATOR);

/** Returns the public key that a holder's certificate claims. Nothing is verified. */
export const certifiedKeyOf = (certificate: string): string | undefined =>
  isHolderCertificate(certificate) ? certificate.split(CHAIN_SEPARATOR, 1)[0] : undefined;

const exact = { additionalProperties: false };

const grantSchema = Type.Object(
  {
    kind: Type.Literal('grant'),
    issuer: keySchema,
    key: keySchema,
    /** For a board, the id of its node. */
    name: Type.String({ minLength: 1, maxLength: AUDIT_CHARS_MAX }),
    role: Type.Enum(ROLES),
    /** For a person or a gateway. Without any, the key can only read. */
    commands: Type.Optional(Type.Array(Type.Enum(PERMISSIONS), { maxItems: PERMISSIONS.length })),
    intersections: Type.Optional(
      Type.Array(idSchema, { minItems: 1, maxItems: LIMITED_INTERSECTIONS_MAX }),
    ),
    /** For a person: the Unix time from which its commands are refused. */
    expiresMs: Type.Optional(Type.Integer({ minimum: 0, maximum: 8.64e15 })),
  },
  exact,
);
export type KeyGrant = Static<typeof grantSchema>;

const revocationSchema = Type.Object(
  {
    kind: Type.Literal('revocation'),
    issuer: keySchema,
    key: Type.Union([keySchema, Type.Literal(SHARED_KEY)]),
    /** The ids of the key's grants that stay valid. */
    grants: Type.Array(hashSchema),
    /** The digests of the key's commands that stay valid. For a board, the mark of its retirement. */
    commands: Type.Array(hashSchema),
  },
  exact,
);
export type KeyRevocation = Static<typeof revocationSchema>;

/** The operator key of a district with a shared secret introduces a root. */
const migrationSchema = Type.Object(
  { kind: Type.Literal('migration'), issuer: keySchema, root: keySchema },
  exact,
);
export type KeyMigration = Static<typeof migrationSchema>;

export const keyRecordSchema = Type.Union([grantSchema, revocationSchema, migrationSchema]);
export type KeyRecord = KeyGrant | KeyRevocation | KeyMigration;

/** What the records say about one key. */
export interface Holder {
  readonly key: string;
  readonly name: string;
  readonly role: Role | 'root';
  /** All permissions for an administrator, and none for a board or the root. */
  readonly commands: readonly Permission[];
  readonly intersections?: readonly string[];
  readonly expiresMs?: number;
  /** The key that signed the grant. */
  readonly issuer: string;
  /** True if the key is revoked, or its administrator is and the grant was not kept. */
  readonly isRevoked: boolean;
  /** The digests of the commands that stay valid after a revocation. */
  readonly keptCommands: ReadonlySet<string>;
  /** The signed grants that lead from the root to this key, the administrator's first. */
  readonly chain: readonly string[];
}

/** Returns the reason why a holder can submit no command at all at the Unix time `nowMs`. */
export const findKeyProblem = (holder: Holder, nowMs: number): string | undefined => {
  const { name, isRevoked, expiresMs } = holder;
  if (isRevoked) return `the key of ${name} is revoked`;
  if (expiresMs === undefined || nowMs < expiresMs) return undefined;
  return `the key of ${name} expired at ${new Date(expiresMs).toISOString()}`;
};

export const keyStatusSchema = Type.Object({
  /** The digest of the records that the process knows. */
  digest: hashSchema,
  /** The digest of those that it has stored. */
  stored: hashSchema,
  root: Type.Optional(keySchema),
  /** The process's own public key, which has no grant yet during a migration. */
  key: Type.Optional(keySchema),
  name: Type.Optional(Type.String({ maxLength: AUDIT_CHARS_MAX })),
  isRevoked: Type.Optional(Type.Boolean()),
  /** True if the revocation of `key` says that its board is retired. */
  isRetired: Type.Optional(Type.Boolean()),
  /** Until `key` has a grant: the signature of `formatKeyClaim(key)` by a shared key that can sign. */
  claim: Type.Optional(
    Type.Object({
      proof: Type.String({ maxLength: 128 }),
      grant: Type.Optional(Type.String({ maxLength: 8192 })),
    }),
  ),
});
export type KeyStatus = Static<typeof keyStatusSchema>;

/** Returns the text with which a gateway shows which restricted key its new key replaces. */
export const formatKeyClaim = (key: string): string => `migrate to ${key}`;

/** The verified records of a process, as the network actor exchanges them. */
export interface RecordSet {
  /** Each record comes after the one that appoints its issuer. */
  readonly records: readonly { readonly id: string; readonly text: string }[];
  readonly status: KeyStatus;
  /** True once a record has disabled the shared keys. A district without any starts with it. */
  readonly isSharedKeyDisabled: boolean;
  /** Adds the valid ones of the records that a sender with a valid key has delivered. */
  add(texts: readonly string[]): void;
  /** Returns true if a board with this node id has, or had, a key. */
  isBoard(id: string): boolean;
  /** Makes sure that a node or gateway has a key pair that it can announce for the migration. */
  createKey(): void;
  /** Calls `listener` when `status` may have changed. Returns a function that ends this. */
  onChange(listener: () => void): () => void;
}
