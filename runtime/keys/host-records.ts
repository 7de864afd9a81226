/**
 * A copy of a process's key records beside the data that they protect: a driver's latch, or a node's
 * store. `clear` and `recover` are checked against it, also while the process is stopped. The records
 * are public and signed, so the file is no secret.
 */
import { readFileSync } from 'node:fs';
import { findKeyProblem, keySchema } from '../../protocol/cluster/key-records.ts';
import {
  findPermissionViolation,
  type RequiredPermission,
} from '../../protocol/cluster/operator-limits.ts';
import { parseValidJson } from '../../protocol/json.ts';
import { type Static, Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { OperatorError, UnavailableError } from '../files/operator-error.ts';
import { describeCause } from '../files/system-errors.ts';
import { submitWithTimeout } from '../io/disk.ts';
import type { Keyring } from './authentication/keyring.ts';
import { KeyRegistry } from './holders/key-registry.ts';
import { startRecordWriter } from './record-writer.ts';

const hostRecordsSchema = Type.Object({ root: keySchema, records: Type.Array(Type.String()) });
export type HostRecords = Static<typeof hostRecordsSchema>;
const check = schemaCheck(hostRecordsSchema);

/** Throws an `OperatorError` if the text is not that of a file of records. */
export const parseHostRecords = (file: string, text: string): HostRecords => {
  const records = parseValidJson(text, check.isValid);
  if (records) return records;
  throw new OperatorError(`${file} is damaged, or holds no key records`);
};

/** Returns undefined if there is no such file. Blocks, so a lamp driver must not call it. */
export const readHostRecords = (file: string): HostRecords | undefined => {
  try {
    return parseHostRecords(file, readFileSync(file, 'utf8'));
  } catch (error) {
    if (error instanceof OperatorError) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new UnavailableError(`${file} cannot be read: ${describeCause(error)}`);
  }
};

interface WriterOptions {
  readonly file: string;
  readonly report: (message: string) => void;
  /** Called with the digest of the records once they are durable. */
  readonly onStored?: (digest: string) => void;
}

/**
 * Writes a registry to a file now and after every change, without blocking. A registry without a
 * root has no records, and is not written. Returns a function that ends this.
 */
export const writeHostRecords = (
  registry: KeyRegistry,
  { file, report, onStored }: WriterOptions,
): (() => void) => {
  let hasFailed = false;
  return startRecordWriter(registry, {
    write: async () => {
      const { root, records } = registry;
      const text = JSON.stringify({ root, records: records.map((one) => one.text) });
      // A latch file is text that is replaced atomically, which is all that is needed here.
      if (root !== undefined) await submitWithTimeout({ kind: 'writeText', file, text });
    },
    onStored: (digest) => {
      hasFailed = false;
      onStored?.(digest);
    },
    onError: ({ message }) => {
      if (!hasFailed) report(`the key records cannot be stored: ${message}`);
      hasFailed = true;
    },
  }).stop;
};

/** Returns why a holder may not do something at this time, according to a registry. */
export const findHolderProblem = (
  registry: KeyRegistry,
  key: string,
  permission: RequiredPermission,
): string | undefined => {
  const holder = registry.find(key);
  if (!holder) return 'the key belongs to another root, or its grant is void';
  return findKeyProblem(holder, Date.now()) ?? findPermissionViolation(holder, permission);
};

/**
 * Returns why a host's records do not allow a key file to do something. While they still accept the
 * shared keys, the caller must check those.
 */
export const findHostProblem = (
  stored: HostRecords,
  keyring: Keyring | undefined,
  permission: RequiredPermission,
): string | undefined => {
  const registry = new KeyRegistry({ root: stored.root });
  registry.add(stored.records);
  const holder = keyring?.holder;
  if (holder) {
    registry.addGrants(holder.chain);
    return findHolderProblem(registry, holder.key, permission);
  }
  return registry.isSharedKeyDisabled ? describeNeededKey(permission) : undefined;
};

export const describeNeededKey = ({ command }: RequiredPermission): string =>
  `the key of an administrator, or of a person with the permission ${command}, is required: ` +
  'pass it with --key-file';
