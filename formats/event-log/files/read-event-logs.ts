/** Reads the event log files of any number of controllers as one ordered stream of events. */
import type { Reporter } from '../formats/log-source.ts';
import { mergeLogs } from './events-in-order.ts';
import { CACHE_BYTES, type ScannedLog, scanLog } from './log-scan.ts';
import { withReadErrors } from './read-errors.ts';

/** One event in the high-resolution log of a signal controller. */
export interface ControllerEvent {
  /**
   * The local time at the intersection: a Unix timestamp in milliseconds plus the UTC offset. Read
   * it with the UTC methods of `Date`. It goes back by an hour at the end of daylight saving time.
   */
  readonly timestampMs: number;
  /** The id of the controller. */
  readonly deviceId: string;
  /** The event code in the Indiana enumerations, such as 1 for the start of green. */
  readonly eventCode: number;
  /** The phase, overlap, detector channel or value that the event refers to. */
  readonly parameter: number;
}

/** Options of {@link readEventLogs}. */
export interface EventLogOptions {
  /** The controller id for logs that contain none. Default: derived from the file name. */
  readonly deviceId?: string | undefined;
  /** Called with a warning about any data that is skipped. Default: warnings are discarded. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /**
   * Called with a line for each file that says how it was read: its format, its columns and its
   * content. Also called with the number of duplicate events. Default: the lines are discarded.
   */
  readonly onInfo?: ((message: string) => void) | undefined;
}

export const toReporter = ({ onWarning = () => {}, onInfo }: EventLogOptions): Reporter => {
  return { note: onWarning, describe: onInfo };
};

/** Validates each log, and returns those that contain events. Throws `OperatorError`. */
export const scanLogs = async (
  files: readonly string[],
  { deviceId, onWarning = () => {}, onInfo }: EventLogOptions,
  knownDevices?: ReadonlySet<string>,
): Promise<ScannedLog[]> => {
  const logs: ScannedLog[] = [];
  let cacheBytes = CACHE_BYTES;
  for (const file of files) {
    const log = await withReadErrors(file, () =>
      scanLog(file, { device: deviceId, note: onWarning, knownDevices, cacheBytes }),
    );
    if (log.devices.size === 0) {
      onWarning(`${file} has no events`);
      continue;
    }
    logs.push(log);
    cacheBytes -= log.cachedBytes;
    onInfo?.(log.description);
  }
  return logs;
};

/**
 * Reads high-resolution event logs in CSV, JSON, Econolite (`.dat`, `.datZ`), MAXTIME XML or
 * Parquet format. All files are validated before the first event is yielded.
 *
 * @param files - The paths of the logs, in any order. Logs may overlap.
 * @param options - The default controller id, and callbacks for messages.
 * @returns The events of all logs in chronological order, without duplicates.
 * @throws `OperatorError` during iteration if a file cannot be read or is malformed.
 * @example
 * ```ts
 * import { readEventLogs } from 'greenwave/event-log';
 *
 * for await (const event of readEventLogs(['main-street.csv'])) console.log(event.eventCode);
 * ```
 */
export async function* readEventLogs(
  files: readonly string[],
  options: EventLogOptions = {},
): AsyncIterable<ControllerEvent> {
  for await (const events of mergeLogs(await scanLogs(files, options), toReporter(options))) {
    for (const { at, device, code, parameter } of events) {
      yield { timestampMs: at, deviceId: device, eventCode: code, parameter };
    }
  }
}
