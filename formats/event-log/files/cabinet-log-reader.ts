/**
 * Reads each event that the lamp drivers and nodes of this host write exactly once. The reader's
 * place is a record of each process, and not a time, because the host's clock can go back.
 */

import type { CabinetEvent } from '../recording/cabinet-event.ts';
import { LATE_MS_MAX } from '../recording/merge-records.ts';
import type { CabinetRecord } from '../recording/records.ts';
import { findOldestEventTime, listWriters, openWriterRecords } from './cabinet-files.ts';
import { StartOffsets } from './start-offset.ts';

/** A power cut can take the last records from the disk after they have been read. */
const UNSYNCED_MS_MAX = 10 * 60_000;

/** The last record that was read from a process, and the time of its last event. */
interface Bookmark {
  readonly writer: string;
  readonly run: string;
  readonly counter: number;
  readonly atMs: number;
}

interface Request {
  readonly bookmarks: readonly Bookmark[];
  /** Where a process without a bookmark is read from. */
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly eventsMax: number;
}

interface Batch {
  /** In time order. */
  readonly events: readonly CabinetEvent[];
  readonly bookmarks: Bookmark[];
  /** No unread event is earlier than this, unless the clock goes back. */
  readonly untilMs: number;
}

const timesOf = ({ events }: CabinetRecord): number[] => events.map(({ at }) => at);

export class CabinetLogReader {
  readonly #folder: string;
  readonly #startOffsets = new StartOffsets();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the next whole records. Each process has an equal share of `eventsMax`. */
  async read(intersection: string, request: Request): Promise<Batch> {
    const writers = await listWriters(this.#folder, intersection).catch(
      (error: NodeJS.ErrnoException) => {
        // No lamp driver on this host has written a log for the intersection.
        if (error.code === 'ENOENT') return [];
        throw error;
      },
    );
    const events: CabinetEvent[] = [];
    const bookmarks: Bookmark[] = [];
    let endMs = request.nowMs;
    for (const { writer, paths } of writers) {
      let bookmark = request.bookmarks.find((one) => one.writer === writer);
      let room = request.eventsMax / writers.length;
      for await (const record of this.#readUnread(paths, bookmark, request.sinceMs)) {
        const { run, counter } = record;
        if (room < record.events.length) {
          endMs = Math.min(endMs, ...timesOf(record));
          break;
        }
        room -= record.events.length;
        events.push(...record.events);
        bookmark = { writer, run, counter, atMs: Math.max(...timesOf(record)) };
      }
      if (bookmark) bookmarks.push(bookmark);
    }
    events.sort((one, other) => one.at - other.at);
    return { events, bookmarks, untilMs: endMs - LATE_MS_MAX };
  }

  /** Returns the time of the oldest event that is retained for an intersection. */
  retainedSince(intersection: string): Promise<number> {
    return findOldestEventTime(this.#folder, intersection);
  }

  async *#readUnread(
    paths: readonly string[],
    bookmark: Bookmark | undefined,
    sinceMs: number,
  ): AsyncGenerator<CabinetRecord> {
    const options = { startOffsets: this.#startOffsets, note: () => {} };
    if (bookmark) {
      const tail = { ...options, sinceMs: bookmark.atMs - UNSYNCED_MS_MAX, isTail: true };
      let isFound = false;
      for await (const record of await openWriterRecords(paths, tail)) {
        const isSameRun = record.run === bookmark.run;
        isFound ||= isSameRun;
        if (isSameRun ? record.counter > bookmark.counter : isFound) yield record;
      }
      if (isFound) return;
    }
    const fromMs = bookmark ? bookmark.atMs + 1 : sinceMs;
    for await (const record of await openWriterRecords(paths, { ...options, sinceMs: fromMs })) {
      const events = record.events.filter(({ at }) => at >= fromMs);
      if (events.length > 0) yield { ...record, events };
    }
  }
}
