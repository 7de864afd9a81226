/**
 * Scans each log once before any measure is computed. The scan reports errors before any result is
 * printed, and finds each log's time range, so that the logs can be merged chronologically
 * regardless of file order. The events are cached if they fit; otherwise the log is read again.
 */

import { DETECTOR_ON, GREEN } from '../event-codes.ts';
import { withDetectedDateOrder } from '../formats/date-order.ts';
import { detectLogFormat } from '../formats/log-format.ts';
import type { LogReader, ReaderContext } from '../formats/log-source.ts';
import { LogError } from '../log-error.ts';
import type { LogEvent } from '../log-event.ts';
import { formatCount, formatDistinct, formatTime } from '../message-text.ts';
import { sortByTime, UNSORTED_EVENTS_MAX } from './event-sorter.ts';
import { createLogOpener, deviceIdFromPath, type LogOpener } from './log-file.ts';
import { type DeviceSummary, LogSummary } from './log-summary.ts';
import { PackedEvents } from './packed-events.ts';
import { markRepeatedHour } from './repeated-hour.ts';

/** A validated log with its time range, devices and event codes. The log may contain no events. */
export interface ScannedLog {
  readonly from: number;
  readonly to: number;
  readonly devices: ReadonlyMap<string, DeviceSummary>;
  readonly codes: ReadonlySet<number>;
  /** One line that says how the log was read and what it contains. */
  readonly description: string;
  /** The size of the cached events, or 0 if the log is read again. */
  readonly cachedBytes: number;
  /** Yields the events in chronological order. */
  readonly events: () => AsyncIterable<readonly LogEvent[]>;
}

export interface ScanOptions {
  /** The device id for logs that contain none. Default: derived from the file name. */
  readonly device?: string | undefined;
  /** The device ids in the detector table, which decide between two columns of ids. */
  readonly knownDevices?: ReadonlySet<string> | undefined;
  /** The space that is left in the cache. Default: all of it. */
  readonly cacheBytes?: number;
  readonly note: (text: string) => void;
}

/** The size of the cache for all logs together. It holds about four million events. */
export const CACHE_BYTES = 16 * 1024 ** 2;

/** With this many events, times in whole seconds or minutes are no coincidence. */
const COARSE_EVENTS_MIN = 20;

/** Validates and summarises one log. Throws `LogError` and file system errors. */
export const scanLog = async (path: string, options: ScanOptions): Promise<ScannedLog> => {
  // A log is read again if its dates turn out to be day-first, which would repeat the messages.
  const [notes, phrases] = [new Set<string>(), new Set<string>()];
  const note = (text: string) => {
    if (!notes.has(text)) options.note(text);
    notes.add(text);
  };
  const open = await createLogOpener(path);
  const source = await open(note);
  const { name: format, read } = await detectLogFormat(source);
  const context = {
    device: options.device ?? deviceIdFromPath(path),
    knownDevices: options.knownDevices,
  };
  const describe = (phrase: string) => void phrases.add(phrase);
  const { found, dateOrder } = await withDetectedDateOrder((order) =>
    summarise(path, read(source, { ...context, dateOrder: order, note, describe }), options),
  );
  const { summary, cache } = found;
  if (hasLostSeconds(summary)) {
    throw new LogError(
      `${path} has lost its seconds, because all times are whole minutes; export the log again, and do not save it with a spreadsheet`,
    );
  }
  const readAgain = createRereader(open, read, { ...context, dateOrder }, cache);
  const { from, to, devices, codes, isSorted } = summary;
  return {
    from,
    to,
    devices,
    codes,
    cachedBytes: cache?.byteLength ?? 0,
    description: [`${path}: read as ${format}`, ...phrases, ...describeContent(summary)].join('; '),
    events: isSorted ? readAgain : createSorter(readAgain, summary),
  };
};

// These two are not closures in `scanLog`, where they would keep the opened source in memory.
const createRereader = (
  open: LogOpener,
  read: LogReader,
  context: Omit<ReaderContext, 'note'>,
  cache: PackedEvents | undefined,
) =>
  async function* (): AsyncGenerator<readonly LogEvent[]> {
    const ignore = () => {};
    yield* cache?.batches() ?? read(await open(ignore), { ...context, note: ignore });
  };

const createSorter =
  (events: ScannedLog['events'], { devices }: LogSummary) =>
  () =>
    sortByTime(markRepeatedHour(events(), devices));

const summarise = async (
  path: string,
  batches: AsyncIterable<readonly LogEvent[]>,
  { cacheBytes = CACHE_BYTES }: ScanOptions,
) => {
  const summary = new LogSummary();
  let cache: PackedEvents | undefined = new PackedEvents();
  for await (const batch of batches) {
    for (const event of batch) {
      summary.add(event);
      cache?.add(event);
    }
    if (cache && cache.byteLength > cacheBytes) cache = undefined;
    if (summary.isSorted || summary.count <= UNSORTED_EVENTS_MAX) continue;
    throw new LogError(
      `${path} exceeds the limit of ${formatCount(UNSORTED_EVENTS_MAX, 'event')} for a log that ` +
        'is not sorted by time; sort it, or split it into several files',
    );
  }
  return { summary, cache };
};

/** A log of plan changes is in whole minutes too, but it has no greens and no actuations. */
const hasLostSeconds = ({ resolutionMs, count, from, to, codes }: LogSummary): boolean => {
  if (!codes.has(GREEN) && !codes.has(DETECTOR_ON)) return false;
  const minutes = (to - from) / 60_000 + 1;
  return resolutionMs === 60_000 && count >= COARSE_EVENTS_MIN && count > 2 * minutes;
};

const describeContent = ({ count, devices, from, to, resolutionMs }: LogSummary): string[] => {
  if (count === 0) return [];
  const owners = `${devices.size === 1 ? 'device' : 'devices'} ${formatDistinct(devices.keys())}`;
  const isCoarse = resolutionMs > 1 && count >= COARSE_EVENTS_MIN;
  return [
    `${formatCount(count, 'event')} of ${owners} from ${formatTime(from)} to ${formatTime(to)}`,
    ...(isCoarse ? ['the times have no tenths of a second'] : []),
  ];
};
