/**
 * Stores the key records of a district in the host's state folder, so that a revocation outlasts a
 * power cut, an erased store and a key file that cannot be written. Each record is a file of its own,
 * so the processes of a host share the folder without a lock.
 *
 * A node or gateway with a shared key file also stores there the private key that it generates for
 * the migration.
 */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createPrivateFileSync, replaceFile } from '../../platform/durable-file.ts';
import { findOtherOwner } from '../../platform/file-owner.ts';
import { makePrivateFolder } from '../../platform/private-folder.ts';
import { digestOf } from '../../protocol/digest.ts';
import { OperatorError, UnavailableError } from '../files/operator-error.ts';
import { stateFolder } from '../files/state-folder.ts';
import { describeCause, formatWriteError } from '../files/system-errors.ts';
import { readAtStartUp } from '../io/disk.ts';
import type { Keyring } from './authentication/keyring.ts';
import { newKeyPair, toKeyPair } from './holders/key-pair.ts';
import type { RecordStorage } from './holders/record-set.ts';
import { readRecord } from './holders/signed-record.ts';
import { type RecordWriter, startRecordWriter } from './record-writer.ts';

const RECORD_SUFFIX = '.jws';

/** Under systemd, the unit's `StateDirectory` is the only place that a service can write. */
export const recordFolder = ({ district, anchor }: Keyring): string => {
  const { STATE_DIRECTORY: folders } = process.env;
  return join(folders?.split(':')[0] || stateFolder(), 'keys', digestOf([district, anchor]));
};

/** Returns undefined if the path does not exist. Any other failure could hide a revocation. */
const readIfPresent = <T>(path: string, read: (path: string) => T): T | undefined => {
  try {
    return read(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw new UnavailableError(`cannot read the stored keys in ${path}: ${describeCause(error)}`);
  }
};

const readText = (path: string) => readIfPresent(path, (one) => readFileSync(one, 'utf8').trim());

const readRecords = (folder: string): string[] =>
  (readIfPresent(folder, (path) => readdirSync(path)) ?? [])
    .filter((name) => name.endsWith(RECORD_SUFFIX))
    .flatMap((name) => readText(join(folder, name)) ?? []);

/** Adds the records that this host has stored. Throws an `UnavailableError` if it cannot read them. */
export const loadStoredRecords = (keyring: Keyring): void => {
  keyring.registry.add(readRecords(recordFolder(keyring)));
};

/** Returns the records that this host has stored, without blocking. For a lamp driver. */
export const readStoredRecords = async (keyring: Keyring): Promise<string[]> => {
  const job = { kind: 'readAll', folder: recordFolder(keyring), suffix: RECORD_SUFFIX } as const;
  return JSON.parse((await readAtStartUp(job)) ?? '[]');
};

export interface PersistOptions {
  /** The name of a node or gateway, under which it announces a key for the migration. */
  readonly name?: string;
  /** The name under which that key is stored, if `name` can change. */
  readonly keyName?: string;
  /** Called with the reason why something cannot be stored. */
  readonly report?: (message: string) => void;
  /** Called when everything is stored again after that. */
  readonly onRecovered?: () => void;
}

/**
 * Stores the keyring's records from now on. Throws an `OperatorError` if a stored key is unusable.
 * Returns a function that resolves once the records that are known by then have been written.
 */
export const persistRegistry = (
  keyring: Keyring,
  options: PersistOptions = {},
): (() => Promise<void>) => {
  const storage = keyring.records.storage ?? new RecordFolder(keyring, options);
  keyring.records.storage = storage;
  return () => storage.flush();
};

class RecordFolder implements RecordStorage {
  readonly #keyring: Keyring;
  readonly #options: PersistOptions;
  readonly #stored: Set<string>;
  readonly #writer: RecordWriter;
  #digest = '';
  #problem: string | undefined;

  constructor(keyring: Keyring, options: PersistOptions) {
    this.#keyring = keyring;
    this.#options = options;
    this.#stored = new Set(readRecords(recordFolder(keyring)));
    // The next write of the record repairs its file.
    if ([...this.#stored].some((text) => !readRecord(text)))
      this.#setProblem(`a record in ${recordFolder(keyring)} is damaged, until a peer supplies it`);
    this.#loadKey();
    const folder = recordFolder(keyring);
    this.#writer = startRecordWriter(keyring.registry, {
      write: () => this.#writeNewRecords(folder),
      onStored: (digest) => {
        this.#setProblem(undefined);
        this.#digest = digest;
        keyring.records.notify();
      },
      onError: (error) =>
        this.#setProblem(`${formatWriteError(folder, error)}; a restart would forget revocations`),
    });
  }

  get name(): string | undefined {
    return this.#options.name;
  }

  get digest(): string {
    return this.#digest;
  }

  flush(): Promise<void> {
    return this.#writer.flush();
  }

  /** The key is announced only once it is stored, or a restart would lose a key that has a grant. */
  createKey(): void {
    const file = this.#keyFile;
    if (file === undefined) return;
    try {
      const pair = newKeyPair();
      makePrivateFolder(dirname(file));
      if (readText(file) === '') rmSync(file);
      const owner = findOtherOwner(dirname(file));
      createPrivateFileSync({ file, text: `${pair.private}\n`, owner });
      this.#keyring.keyPair = pair;
      if (this.#digest === this.#keyring.registry.digest) this.#setProblem(undefined);
    } catch (error) {
      this.#setProblem(formatWriteError(file, error));
    }
  }

  /** Undefined for a process that has a key pair, or needs none. */
  get #keyFile(): string | undefined {
    if (this.name === undefined || this.#keyring.keyPair) return undefined;
    const { keyName = this.name } = this.#options;
    return join(recordFolder(this.#keyring), `${encodeURIComponent(keyName)}.key`);
  }

  #loadKey(): void {
    const file = this.#keyFile;
    const text = file === undefined ? undefined : readText(file);
    // Earlier releases left an empty file on a full disk. That key was never announced.
    if (text === undefined || text === '') return;
    if (!/^[\w-]{43}$/.test(text))
      throw new OperatorError(`${file} is damaged: create a key file with greenwave key add`);
    this.#keyring.keyPair = toKeyPair(text);
  }

  async #writeNewRecords(folder: string): Promise<void> {
    const { records } = this.#keyring.registry;
    for (const { id, text } of records.filter((one) => !this.#stored.has(one.text))) {
      // Some file systems ignore letter case, and an id is in base64url.
      const name = `${Buffer.from(id, 'base64url').toString('hex')}${RECORD_SUFFIX}`;
      await replaceFile(join(folder, name), `${text}\n`, `.${process.pid}.draft`);
      this.#stored.add(text);
    }
  }

  #setProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    if (problem === undefined) this.#options.onRecovered?.();
    else this.#options.report?.(problem);
  }
}
