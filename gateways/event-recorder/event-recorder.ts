/**
 * Records the events of one process in a dedicated file. The recorder never blocks on the disk: it
 * passes the new events to the I/O process every two seconds. While writes fail, the last 15
 * minutes of records are buffered in memory. Older records are lost, which shows as a gap in the
 * record counters.
 */

import { randomBytes } from 'node:crypto';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { formatRecord } from '../../formats/event-log/recording/records.ts';
import { describeCause } from '../../runtime/files/system-errors.ts';
import { appendText } from '../../runtime/io/disk.ts';

const RUN_BYTES = 4;
const WRITE_INTERVAL_MS = 2_000;
/**
 * Size at which a log file is rotated. Up to twice this amount stays on disk, which is several days
 * of events at a busy intersection.
 */
const FILE_BYTES_MAX = 16 * 1024 * 1024;
const BUFFERED_RECORDS_MAX = 450;
/**
 * Maximum number of events per record. It limits how many events are lost if a record is truncated.
 */
const EVENTS_IN_RECORD_MAX = 100;
/** Maximum time, in milliseconds, to wait at shutdown for the last events to be written. */
const FLUSH_TIMEOUT_MS = 500;

export interface RecorderOptions {
  readonly file: string;
  /** Returns the log events that were scheduled for a later time and are due at `now`. */
  readonly collectDue: (now: number) => readonly CabinetEvent[];
  /** Called with an error message when writes to the log start to fail. */
  readonly report: (message: string) => void;
}

export interface EventRecorder {
  readonly add: (events: readonly CabinetEvent[]) => void;
  /** Stops recording. Resolves when the remaining events are written or the flush times out. */
  readonly end: () => Promise<void>;
}

export const recordEvents = ({ file, collectDue, report }: RecorderOptions): EventRecorder => {
  // The time would not be unique, because a board can boot with the same one again.
  const run = randomBytes(RUN_BYTES).toString('hex');
  let counter = 0;
  let events: CabinetEvent[] = [];
  let records: string[] = [];
  let writing: Promise<void> | undefined;
  let isFailing = false;

  const collect = () => {
    events.push(...collectDue(Date.now()));
    events.sort((one, other) => one.at - other.at);
    for (let k = 0; k < events.length; k += EVENTS_IN_RECORD_MAX) {
      counter += 1;
      records.push(
        formatRecord({ run, counter, events: events.slice(k, k + EVENTS_IN_RECORD_MAX) }),
      );
    }
    events = [];
    records = records.slice(-BUFFERED_RECORDS_MAX);
  };

  const writeNow = async (): Promise<void> => {
    const written = records;
    try {
      // The leading line break terminates any partial record left by a power failure or a full
      // disk.
      await appendText(file, `\n${written.join('\n')}\n`, FILE_BYTES_MAX);
      records = records.filter((record) => !written.includes(record));
      isFailing = false;
    } catch (error) {
      if (!isFailing)
        report(`cannot write the event log, will retry: ${file}: ${describeCause(error)}`);
      isFailing = true;
    }
  };
  const write = (): void => {
    collect();
    if (writing || records.length === 0) return;
    writing = writeNow().finally(() => {
      writing = undefined;
    });
  };

  const timer = setInterval(write, WRITE_INTERVAL_MS).unref();
  return {
    add: (newEvents) => void events.push(...newEvents),
    end: async () => {
      clearInterval(timer);
      const flush = async () => {
        await writing;
        write();
        await writing;
      };
      await new Promise<void>((resolve) => {
        const timeout = setTimeout(resolve, FLUSH_TIMEOUT_MS);
        void flush().then(() => {
          clearTimeout(timeout);
          resolve();
        });
      });
    },
  };
};
