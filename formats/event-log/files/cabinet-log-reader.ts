/**
 * Reads the event logs that the lamp drivers and nodes of this host write, merged in time order.
 */

import type { CabinetEvent } from '../recording/cabinet-event.ts';
import { LATE_MS_MAX, mergeRecords } from '../recording/merge-records.ts';
import { findOldestEventTime, openCabinetRecords } from './cabinet-files.ts';
import { StartOffsets } from './start-offset.ts';

export class CabinetLogReader {
  /** Maximum delay between an event and its appearance in the log. */
  readonly lateMsMax: number = LATE_MS_MAX;
  readonly #folder: string;
  readonly #startOffsets = new StartOffsets();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Yields batches of events in chronological order. The first events may be older than `sinceMs`.
   */
  async *events(intersection: string, sinceMs: number): AsyncIterable<readonly CabinetEvent[]> {
    const records = await openCabinetRecords(this.#folder, intersection, {
      sinceMs,
      startOffsets: this.#startOffsets,
      note: () => {},
    }).catch((error: NodeJS.ErrnoException) => {
      // No lamp driver on this host has written a log for the intersection.
      if (error.code === 'ENOENT') return [];
      throw error;
    });
    yield* mergeRecords(records);
  }

  /** Returns the time of the oldest event that is retained for an intersection. */
  retainedSince(intersection: string): Promise<number> {
    return findOldestEventTime(this.#folder, intersection);
  }
}
