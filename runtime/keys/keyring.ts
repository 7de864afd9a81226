/**
 * Loads the keyring for a command. Decides whether a key is required (`--key-file`, `--insecure`),
 * and reloads a changed key file so that keys can be rotated while nodes are running.
 */

import { findKeyProblem } from '../../protocol/cluster/key-records.ts';
import { isLoopbackAddress } from '../../transport/host-addresses.ts';
import { OperatorError } from '../files/operator-error.ts';
import { watchFile } from '../io/disk.ts';
import { type HolderKeySet, Keyring } from './authentication/keyring.ts';
import { isHolderFile } from './holders/holder-file.ts';
import {
  type AnyKeyFile,
  KEY_FILE_BYTES_MAX,
  parseKeyFileSnapshot,
  readAnyKeyFile,
} from './key-file.ts';
import { loadStoredRecords } from './registry-file.ts';
import { toKeySet } from './shared/shared-key-file.ts';
import type { KeySet } from './shared/shared-keyring.ts';

/** Options for authenticating messages. */
export interface KeyOptions {
  /** The path of the district's key file, or `-` to read it from standard input. */
  readonly keyFile?: string;
  /**
   * Allows running without a key at real lamps, or on a non-loopback interface, and opens an
   * application's cluster to all users of the host. Cannot be combined with `keyFile`.
   */
  readonly insecure?: true;
}

/**
 * Loads the keyring if a key file is specified. Intended for commands that act only on this host,
 * where a key is optional.
 */
export const loadOptionalKeyring = (
  district: string,
  { keyFile }: KeyOptions,
): Keyring | undefined => {
  if (keyFile === undefined) return undefined;
  const keyring = readKeyring(district, keyFile);
  loadStoredRecords(keyring);
  return keyring;
};

/** Reads a key file, without the records that this host has stored. */
export const readKeyring = (district: string, keyFile: string): Keyring =>
  new Keyring(district, selectKeys(district, keyFile, readAnyKeyFile(keyFile)));

const selectKeys = (district: string, file: string, content: AnyKeyFile): KeySet | HolderKeySet => {
  if (!isHolderFile(content)) return toKeySet(content);
  if (content.district === district) return content;
  const [its, ours] = [content.district, district].map((name) => JSON.stringify(name));
  throw new OperatorError(`${file} is a key of district ${its}, not of ${ours}`);
};

/** The warning for a district that runs without keys on a shared network. */
export const INSECURE_WARNING =
  'WARNING: no keys (--insecure): anyone on this network can read messages, send commands and impersonate nodes';

/** Returns true if unauthenticated hosts on the network could join the district. */
export const isInsecure = (address: string, { keyFile }: KeyOptions): boolean =>
  keyFile === undefined && !isLoopbackAddress(address);

/**
 * Returns true for a node that has neither a key nor the consent to do without one. Every local user
 * can command such a node of a district, so it controls no real signals, and does not share their
 * default store.
 */
export const isTrial = ({ keyFile, insecure }: KeyOptions): boolean =>
  keyFile === undefined && !insecure;

export const DISTRICT_KEY_ADVICE =
  'pass the key of this board or person with --key-file (`greenwave key init` and ' +
  '`greenwave key add` create them), or use --insecure';

/**
 * Loads the keyring for a district, or returns undefined if no key is required. Throws an
 * `OperatorError` if a required key is missing or the key file is invalid.
 */
export const loadKeyring = (
  district: string,
  address: string,
  { keyFile, insecure }: KeyOptions,
  advice = DISTRICT_KEY_ADVICE,
): Keyring | undefined => {
  if (keyFile !== undefined) {
    if (insecure) throw new OperatorError('--key-file and --insecure are mutually exclusive');
    return loadOptionalKeyring(district, { keyFile });
  }
  if (insecure || isLoopbackAddress(address)) return undefined;
  throw new OperatorError(`a key is required because other hosts can reach ${address}: ${advice}`);
};

/**
 * Like `loadKeyring`, for long-running processes: reloads the key file when it changes, and passes
 * the result to `report`.
 */
export const loadAndWatchKeyring = (
  district: string,
  address: string,
  options: KeyOptions,
  report: (message: string) => void,
): Keyring | undefined => {
  const keyring = loadKeyring(district, address, options);
  if (keyring && options.keyFile !== undefined) watchKeyFile(keyring, options.keyFile, report);
  return keyring;
};

/** Returns the reason why nodes refuse every command of this key, as far as this host knows. */
export const findOwnKeyProblem = ({ holder, registry }: Keyring): string | undefined => {
  const problem = holder
    ? findKeyProblem(holder, Date.now())
    : registry.isSharedKeyDisabled && 'the shared keys of this district are disabled';
  return problem ? `${problem}: ask an administrator for a new key (greenwave key add)` : undefined;
};

/** Throws if the key is known to be revoked or has expired, because nodes would not respond. */
export const assertKeyIsUsable = (keyring: Keyring | undefined): void => {
  const problem = keyring && findOwnKeyProblem(keyring);
  if (problem !== undefined) throw new OperatorError(problem);
};

/** Returns a sentence to follow the network advice for a silent district, or an empty string. */
export const formatSilenceAdvice = (keyring: Keyring | undefined): string => {
  if (!keyring) return '';
  if (keyring.holder?.isRevoked)
    return ` Nodes do not respond, because ${findOwnKeyProblem(keyring)}.`;
  return keyring.holder
    ? ` If the network is in order, the key may be revoked: an administrator can check the key of ${keyring.holder.name} with greenwave key list.`
    : ' If the network is in order, the district may have disabled its shared key (greenwave key disable-shared).';
};

/** Throws if nodes would reject every command of this keyring. */
export const assertOperator = (keyring: Keyring | undefined, { keyFile }: KeyOptions): void => {
  assertKeyIsUsable(keyring);
  if (!keyring?.hasOperators || keyring.isOperator) return;
  const file = keyFile === '-' ? 'standard input' : keyFile;
  if (keyring.holder) {
    throw new OperatorError(
      `${file} is the key of the board ${keyring.holder.name}, which gives no commands: ` +
        'pass the key of a person or an administrator with --key-file',
    );
  }
  throw new OperatorError(
    `this command requires the operator key, but ${file} is a node key file: ` +
      'pass the operator key file with --key-file',
  );
};

/** Throws if the key file belongs to another holder than the node, which its peers would refuse. */
export const assertKeyOfNode = ({ holder }: Keyring, id: string, { keyFile }: KeyOptions): void => {
  if (!holder || (holder.role === 'board' && holder.name === id)) return;
  throw new OperatorError(
    `${keyFile} is the key of ${holder.name} (${holder.role}), but ${id} needs the key of its ` +
      'own board: create one with greenwave key add',
  );
};

/**
 * Throws unless the keyring holds the unrestricted operator key or the district has no operator
 * key. Used by commands that a key with limited permissions may not run.
 */
export const assertUnlimited = (keyring: Keyring | undefined, keys: KeyOptions): void => {
  assertOperator(keyring, keys);
  if (!keyring?.limits) return;
  throw new OperatorError(
    `${keys.keyFile} is limited to ${keyring.limits.commands.join(', ')}: ` +
      'pass the unrestricted operator key with --key-file',
  );
};

/**
 * Watches the key file from which `keyring` was loaded, reloads it on every change and passes the
 * result to `report`. An invalid file leaves the keyring unchanged. After each change, `onChecked`
 * gets the reason why a process could not start with the file, or undefined. Returns a function that
 * stops watching.
 */
export const watchKeyFile = (
  keyring: Keyring,
  file: string,
  report: (message: string) => void,
  onChecked: (problem: string | undefined) => void = () => {},
): (() => void) => {
  if (file === '-') return () => {};
  let loaded = JSON.stringify(readAnyKeyFile(file));
  return watchFile(file, KEY_FILE_BYTES_MAX, (found) => {
    let keys: KeySet | HolderKeySet | undefined;
    try {
      const content = parseKeyFileSnapshot(file, found);
      keys = selectKeys(keyring.district, file, content);
      onChecked(undefined);
      if (JSON.stringify(content) === loaded) return;
      keyring.replace(keys);
      loaded = JSON.stringify(content);
      const names = isHolderFile(content)
        ? keyring.holder?.name
        : content.district.map(({ id, use }) => `${id} (${use})`).join(', ');
      report(`reloaded the keys from ${file}: ${names}`);
    } catch (error) {
      const { message } = error as Error;
      loaded = '';
      report(`key reload failed, keeping the current keys: ${message}`);
      if (!keys) onChecked(message);
    }
  });
};
