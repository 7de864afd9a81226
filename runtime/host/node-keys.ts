/** Keeps the keys of a running node up to date: its key file, and the records that it learns. */
import type { Keyring } from '../keys/authentication/keyring.ts';
import { assertKeyOfNode, type KeyOptions, watchKeyFile } from '../keys/keyring.ts';
import { persistRegistry } from '../keys/registry-file.ts';
import { findPinnedRecordsFault } from '../store/operator-key-pin.ts';
import { hasStore } from '../store/store-files.ts';
import type { NodeReporter } from './node-reporter.ts';

interface Options extends KeyOptions {
  readonly id: string;
  readonly data?: string | undefined;
  readonly isObserver?: boolean;
}

/** Stores the key records from now on. Throws an `OperatorError` if the node cannot use the keys. */
export const adoptKeys = (keyring: Keyring, options: Options, reporter: NodeReporter): void => {
  const { id, data, isObserver } = options;
  // An observer may have the key of a person, and takes no part in a migration.
  if (!isObserver) assertKeyOfNode(keyring, id, options);
  const unread = data && hasStore(data) && findPinnedRecordsFault(data);
  if (unread) throw unread;
  persistRegistry(keyring, {
    ...(!isObserver && { name: id }),
    report: (problem) => reporter.setAlarm('keysNotStored', problem),
    onRecovered: () => reporter.setAlarm('keysNotStored', undefined),
  });
  const checkOwnKey = () => {
    const reason = `the key of ${id} is revoked, so its peers refuse it: give it a new key file`;
    const isRevoked = keyring.holder?.isRevoked === true;
    if (isRevoked !== reporter.isActive('revokedKey'))
      reporter.setAlarm('revokedKey', isRevoked ? reason : undefined);
  };
  keyring.records.onChange(checkOwnKey);
  checkOwnKey();
};

/** Reloads the key file when it changes. Returns a function that ends this. */
export const watchKeys = (
  keyring: Keyring | undefined,
  { id, keyFile }: Options,
  reporter: NodeReporter,
): (() => void) => {
  if (!keyring || keyFile === undefined) return () => {};
  return watchKeyFile(keyring, keyFile, reporter.report, (problem) =>
    reporter.setAlarm(
      'keyFileUnusable',
      problem && `correct the key file, or ${id} cannot restart: ${problem}`,
    ),
  );
};
