/**
 * Scans each log once before any measure is computed. The scan reports errors before any result is
 * printed, and finds each log's time range, so that the logs can be merged chronologically
 * regardless of file order.
 */

import { withDetectedDateOrder } from '../formats/date-order.ts';
import { detectReader } from '../formats/log-format.ts';
import type { LogEvent } from '../log-event.ts';
import { createLogOpener, deviceIdFromPath } from './log-file.ts';

/** A validated log with its time range, devices and event codes. The log may contain no events. */
export interface ScannedLog {
  readonly from: number;
  readonly to: number;
  readonly devices: ReadonlySet<string>;
  readonly codes: ReadonlySet<number>;
  /** Reads the log again, and yields its events in chronological order. */
  readonly events: () => AsyncIterable<readonly LogEvent[]>;
}

export interface ScanOptions {
  /** The device id for logs that contain none. Default: derived from the file name. */
  readonly device?: string | undefined;
  readonly note: (text: string) => void;
}

/** Validates and summarises one log. Throws `LogError` and file system errors. */
export const scanLog = async (path: string, { device, note }: ScanOptions): Promise<ScannedLog> => {
  const open = await createLogOpener(path);
  const source = await open(note);
  const read = await detectReader(source);
  const context = { device: device ?? deviceIdFromPath(path), note };
  const { found: summary, dateOrder } = await withDetectedDateOrder((order) =>
    summarise(read(source, { ...context, dateOrder: order })),
  );
  // Reopen the log for the second pass, so that its content is not held in memory in between.
  const reread = async function* () {
    const ignore = () => {};
    yield* read(await open(ignore), { ...context, dateOrder, note: ignore });
  };
  return { ...summary, events: summary.isSorted ? reread : () => sortByTime(reread()) };
};

const summarise = async (batches: AsyncIterable<readonly LogEvent[]>) => {
  const devices = new Set<string>();
  const codes = new Set<number>();
  let [from, to, last, isSorted] = [Infinity, -Infinity, -Infinity, true];
  for await (const batch of batches) {
    for (const { at, device, code } of batch) {
      if (at < last) isSorted = false;
      last = at;
      if (at < from) from = at;
      if (at > to) to = at;
      devices.add(device);
      codes.add(code);
    }
  }
  return { devices, codes, from, to, isSorted };
};

/** Sorts an unordered log by time. Loads the whole log into memory. */
async function* sortByTime(
  batches: AsyncIterable<readonly LogEvent[]>,
): AsyncGenerator<LogEvent[]> {
  const events: LogEvent[] = [];
  for await (const batch of batches) for (const event of batch) events.push(event);
  yield events.sort((one, other) => one.at - other.at);
}
