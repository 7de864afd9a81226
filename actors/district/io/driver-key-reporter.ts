/**
 * Passes a node's key records to its lamp driver, and reports what the driver has stored. A driver
 * without keys has nothing to confirm, and counts as having the node's records. One that is absent,
 * or too old to take records, is never reported.
 */
import type { RecordSet } from '../../../protocol/cluster/key-records.ts';
import type { Deliver } from '../node-bus.ts';

const DIGEST_PATTERN = /^[\w-]{22}$/;

export class DriverKeyReporter {
  readonly #records: RecordSet | undefined;
  readonly #deliver: Deliver;
  #hasNoKeys = false;
  #reported: string | undefined;

  constructor(records: RecordSet | undefined, deliver: Deliver) {
    this.#records = records;
    this.#deliver = deliver;
  }

  pass(port: { setKeyRecords?(records: readonly string[]): void }): void {
    const records = this.#records;
    if (records?.status.root === undefined) return;
    port.setKeyRecords?.(records.records.map(({ text }) => text));
    if (!port.setKeyRecords || this.#hasNoKeys) this.onStored(undefined);
  }

  readonly onStored = (stored: string | undefined): void => {
    this.#hasNoKeys = stored === undefined;
    const digest = stored ?? this.#records?.status.digest ?? '';
    // Peers would reject the node's whole report for a malformed digest.
    if (digest === this.#reported || !DIGEST_PATTERN.test(digest)) return;
    this.#reported = digest;
    this.#deliver({ type: 'lamps.keysStored', digest });
  };
}
