/**
 * Creates the key files of a root and of holders. A file is written before its grant enters the
 * registry, and an existing file with the same grant counts as done, so a command that was
 * interrupted can be repeated.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PRIVATE_FOLDER_MODE } from '../../../../platform/private-folder.ts';
import {
  type Holder,
  type KeyGrant,
  SHARED_KEY,
} from '../../../../protocol/cluster/key-records.ts';
import { canonicalJson } from '../../../../protocol/digest.ts';
import { OperatorError } from '../../../files/operator-error.ts';
import { makeFolder } from '../../../files/system-errors.ts';
import { formatLocalCommand } from '../../../io/local-command.ts';
import { Keyring } from '../../../keys/authentication/keyring.ts';
import { type HolderFile, isHolderFile } from '../../../keys/holders/holder-file.ts';
import { type KeyPair, newKeyPair, toKeyPair } from '../../../keys/holders/key-pair.ts';
import { signRecord } from '../../../keys/holders/signed-record.ts';
import { createKeyFile, KEY_FILE_BYTES_MAX, readAnyKeyFile } from '../../../keys/key-file.ts';
import { assertValidName, labelOf, listValidHolders } from './holder-names.ts';

export type GrantRequest = Omit<KeyGrant, 'kind' | 'issuer' | 'key'>;

export interface IssuedKey {
  readonly holder: Holder;
  readonly file: string;
  /** False if the file already held this key. */
  readonly isNew: boolean;
}

export const keyFileOf = (folder: string, name: string): string => join(folder, `${name}.key`);

export const requireKeyPair = ({ keyPair }: Keyring): KeyPair => {
  if (!keyPair) throw new Error('the keyring of a holder has no key pair');
  return keyPair;
};

const occupiedError = (file: string, content: string): OperatorError =>
  new OperatorError(
    `${file} already exists and holds ${content}; key files are never overwritten: ` +
      'remove it, or choose another directory with --out',
  );

/** Reads a holder's file of this district. Returns undefined if there is no such file. */
export const readExistingFile = (file: string, district: string): HolderFile | undefined => {
  if (!existsSync(file)) return undefined;
  const content = readAnyKeyFile(file);
  if (!isHolderFile(content)) throw occupiedError(file, 'a shared key');
  if (content.district === district) return content;
  throw occupiedError(file, `a key of district ${content.district}`);
};

/**
 * Loads the root in `folder`, or creates one.
 *
 * @param buildRecords Signs the first records of a new root.
 */
export const ensureRoot = (
  district: string,
  folder: string,
  buildRecords: (root: KeyPair) => string[],
): IssuedKey & { readonly content: HolderFile } => {
  const file = keyFileOf(folder, 'root');
  const existing = readExistingFile(file, district);
  const pair = existing ? toKeyPair(existing.private) : newKeyPair();
  const content = existing ?? {
    about: `Root key of ${district}. It appoints and revokes administrators. Keep it offline.`,
    district,
    root: pair.public,
    private: pair.private,
    records: buildRecords(pair),
  };
  const { holder } = new Keyring(district, content);
  if (holder?.role !== 'root') throw occupiedError(file, 'a key that is not a root');
  if (!existing) writeFile(folder, file, content);
  return { holder, file, isNew: !existing, content };
};

/**
 * Signs the record that disables the shared keys. A district that never had any starts with it, so
 * its absence always means that a migration is unfinished.
 */
export const signSharedKeyRevocation = (issuer: KeyPair, commands: string[] = []): string =>
  signRecord({ kind: 'revocation', key: SHARED_KEY, grants: [], commands }, issuer);

const writeFile = (folder: string, file: string, content: HolderFile): void => {
  makeFolder(folder, PRIVATE_FOLDER_MODE);
  createKeyFile(file, content);
};

/** An expiry is relative to the time of the command, so only its presence is compared. */
const describeGrant = (grant: GrantRequest | Holder): string =>
  canonicalJson([
    grant.name,
    grant.role,
    grant.role === 'administrator' ? [] : (grant.commands ?? []),
    grant.intersections ?? [],
    grant.expiresMs !== undefined,
  ]);

/** Returns the holder whose file an earlier run of the same request has written. */
const findIssued = (issuer: Keyring, request: GrantRequest, file: string): Holder | undefined => {
  const content = readExistingFile(file, issuer.district);
  if (!content) return undefined;
  if (content.root !== issuer.registry.root) throw occupiedError(file, 'a key of another root');
  issuer.registry.addGrants(content.records);
  const holder = issuer.registry.find(toKeyPair(content.private).public);
  if (!holder || holder.isRevoked) throw occupiedError(file, 'a revoked key');
  if (describeGrant(holder) === describeGrant(request)) return holder;
  throw new OperatorError(
    `${file} already holds the key ${labelOf(holder)}, with another role or other permissions: ` +
      'choose another name, or revoke that key and remove the file',
  );
};

const assertMayGrant = ({ holder }: Keyring, { role }: GrantRequest): void => {
  if (role === 'administrator' && holder?.role !== 'root')
    throw new OperatorError('only the root appoints administrators: pass root.key with --key-file');
  if (role !== 'administrator' && holder?.role !== 'administrator')
    throw new OperatorError(
      `only an administrator adds a ${role}: pass an administrator's key with --key-file`,
    );
};

/** A new holder starts with all records, so that it refuses revoked keys from its first start. */
const selectRecords = ({ registry, holder }: Keyring): readonly string[] => {
  const all = registry.records.map(({ text }) => text);
  return all.join().length < KEY_FILE_BYTES_MAX / 2 ? all : (holder?.chain ?? []);
};

/** Creates one key file for each request. If a request is invalid, no file is written. */
export const issueKeys = (
  issuer: Keyring,
  requests: readonly GrantRequest[],
  folder: string,
): IssuedKey[] => {
  const { registry, district } = issuer;
  const planned = requests.map((request) => {
    assertMayGrant(issuer, request);
    assertValidName(request.name);
    const file = keyFileOf(folder, request.name);
    const issued = findIssued(issuer, request, file);
    if (issued) return { file, key: issued.key };
    const namesake = listValidHolders(registry).find(({ name }) => name === request.name);
    if (namesake) {
      throw new OperatorError(
        `${request.name} already has a valid key: choose another name, or first run ` +
          formatLocalCommand({ name: 'key revoke', operands: [labelOf(namesake)] }),
      );
    }
    const pair = newKeyPair();
    const grant = signRecord(
      { kind: 'grant', key: pair.public, ...request },
      requireKeyPair(issuer),
    );
    return { file, key: pair.public, created: { request, pair, grant } };
  });
  for (const { file, created } of planned) {
    if (!created) continue;
    const { request, pair, grant } = created;
    writeFile(folder, file, {
      about: `Key of the ${request.role} ${request.name}.`,
      district,
      root: registry.root ?? '',
      private: pair.private,
      records: [...selectRecords(issuer), grant],
    });
  }
  registry.add(planned.flatMap(({ created }) => created?.grant ?? []));
  return planned.map(({ file, key, created }) => {
    const holder = registry.find(key);
    if (!holder) throw new OperatorError(`${file} is unusable: the district has too many keys`);
    return { holder, file, isNew: created !== undefined };
  });
};
