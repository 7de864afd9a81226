/** Opens controller event logs and their detector table from files that the user selects. */
import type { Detector } from '../../formats/event-log/detectors.ts';
import { LogSummary } from '../../formats/event-log/files/log-summary.ts';
import {
  markRepeatedHour,
  RepeatedHourSorter,
} from '../../formats/event-log/files/repeated-hour.ts';
import { withDetectedDateOrder } from '../../formats/event-log/formats/date-order.ts';
import { parseDetectors } from '../../formats/event-log/formats/detector-table.ts';
import { detectLogFormat } from '../../formats/event-log/formats/log-format.ts';
import { createMemorySource, type LogSource } from '../../formats/event-log/formats/log-source.ts';
import { LogError } from '../../formats/event-log/log-error.ts';
import { compareEvents, type LogEvent } from '../../formats/event-log/log-event.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { extractStreets } from '../model/district-view.ts';
import { convertLog, mergeLines } from '../model/event-log/logged-journal.ts';
import { describeSignals } from './event-log-signals.ts';
import { readFileBytes } from './file-bytes.ts';
import { FileSource } from './file-source.ts';

/**
 * Maximum file size of a detector configuration table, in bytes. Even the table for a whole city is
 * smaller.
 */
const DETECTORS_BYTES_MAX = 2_000_000;
/** Maximum number of events to load. A busy cabinet logs about 250,000 events per day. */
const EVENTS_MAX = 2_000_000;

/**
 * Opens event logs as a journal source, with the geometry and the names of a valid district file
 * if there is one. Throws an error with a user-facing message if they cannot be loaded.
 */
export const openEventLogs = async (
  files: readonly File[],
  districtFile?: object,
): Promise<FileSource> => {
  const checked = districtFile && checkDistrict(districtFile);
  const district = checked && 'district' in checked ? checked.district : undefined;
  const detectors: Detector[] = [];
  const all: LogEvent[] = [];
  const summaries: LogSummary[] = [];
  for (const file of files) {
    const source = createMemorySource(file.name, await readFileBytes(file));
    const table = await tryReadDetectors(source);
    if (table) {
      detectors.push(...table);
      continue;
    }
    const read = await readEvents(source);
    const summary = new LogSummary();
    for (const event of read) summary.add(event);
    summaries.push(summary);
    for await (const batch of markRepeatedHour([read], summary.devices)) {
      for (const event of batch) all.push(event);
    }
    if (all.length > EVENTS_MAX) {
      throw new Error('too many events to open in the browser; select fewer hours at a time');
    }
  }
  if (all.length === 0) throw new Error('no events found');
  // The time axis is the time of day, so it has room for only one occurrence of a repeated hour.
  const sorter = new RepeatedHourSorter(summaries.map(({ devices }) => devices));
  const events = sorter
    .sort(all.sort(compareEvents))
    .concat(sorter.release())
    .filter(({ isRepeated }) => !isRepeated);
  const name = files.map((file) => file.name).join(', ');
  const signals = describeSignals(events, detectors, district);
  const logged = new Map(signals.map((one) => [one.intersection.id, convertLog(one)]));
  const intersections = signals.map(({ intersection }) => intersection);
  const links = district?.links.filter(({ from, to }) => logged.has(from) && logged.has(to)) ?? [];
  // The times of a file are local already.
  const streets = {
    ...(district && extractStreets(district)),
    intersections,
    links,
    timeZone: undefined,
  };
  return new FileSource(name, { name, streets, lines: mergeLines(logged.values()) }, logged);
};

/** Parses a detector table. Returns undefined if the file is not a detector table. */
const tryReadDetectors = async (source: LogSource): Promise<Detector[] | undefined> => {
  if (source.byteLength > DETECTORS_BYTES_MAX) return undefined;
  try {
    return await parseDetectors(source);
  } catch (error) {
    if (error instanceof LogError) return undefined;
    throw error;
  }
};

const readEvents = async (source: LogSource): Promise<LogEvent[]> => {
  const { read } = await detectLogFormat(source);
  // If a log does not identify its cabinet, the file name is used as the cabinet id.
  const context = { device: source.name.replace(/\.\w+$/, ''), note: () => {} };
  return withDetectedDateOrder(async (dateOrder) => {
    const events: LogEvent[] = [];
    for await (const batch of read(source, { ...context, dateOrder })) {
      for (const event of batch) events.push(event);
    }
    return events;
  }).then(({ found }) => found);
};
