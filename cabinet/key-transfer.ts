/**
 * Carries the district's key records from a node to its lamp driver, as one stream with a newline
 * after each record. The stream is sent in small parts, each after the previous one is acknowledged,
 * so that neither the socket nor the verification of signatures delays a lamp sequence.
 */
import { KEY_PART_CHARS_MAX } from '../protocol/cabinet/lamp-driver-lines.ts';
import { RECORD_CHARS_MAX } from '../protocol/cluster/key-records.ts';

const SEPARATOR = '\n';

/** The key records of a lamp driver, which verifies and stores them itself. */
export interface DriverKeys {
  /** The digest of the records that are stored durably. Undefined until any are. */
  readonly storedDigest: string | undefined;
  add(records: readonly string[]): void;
  /** Calls `listener` after each change of `storedDigest`. */
  onStored(listener: () => void): void;
}

/** The node's end. Every connection carries all records, because the driver may be another one. */
export class KeySender {
  readonly #write: (text: string) => boolean;
  #records: readonly string[] | undefined;
  #queued = new Set<string>();
  #unsent = '';
  #link: 'closed' | 'opened' | 'idle' | 'waiting' = 'closed';

  /** @param write Sends a part, and returns false if it could not. */
  constructor(write: (text: string) => boolean) {
    this.#write = write;
  }

  setRecords(records: readonly string[]): void {
    this.#records = records;
    this.flush();
  }

  open(): void {
    this.#link = 'opened';
    this.flush();
  }

  close(): void {
    this.#link = 'closed';
    this.#queued = new Set();
    this.#unsent = '';
  }

  acknowledge(): void {
    if (this.#link === 'waiting') this.#link = 'idle';
    this.flush();
  }

  /** Sends the next part. The first one is sent even if it is empty, to get the driver's digest. */
  flush(): void {
    if (!this.#records || this.#link === 'closed' || this.#link === 'waiting') return;
    if (this.#unsent === '' && this.#queued.size < this.#records.length) {
      const added = this.#records.filter((record) => !this.#queued.has(record));
      this.#queued = new Set(this.#records);
      this.#unsent = added.map((record) => record + SEPARATOR).join('');
    }
    if (this.#unsent === '' && this.#link === 'idle') return;
    if (!this.#write(this.#unsent.slice(0, KEY_PART_CHARS_MAX))) return;
    this.#unsent = this.#unsent.slice(KEY_PART_CHARS_MAX);
    this.#link = 'waiting';
  }
}

/** Returns the records that a part completes, and the beginning of the next record. */
export const splitRecords = (begun: string, part: string) => {
  const records = (begun + part).split(SEPARATOR);
  const rest = records.pop() ?? '';
  // A record that is too long is invalid, so its text need not be kept.
  return { records, begun: rest.length > RECORD_CHARS_MAX ? '' : rest };
};
