/**
 * Records which operator key the node last used, in a file next to the store. Disaster recovery of
 * the store requires that key. File permissions already exclude other users. The key check also
 * stops someone who has only the node key from creating a recovered cluster, which all other
 * clusters would then merge into.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OperatorError } from '../files/operator-error.ts';
import { describeCause, formatWriteError } from '../files/system-errors.ts';
import type { Keyring } from '../keys/authentication/keyring.ts';
import type { KeyOptions } from '../keys/keyring.ts';

const pinFilePath = (data: string): string => join(data, 'OPERATORS');

/**
 * Records the id of the operator key, or removes the record if there is no such key. Failures are
 * passed to `report`.
 */
export const pinOperatorKey = (
  data: string,
  keyring: Keyring | undefined,
  report: (message: string) => void,
): void => {
  const keyId = keyring?.operators;
  try {
    if (keyId === undefined) rmSync(pinFilePath(data), { force: true });
    else writeFileSync(pinFilePath(data), `${keyId}\n`, { mode: 0o600 });
  } catch (error) {
    report(
      `${formatWriteError(pinFilePath(data), error)}; greenwave recover will not require the operator key`,
    );
  }
};

/** Throws unless the keyring is authorised to recover the store. */
export const assertCanRecover = (
  data: string,
  keyring: Keyring | undefined,
  { insecure }: KeyOptions,
): void => {
  const keyId = readPinnedKey(data);
  if (keyId === undefined || insecure) return;
  const isLimited = keyring?.limits !== undefined;
  if (keyring?.isOperator && !isLimited && keyring.operators === keyId) return;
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
