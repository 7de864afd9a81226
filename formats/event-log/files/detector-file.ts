/** Reads a detector configuration file, and reports the detectors that yield no results. */
import type { ReportActivity } from '../../../protocol/activity.ts';
import { MEGABYTE } from '../../../protocol/file-limits.ts';
import { type Detector, PURPOSES } from '../detectors.ts';
import { quote } from '../formats/cells.ts';
import {
  DETECTOR_TABLE_MEGABYTES_MAX,
  listDeviceIds,
  parseDetectors,
  readDetectorTable,
  toDetectors,
} from '../formats/detector-table.ts';
import { formatCount, formatDistinct } from '../message-text.ts';
import { createLogOpener } from './log-file.ts';
import type { DeviceContent } from './log-summary.ts';
import { withReadErrors } from './read-errors.ts';
import type { EventLogOptions } from './read-event-logs.ts';

type Logs = ReadonlyMap<string, DeviceContent>;

/** Reads the detectors in the file at `path`. Throws `LogError`, `TextFileError` and file system errors. */
export const readDetectors = async (path: string): Promise<Detector[]> => {
  const open = await createLogOpener(path, DETECTOR_TABLE_MEGABYTES_MAX * MEGABYTE);
  return parseDetectors(await open(() => {}));
};

export interface DetectorFile {
  /** The values of all columns that could hold the device id. */
  readonly devices: ReadonlySet<string>;
  /** Returns the detectors, from the columns that best match the logs. Throws `OperatorError`. */
  readonly select: (logs: Logs) => Promise<Detector[]>;
}

/** Reads the rows of a detector file. Throws `OperatorError`. */
export const openDetectorFile = async (
  path: string,
  { onWarning: note = () => {}, onInfo }: EventLogOptions,
  onProgress?: ReportActivity,
): Promise<DetectorFile> => {
  const phrases = new Set<string>();
  const reporter = { note, describe: (phrase: string) => void phrases.add(phrase), onProgress };
  const table = await withReadErrors(path, async () => {
    const open = await createLogOpener(path, DETECTOR_TABLE_MEGABYTES_MAX * MEGABYTE);
    return readDetectorTable(await open(note), reporter);
  });
  const select = async (logs: Logs) => {
    const channels = new Set([...logs.values()].flatMap((content) => [...content.channels]));
    const detectors = toDetectors(table, { devices: new Set(logs.keys()), channels }, reporter);
    const content = describeContent(detectors, logs);
    onInfo?.([`${path}: read as ${table.format}`, ...phrases, ...content].join('; '));
    for (const warning of listWarnings(detectors, logs, onProgress)) note(`${path} ${warning}`);
    return detectors;
  };
  return {
    devices: listDeviceIds(table),
    select: (logs) => withReadErrors(path, () => select(logs)),
  };
};

const isUsed = ({ purpose }: Detector): boolean => PURPOSES.some((known) => known === purpose);

const describeContent = (detectors: readonly Detector[], logs: Logs): string[] => {
  const own = detectors.filter(({ device }) => logs.has(device));
  const others = detectors.filter(({ device }) => !logs.has(device)).map(({ device }) => device);
  const counts = PURPOSES.map(
    (purpose) => `${own.filter((detector) => detector.purpose === purpose).length} ${purpose}`,
  );
  return [
    `${counts.join(', ')} detectors`,
    ...(others.length > 0 ? [`no logs for ${formatDistinct(others)}`] : []),
  ];
};

const listWarnings = (
  detectors: readonly Detector[],
  logs: Logs,
  onProgress?: ReportActivity,
): string[] => {
  const own = detectors.filter(({ device }) => logs.has(device));
  if (own.length === 0) return [];
  const configured = new Set(own.map(({ device }) => device));
  const uncovered = [...logs.keys()].filter((device) => !configured.has(device));
  const unused = own.filter((detector) => !isUsed(detector));
  const used = own.filter(isUsed);
  const silent = used.filter(({ device, channel }) => !logs.get(device)?.channels.has(channel));
  const neverGreen = used.filter(({ device, phase }) => !logs.get(device)?.phases.has(phase));
  return [
    uncovered.length > 0 &&
      `lists no detectors for ${formatDistinct(uncovered)}; ` +
        'measures that require detectors are skipped for those devices',
    unused.length > 0 &&
      `lists ${formatCount(unused.length, 'detector')} with a function that no measure uses ` +
        `(${formatDistinct(unused.map(({ purpose }) => quote(purpose)))}): ${formatDetectors(unused, onProgress)}; ` +
        `the measures use ${PURPOSES.join(', ')}`,
    silent.length > 0 &&
      `lists detectors that never occur in the logs: ${formatDetectors(silent, onProgress)}`,
    neverGreen.length > 0 &&
      `lists detectors whose phase is never green in the logs: ${formatDetectors(neverGreen, onProgress)}`,
  ].filter((warning) => warning !== false);
};

const formatDetectors = (detectors: readonly Detector[], onProgress?: ReportActivity): string =>
  formatDistinct(
    detectors.values().map(({ device, channel, phase }) => {
      onProgress?.('comparing the detectors with the logs');
      return `channel ${channel} of ${device} (phase ${phase})`;
    }),
  );
