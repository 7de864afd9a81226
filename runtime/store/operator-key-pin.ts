/**
 * Records which keys the node last used, in files next to the store. Disaster recovery of the
 * store requires a holder's key with the permission `recover`, or the shared operator key until it is
 * disabled. File permissions already exclude other users. The key check also
 * stops someone who has only the node key from creating a recovered cluster, which all other
 * clusters would then merge into.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replacePrivateFilesSync } from '../../platform/durable-file.ts';
import { findOtherOwner } from '../../platform/file-owner.ts';
import { OperatorError, UnavailableError } from '../files/operator-error.ts';
import { describeCause, formatWriteError } from '../files/system-errors.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import { findHostProblem, readHostRecords, writeHostRecords } from '../keys/host-records.ts';
import type { KeyOptions } from '../keys/keyring.ts';

const pinFilePath = (data: string): string => join(data, 'OPERATORS');
const recordsFilePath = (data: string): string => join(data, 'KEYS');

/**
 * Records the id of the operator key, or removes the record if there is no such key. Failures are
 * passed to `report`.
 */
export const pinOperatorKey = (
  data: string,
  keyring: Keyring | undefined,
  report: (message: string) => void,
): void => {
  const keyId = keyring?.shared?.file.operators;
  const file = pinFilePath(data);
  try {
    if (keyId === undefined) rmSync(file, { force: true });
    else if (!isPinned(data, keyId))
      replacePrivateFilesSync([{ file, text: `${keyId}\n`, owner: findOtherOwner(data) }]);
  } catch (error) {
    report(`${formatWriteError(file, error)}; greenwave recover will not require the operator key`);
  }
};

/**
 * Returns why the records beside the store cannot be read. They may hold a revocation, so the store
 * is not used without them. `pinKeyRecords` reports and replaces a damaged file.
 */
export const findPinnedRecordsFault = (data: string): UnavailableError | undefined => {
  try {
    readHostRecords(recordsFilePath(data));
    return undefined;
  } catch (error) {
    return error instanceof UnavailableError ? error : undefined;
  }
};

/**
 * Keeps a copy of the key records next to the store, where `recover` finds it whichever user runs
 * it. The keyring first gets the records of the last run. Returns a function that ends this.
 */
export const pinKeyRecords = (
  data: string,
  keyring: Keyring | undefined,
  report: (message: string) => void,
): (() => void) => {
  const file = recordsFilePath(data);
  try {
    keyring?.registry.add(readHostRecords(file)?.records ?? []);
    if (keyring?.registry.root === undefined) rmSync(file, { force: true });
  } catch (error) {
    report(error instanceof OperatorError ? error.message : formatWriteError(file, error));
  }
  return keyring ? writeHostRecords(keyring.registry, { file, report }) : () => {};
};

/** Throws unless the keyring is authorised to recover the store. */
export const assertCanRecover = (
  data: string,
  keyring: Keyring | undefined,
  { insecure }: KeyOptions,
): void => {
  if (insecure) return;
  const stored = readHostRecords(recordsFilePath(data));
  // A recovery affects every intersection.
  const permission = { command: 'recover', intersections: ['the whole district'] } as const;
  const problem = stored && findHostProblem(stored, keyring, permission);
  if (problem !== undefined) {
    throw new OperatorError(
      `cannot recover ${data}: ${problem}; if all such keys are lost, use --insecure to skip this check`,
    );
  }
  const keyId = readPinnedKey(data);
  if (keyId === undefined || (stored && keyring?.holder)) return;
  const isLimited = keyring?.limits !== undefined;
  if (keyring?.isOperator && !isLimited && keyring.shared?.file.operators === keyId) return;
  const detail =
    keyring === undefined
      ? ''
      : isLimited
        ? ', but the given key is a limited key'
        : keyring.isOperator
          ? ', but the given key is a different operator key'
          : ', but the given key is a node key';
  throw new OperatorError(
    `recovering ${data} requires the district's operator key${detail}: pass it with --key-file; ` +
      'if it is lost, use --insecure to skip this check',
  );
};

const isPinned = (data: string, keyId: string): boolean => {
  try {
    return readPinnedKey(data) === keyId;
  } catch {
    return false;
  }
};

const readPinnedKey = (data: string): string | undefined => {
  try {
    return readFileSync(pinFilePath(data), 'utf8').trim();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Fail closed: if the file with the operator key id exists but cannot be read, an operator key
    // is still required.
    if (code !== 'ENOENT')
      throw new OperatorError(`${pinFilePath(data)} cannot be read: ${describeCause(error)}`);
    return undefined;
  }
};
