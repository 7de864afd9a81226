/**
 * The keys of a lamp driver: its key file, and the records that its nodes pass on. The driver
 * verifies each record itself, so a node cannot grant a key. It stores them, so that a revocation
 * outlasts a power cut even if the node stays down.
 */
import type { OperatorAuthenticator } from '../../../cabinet/connected-client.ts';
import type { DriverKeys } from '../../../cabinet/key-transfer.ts';
import { readAtStartUp } from '../../io/disk.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { parseHostRecords, writeHostRecords } from '../../keys/host-records.ts';
import { readStoredRecords } from '../../keys/registry-file.ts';
import { findClearObjection } from '../keys/clear-permission.ts';
import { locateDescription } from './driver-descriptions.ts';

export const locateDriverKeys = (latchFolder: string, intersection: string): string =>
  locateDescription(latchFolder, intersection, '.keys');

interface DriverKeyOptions {
  readonly intersection: string;
  /** The directory of the latch files. */
  readonly folder: string;
  readonly report: (message: string) => void;
}

export class DriverKeyring implements DriverKeys, OperatorAuthenticator {
  storedDigest: string | undefined;
  readonly #keyring: Keyring;
  readonly #options: DriverKeyOptions;
  readonly #file: string;
  readonly #listeners: (() => void)[] = [];
  /** Why the stored records are unknown, until a node has passed its own. */
  #loadProblem: string | undefined;
  #isLoaded = false;
  #hasNodeRecords = false;
  #stopWriting: (() => void) | undefined;

  constructor(keyring: Keyring, options: DriverKeyOptions) {
    this.#keyring = keyring;
    this.#options = options;
    this.#file = locateDriverKeys(options.folder, options.intersection);
  }

  /**
   * Adds the stored records to those of the key file. Rejects with an `UnavailableError` if they
   * cannot be read. A damaged file is only reported, because the node supplies its records again.
   */
  async load(): Promise<void> {
    const file = this.#file;
    const { registry } = this.#keyring;
    registry.add(await readStoredRecords(this.#keyring));
    const text = await readAtStartUp({ kind: 'read', file });
    this.#isLoaded = true;
    try {
      registry.add(text === undefined ? [] : parseHostRecords(file, text).records);
    } catch (error) {
      const { message } = error as Error;
      if (!this.#hasNodeRecords) {
        this.#loadProblem = `the driver does not know which keys are revoked until its node has connected: ${message}`;
        this.#options.report(this.#loadProblem);
        return;
      }
    }
    this.#store();
  }

  add(records: readonly string[]): void {
    this.#keyring.registry.add(records);
    this.#hasNodeRecords = true;
    this.#loadProblem = undefined;
    // An unread file may hold a revocation that the node lacks, so it is not replaced.
    if (this.#isLoaded) this.#store();
  }

  #store(): void {
    this.#stopWriting ??= writeHostRecords(this.#keyring.registry, {
      file: this.#file,
      report: this.#options.report,
      onStored: (digest) => {
        this.storedDigest = digest;
        for (const listener of this.#listeners) listener();
      },
    });
  }

  onStored(listener: () => void): void {
    this.#listeners.push(listener);
  }

  close(): void {
    this.#stopWriting?.();
  }

  get hasOperators(): boolean {
    return this.#keyring.hasOperators || this.#loadProblem !== undefined;
  }

  nonce(): string {
    return this.#keyring.nonce();
  }

  findObjection(text: string, proof: string, grant: string | undefined): string | undefined {
    if (this.#loadProblem !== undefined) return this.#loadProblem;
    return findClearObjection(this.#keyring, this.#options.intersection, { text, proof, grant });
  }
}
