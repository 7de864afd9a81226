/**
 * The shared key file. It holds a district's shared secret (two during a
 * rotation) and the operator key pair. `../key-file.ts` reads and writes it.
 */
import { randomBytes } from 'node:crypto';
import type { Problem } from '../../../protocol/assert.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { importPrivateKey, importPublicKey, newKeyPair, toKeyPair } from '../holders/key-pair.ts';
import { createGrant, readGrant, renewGrant } from './operator-grant.ts';
import { deriveKeyId, type KeySet, readValidGrant, SECRET_BYTES } from './shared-keyring.ts';

const secret = Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' });
const keySchema = Type.Object(
  {
    id: Type.String({ pattern: '^[0-9a-f]{8}$' }),
    use: Type.Enum(['seal', 'accept']),
    secret,
    /** The number of rotations that led to this secret. */
    generation: Type.Optional(Type.Integer({ minimum: 1 })),
  },
  { additionalProperties: false },
);
const fileSchema = Type.Object(
  {
    about: Type.Optional(Type.String({ maxLength: 1000 })),
    district: Type.Array(keySchema, { minItems: 1, maxItems: 2 }),
    operator: Type.Optional(
      Type.Object(
        {
          public: secret,
          private: Type.Optional(secret),
          grant: Type.Optional(Type.String({ maxLength: 8192 })),
        },
        { additionalProperties: false },
      ),
    ),
  },
  { additionalProperties: false },
);
/** The contents of a shared key file. */
export type KeyFile = Static<typeof fileSchema>;
export type DistrictKey = Static<typeof keySchema>;
type Operator = NonNullable<KeyFile['operator']>;

export const keyFileCheck = schemaCheck(fileSchema);

/** Generates a new shared secret for a district. */
export const newDistrictKey = (use: DistrictKey['use']): DistrictKey => {
  const bytes = randomBytes(SECRET_BYTES);
  return { id: deriveKeyId(bytes), use, secret: bytes.toString('base64url') };
};

/**
 * Builds a key file that authorises only the commands and intersections in `limits`. Throws an
 * `OperatorError` unless `from` is the unrestricted operator key file.
 */
export const buildLimitedKeyFile = (
  from: KeyFile,
  limits: OperatorLimits,
  name?: string,
): KeyFile => {
  const { operator, district } = from;
  if (operator?.private === undefined || operator.grant !== undefined) {
    throw new OperatorError(
      'a limited key can only be created from the unrestricted operator key: ' +
        'specify that file (usually NAME.operator.key)',
    );
  }
  const { public: key, private: privateKey } = newKeyPair();
  const grant = createGrant(importPrivateKey(operator.private), { key, limits }, name);
  return renewKeyFile(
    {
      about: 'Limited operator key file. Nodes do not need it.',
      district,
      operator: { public: operator.public, private: privateKey, grant },
    },
    from,
  );
};

const listGenerations = ({ district }: KeyFile): number[] =>
  district.map(({ generation = 0 }) => generation);

export const oldestGenerationOf = (content: KeyFile): number =>
  Math.min(...listGenerations(content));

export const newestGenerationOf = (content: KeyFile): number =>
  Math.max(...listGenerations(content));

/** Signs the certificate of a limited key file for its newest secret. Other files are unchanged. */
export const renewKeyFile = (content: KeyFile, signer: KeyFile | undefined): KeyFile => {
  const { operator } = content;
  const signingKey = signer?.operator?.private;
  if (operator?.grant === undefined || signingKey === undefined) return content;
  const grant = renewGrant(
    importPrivateKey(signingKey),
    operator.grant,
    newestGenerationOf(content),
  );
  return { ...content, operator: { ...operator, grant } };
};

/** Throws if the file holds a limited key that nodes with the same secrets reject. */
export const assertNotRevoked = (file: string, content: KeyFile): void => {
  const grant = content.operator?.grant;
  if (grant === undefined || readValidGrant(grant, toKeySet(content))) return;
  throw new OperatorError(
    `the key in ${file} is revoked, because it was left out of a rotation: ` +
      'create a new key with greenwave key limit',
  );
};

/** Converts the contents of a key file to the key set of a keyring. */
export const toKeySet = ({ district, operator }: KeyFile): KeySet => {
  return {
    district: district.map(({ secret: text, use }) => ({
      secret: Buffer.from(text, 'base64url'),
      isSealing: use === 'seal',
    })),
    generationMin: oldestGenerationOf({ district }),
    ...(operator && { operatorPublic: importPublicKey(operator.public) }),
    ...(operator?.private !== undefined && {
      operatorPrivate: importPrivateKey(operator.private),
    }),
    ...(operator?.grant !== undefined && { grant: operator.grant }),
  };
};

/** Returns what is wrong with a file that matches the schema. */
export const findKeyFileProblems = ({ district, operator }: KeyFile): Problem[] => {
  const problems: Problem[] = [];
  if (district.filter(({ use }) => use === 'seal').length !== 1) {
    problems.push({ path: ['district'], message: 'exactly one key must have "use": "seal"' });
  }
  for (const [index, { id, secret: text }] of district.entries()) {
    if (deriveKeyId(Buffer.from(text, 'base64url')) === id) continue;
    problems.push({
      path: ['district', index, 'id'],
      message: 'does not match the secret: either the id or the secret was modified',
    });
  }
  if (new Set(district.map(({ id }) => id)).size < district.length) {
    problems.push({ path: ['district'], message: 'contains the same key twice' });
  }
  if (
    operator?.private !== undefined &&
    toKeyPair(operator.private).public !== expectedPublicKey(operator)
  ) {
    problems.push({ path: ['operator'], message: 'the public and private keys do not match' });
  }
  return problems;
};

/**
 * Returns the public key that must match the file's private key. This is the operator public key
 * or, for a key with limited permissions, the public key in its `grant` field.
 */
const expectedPublicKey = ({ public: operatorPublic, grant }: Operator): string | undefined =>
  grant === undefined
    ? operatorPublic
    : readGrant(grant, importPublicKey(operatorPublic))?.key.export({ format: 'jwk' }).x;
