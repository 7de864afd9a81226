/**
 * Reads what earlier runs of a lamp driver have stored: the latch, the last description, the
 * command record and the key records. The lamps cannot wait for a slow or unreadable disk, so the
 * driver then starts without them, shows the latch display, and continues when they have been read.
 */
import type { DescriptionSource } from '../../../cabinet/description-loader.ts';
import { latchFile } from '../../../cabinet/file-latch.ts';
import type { Latch, StartUpRead } from '../../../cabinet/latch.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { retryUntilAvailable } from '../../start-up-retry.ts';
import { createDiskLatch } from '../io/disk-latch.ts';
import { DriverCommandRecord, type RecordedLamps } from './driver-command-record.ts';
import { createDescriptions, type DescriptionOptions } from './driver-descriptions.ts';
import type { DriverKeyring } from './driver-keys.ts';

/** How long the start of a driver waits for the disk. A later answer still counts. */
const READ_WAIT_MS = 4_000;
const LATE_CAUSE = `the disk or the I/O process has not answered within ${READ_WAIT_MS / 1000} s`;

interface StoredStateOptions extends Omit<DescriptionOptions, 'realIn'> {
  /** Undefined if the lamps are simulated. */
  readonly real: RecordedLamps | undefined;
  readonly keys: DriverKeyring | undefined;
  /** Receives the failures that do not keep the driver from showing green. */
  readonly reportFileError: (message: string) => void;
  /** Ends the retries. */
  readonly signal: AbortSignal;
}

export class DriverStoredState implements StartUpRead {
  readonly latch: Latch;
  readonly descriptions: DescriptionSource;
  /** Simulated lamps have none. */
  readonly commands: DriverCommandRecord | undefined;
  unread: string | undefined;
  readonly #options: StoredStateOptions;
  readonly #load: () => Promise<void>;
  #listener = () => {};

  constructor(intersection: Intersection, options: StoredStateOptions) {
    const { folder, real, keys, reportFileError: report } = options;
    const latch = createDiskLatch(latchFile(folder, intersection.id));
    const descriptions = createDescriptions(intersection, {
      ...options,
      realIn: real?.district,
      report,
    });
    this.descriptions = descriptions;
    this.commands = real && new DriverCommandRecord(real, latch, report);
    this.latch = this.commands?.latch ?? latch;
    this.#options = options;
    this.#load = async () => {
      await latch.load();
      await keys?.load();
      await this.commands?.load();
      await descriptions.load();
    };
  }

  /** Resolves when everything has been read, or when `unread` says why it has not. */
  read(): Promise<void> {
    const { report, signal } = this.#options;
    return new Promise((resolve) => {
      const update = (unread: string | undefined) => {
        clearTimeout(timer);
        this.unread = unread;
        if (unread !== undefined) report(unread);
        this.#listener();
        resolve();
      };
      const onUnavailable = (cause: string) =>
        update(`no green until the latch and the key records have been read: ${cause}`);
      const timer = setTimeout(() => onUnavailable(LATE_CAUSE), READ_WAIT_MS);
      void retryUntilAvailable(this.#load, { onUnavailable, signal }).then(() => {
        if (!signal.aborted) update(undefined);
      });
    });
  }

  onChange(listener: () => void): void {
    this.#listener = listener;
  }
}
