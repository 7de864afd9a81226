/**
 * Parses a detector configuration table in CSV, Parquet or JSON format. The rows are kept, so that
 * the columns can be chosen once the devices and channels in the logs are known.
 */
import type { ReportActivity } from '../../../protocol/activity.ts';
import type { Detector } from '../detectors.ts';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { formatCell, isIntegerCell, normaliseDeviceId, parseIntegerCell, quote } from './cells.ts';
import { chooseColumns, describeColumns, isMostly, type Rating } from './column-choice.ts';
import { parsePurposes } from './detector-functions.ts';
import { createDeviceRating, DEVICE_NAMES } from './event-columns.ts';
import { detectTableFormat } from './log-format.ts';
import { assertSize, type LogSource, type Reporter } from './log-source.ts';
import { type Cells, findColumns, type RowBatch, type TableSpec } from './table.ts';

type Column = 'DeviceId' | 'Phase' | 'Function' | 'Parameter' | 'Overlap';

const isIntegerOrEmpty = (cell: string): boolean => cell === '' || isIntegerCell(cell);

const COLUMNS: TableSpec<Column> = {
  names: {
    DeviceId: DEVICE_NAMES,
    Phase: ['Phase', 'PhaseNumber', 'ProtectedPhase', 'ProtectedPhaseNumber', 'CallPhase'],
    Function: [
      'Function',
      'DetectorFunction',
      'DetectionTypes',
      'DetectionType',
      'Purpose',
      'DetectorType',
      'Type',
    ],
    Parameter: [
      'Parameter',
      'DetectorChannel',
      'DetChannel',
      'Channel',
      'DetectorNumber',
      'Detector',
      'DetectorId',
    ],
    Overlap: ['IsProtectedPhaseOverlap', 'Overlap'],
  },
  required: ['Phase', 'Function', 'Parameter'],
  example: 'DeviceId,Phase,Function,Parameter',
  isRow: (line, record) =>
    line('Parameter').some(isIntegerCell) &&
    line('Phase').some(isIntegerOrEmpty) &&
    line('Function').some((cell) => !isIntegerCell(cell) || parsePurposes(cell).length > 0) &&
    // Device ids may be names, but not among numbers.
    (!record('DeviceId').some(isIntegerCell) || line('DeviceId').some(isIntegerOrEmpty)),
};

export const DETECTOR_TABLE_MEGABYTES_MAX = 32;
const SIZE_LIMIT = {
  megabytes: DETECTOR_TABLE_MEGABYTES_MAX,
  kind: 'a detector table',
  remedy: 'check that this is the right file',
};
export const ROWS_MAX = 1_000_000;
/** Channels are bytes. Larger numbers are database keys, or join the signal's id and the channel. */
const CHANNEL_MAX = 255;

interface TableReporter extends Reporter {
  readonly onProgress?: ReportActivity | undefined;
}

const SILENT: TableReporter = { note: () => {} };

export interface DetectorTable {
  readonly name: string;
  readonly format: string;
  readonly batches: readonly RowBatch[];
}

/** What the logs contain, which decides between two columns that fit. */
export interface LogContent {
  readonly devices: ReadonlySet<string>;
  readonly channels: ReadonlySet<number>;
}

/** Reads the rows of a detector table. Throws `LogError` if it is malformed or empty. */
export const readDetectorTable = async (
  source: LogSource,
  reporter = SILENT,
): Promise<DetectorTable> => {
  assertSize(source, SIZE_LIMIT);
  const { name: format, read } = await detectTableFormat(source);
  const batches: RowBatch[] = [];
  const checkRowCount = (rows: number) => {
    if (rows <= ROWS_MAX) return;
    const limit = formatCount(ROWS_MAX, 'detector');
    throw new LogError(`${source.name} exceeds the limit of ${limit}; ${SIZE_LIMIT.remedy}`);
  };
  let count = 0;
  for await (const batch of read(source, { ...COLUMNS, checkRowCount }, reporter)) {
    batches.push(batch);
    count += batch.rows.length;
    checkRowCount(count);
    reporter.onProgress?.(`reading ${source.name}, row ${count}`);
  }
  const detectors = omitTotals(batches, reporter);
  if (detectors.length === 0) throw new LogError(`${source.name} lists no detectors`);
  return { name: source.name, format, batches: detectors };
};

const isTotalLabel = (cell: unknown): boolean =>
  /^((grand )?totals?|sum):?$/i.test(formatCell(cell));

/** Omits empty batches, and the row of totals that a spreadsheet adds below a table. */
const omitTotals = (batches: readonly RowBatch[], { describe }: Reporter): RowBatch[] => {
  const filled = batches.filter(({ rows }) => rows.length > 0);
  const last = filled.at(-1);
  const cells = last?.rows.at(-1) ?? [];
  const isDetector = cells.some((cell) => parsePurposes(cell).length > 0);
  if (!last || isDetector || !cells.some(isTotalLabel)) return filled;
  describe?.('skipped a row of totals');
  const rows = last.rows.slice(0, -1);
  return rows.length > 0 ? filled.with(-1, { ...last, rows }) : filled.slice(0, -1);
};

/** Returns the values of all columns that could hold the device id. */
export const listDeviceIds = ({ batches }: DetectorTable): Set<string> =>
  new Set(
    batches.flatMap(({ header, rows }) =>
      findColumns(header, DEVICE_NAMES).flatMap((k) =>
        rows.map((row) => normaliseDeviceId(row[k])),
      ),
    ),
  );

/** Converts the rows to detectors, one for each function. Throws `LogError`. */
export const toDetectors = (
  { name, batches }: DetectorTable,
  logs?: LogContent,
  { note, describe, onProgress } = SILENT,
): Detector[] => {
  /** Deduplicate rows by their content, because a duplicate row would count each vehicle twice. */
  const detectors = new Map<string, Detector>();
  const ratings = createRatings(logs);
  for (const [header, sameHeader] of groupByHeader(batches)) {
    const sample = { header, rows: sameHeader.flatMap(({ rows }) => rows) };
    const { indexes, warnings } = chooseColumns(sample, COLUMNS, ratings);
    for (const warning of warnings) note(`${name}: ${warning}`);
    for (const phrase of describeColumns(header, indexes)) describe?.(phrase);
    const soleDevice = indexes.DeviceId === undefined ? requireSoleDevice(name, logs) : undefined;
    for (const { rows, locate } of sameHeader) {
      onProgress?.(`checking ${locate(0)}`);
      for (const [k, row] of rows.entries()) {
        const cellOf = (column: Column) => row[indexes[column] ?? -1];
        const device = soleDevice ?? normaliseDeviceId(cellOf('DeviceId'));
        for (const detector of parseRow(device, cellOf, locate(k))) {
          detectors.set(JSON.stringify(detector), detector);
        }
      }
    }
  }
  return [...detectors.values()];
};

/** Parses the detectors in `source`. Throws `LogError` if the table is malformed or empty. */
export const parseDetectors = async (source: LogSource): Promise<Detector[]> =>
  toDetectors(await readDetectorTable(source));

const groupByHeader = (batches: readonly RowBatch[]) => {
  const groups = new Map<string, [header: readonly string[], batches: RowBatch[]]>();
  for (const batch of batches) {
    const key = batch.header.join('\n');
    const group = groups.get(key) ?? [batch.header, []];
    group[1].push(batch);
    groups.set(key, group);
  }
  return groups.values();
};

const createRatings = (logs: LogContent | undefined): Record<Column, Rating> => {
  const count = (values: Cells, test: (value: unknown) => boolean) => values.filter(test).length;
  const isChannel = (value: unknown) => parseIntegerCell(value) <= CHANNEL_MAX;
  const isLogged = (value: unknown) => logs?.channels.has(parseIntegerCell(value)) === true;
  return {
    DeviceId: createDeviceRating(logs?.devices),
    Phase: (values) => Number(isMostly(values, isIntegerCell)),
    Function: (values) => count(values, (value) => parsePurposes(value).length > 0),
    // A few detectors that never occur must not decide, because a detector can be broken.
    Parameter: (values) => Number(isMostly(values, isChannel)) + Number(isMostly(values, isLogged)),
    Overlap: () => 0,
  };
};

/** A table without device ids, such as Utah's table of one location, describes one controller. */
const requireSoleDevice = (file: string, logs: LogContent | undefined): string => {
  const [device, ...others] = logs?.devices ?? [];
  if (device !== undefined && others.length === 0) return device;
  throw new LogError(`${file} has no column DeviceId; add it, or use the logs of one controller`);
};

const parseRow = (
  device: string,
  cellOf: (column: Column) => unknown,
  location: string,
): Detector[] => {
  const requireNumber = (column: Column): number => {
    const value = parseIntegerCell(cellOf(column));
    if (value >= 0) return value;
    throw new LogError(
      `${location}: ${column} must be an integer, but is ${quote(cellOf(column))}; correct the row`,
    );
  };
  if (device === '') throw new LogError(`${location}: DeviceId is empty; fill it in on every row`);
  const text = formatCell(cellOf('Function'));
  // Utah marks the approaches whose number is that of an overlap, which the measures do not cover.
  const isOverlap = /^(true|yes)$/i.test(formatCell(cellOf('Overlap')));
  const purposes = isOverlap ? [] : parsePurposes(text);
  // A detector that no measure uses, such as a count station, needs no phase.
  const hasPhase = purposes.length > 0 || formatCell(cellOf('Phase')) !== '';
  const phase = hasPhase ? requireNumber('Phase') : 0;
  const channel = requireNumber('Parameter');
  const functions = purposes.length > 0 ? purposes : [isOverlap ? `${text} of an overlap` : text];
  return functions.map((purpose) => ({ device, phase, purpose, channel }));
};
