/**
 * Keeps the events of one process in a file of its own. It never waits for the disk: every two
 * seconds the I/O process is given what has come. While the disk takes nothing, the last quarter of
 * an hour waits in memory; what is older is lost, and shows as a gap in the counters.
 */

import { causeOf } from '../../../runtime/files/system-errors.ts';
import { appendText } from '../../../runtime/io/disk.ts';
import type { CabinetEvent } from '../recording/cabinet-event.ts';
import { recordText } from '../recording/records.ts';

const WRITE_MS = 2_000;
/** Up to twice as much stays on the disk: some days of a busy intersection. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;
const RECORDS_WAITING_MAX = 450;
/** A longer record would cost more when it is cut off. */
const EVENTS_IN_RECORD_MAX = 100;
/** How long the end of a process waits for its last events. In milliseconds. */
const END_MS_MAX = 500;

export interface RecorderOptions {
  readonly file: string;
  /** What is over by now without a reason from outside. */
  readonly passed: (now: number) => readonly CabinetEvent[];
  /** Is told when the disk begins to refuse the log. */
  readonly report: (message: string) => void;
}

export interface EventRecorder {
  readonly add: (events: readonly CabinetEvent[]) => void;
  /** Resolves when the last events are written, or cannot be in time. */
  readonly end: () => Promise<void>;
}

export const recordEvents = ({ file, passed, report }: RecorderOptions): EventRecorder => {
  const run = Date.now().toString(36);
  let counter = 0;
  let events: CabinetEvent[] = [];
  let records: string[] = [];
  let writing: Promise<void> | undefined;
  let isRefused = false;

  const collect = () => {
    events.push(...passed(Date.now()));
    events.sort((one, other) => one.at - other.at);
    for (let k = 0; k < events.length; k += EVENTS_IN_RECORD_MAX) {
      counter += 1;
      records.push(recordText({ run, counter, events: events.slice(k, k + EVENTS_IN_RECORD_MAX) }));
    }
    events = [];
    records = records.slice(-RECORDS_WAITING_MAX);
  };

  const writeNow = async (): Promise<void> => {
    const written = records;
    try {
      // What a power cut or a full disk has left of a record ends at the first line break.
      await appendText(file, `\n${written.join('\n')}\n`, FILE_BYTES_MAX);
      records = records.filter((record) => !written.includes(record));
      isRefused = false;
    } catch (error) {
      if (!isRefused) report(`the event log is not written for now: ${file}: ${causeOf(error)}`);
      isRefused = true;
    }
  };
  const write = (): void => {
    collect();
    if (writing || records.length === 0) return;
    writing = writeNow().finally(() => {
      writing = undefined;
    });
  };

  const timer = setInterval(write, WRITE_MS).unref();
  return {
    add: (more) => void events.push(...more),
    end: async () => {
      clearInterval(timer);
      const all = async () => {
        await writing;
        write();
        await writing;
      };
      await new Promise<void>((resolve) => {
        const limit = setTimeout(resolve, END_MS_MAX);
        void all().then(() => {
          clearTimeout(limit);
          resolve();
        });
      });
    },
  };
};
