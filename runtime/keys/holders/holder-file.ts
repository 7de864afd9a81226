/**
 * The key file of one holder or of the root. It contains a private key, the public key of the root,
 * and the records that were known when it was created, among them the holder's own grant.
 */
import type { Problem } from '../../../protocol/assert.ts';
import { keySchema, RECORDS_MAX } from '../../../protocol/cluster/key-records.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { toKeyPair } from './key-pair.ts';
import { KeyRegistry } from './key-registry.ts';
import { readRecord } from './signed-record.ts';

const holderFileSchema = Type.Object(
  {
    about: Type.Optional(Type.String({ maxLength: 1000 })),
    /** The name of the district. A root serves one district. */
    district: Type.String({ minLength: 1, maxLength: 200 }),
    root: keySchema,
    private: keySchema,
    records: Type.Array(Type.String(), { maxItems: 2 * RECORDS_MAX }),
  },
  { additionalProperties: false },
);
export type HolderFile = Static<typeof holderFileSchema>;
export const holderFileCheck = schemaCheck(holderFileSchema);

/** Tells the two kinds of key file apart, even if the file is invalid. */
export const isHolderFile = (value: unknown): value is HolderFile =>
  typeof value === 'object' && value !== null && ('root' in value || 'records' in value);

/** Returns what is wrong with a file that matches the schema. */
export const findHolderFileProblems = (file: HolderFile): Problem[] => {
  const registry = new KeyRegistry({ root: file.root });
  registry.add(file.records);
  const accepted = new Set(registry.records.map(({ text }) => text));
  const isMigration = (text: string) => {
    const content = readRecord(text)?.content;
    return content?.kind === 'migration' && content.root === file.root;
  };
  const problems = file.records.flatMap((text, index) => {
    if (accepted.has(text) || isMigration(text)) return [];
    const message = 'was modified, or is not signed by this root or one of its administrators';
    return [{ path: ['records', index], message }];
  });
  if (problems.length > 0 || registry.find(toKeyPair(file.private).public)) return problems;
  return [{ path: ['private'], message: 'has no grant in this file' }];
};
