/** Computes performance measures from event log files. Rows are streamed to limit memory use. */

import { openDetectorFile } from '../../formats/event-log/files/detector-file.ts';
import { mergeLogs } from '../../formats/event-log/files/events-in-order.ts';
import { mergeDeviceContent } from '../../formats/event-log/files/log-summary.ts';
import {
  type EventLogOptions,
  scanLogs,
  toReporter,
} from '../../formats/event-log/files/read-event-logs.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import type { ReportActivity } from '../../protocol/activity.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertOneOf } from '../../runtime/option-checks.ts';
import { MEASURES } from './all-measures.ts';
import { type AggregationSettings, createEventAggregator } from './count-events.ts';
import type { Measure, MeasureInfo, MeasureName, Value } from './measure.ts';
import { findSkipReason, formatGapsWarning, type MeasureInput } from './skip-reasons.ts';

/** Options of {@link computeMeasures}. */
export interface MeasureOptions extends EventLogOptions {
  /** The measures to compute. Default: all. */
  readonly measures?: readonly MeasureName[] | undefined;
  /** The path of the table that maps detectors to phases. Some measures require it. */
  readonly detectorFile?: string | undefined;
  /** The bin length in minutes: 5, 10, 15, 20, 30 or 60. Default: 15. */
  readonly binMinutes?: number | undefined;
  /**
   * If true, `actuations` has a row with a count of zero for each bin in which a detector was idle,
   * as with `fill_in_missing` in `atspm`. Default: false.
   */
  readonly fillInMissing?: boolean | undefined;
  /**
   * The seconds by which `Yellow_Red` detectors report late, from 0 to 10, as
   * `latency_offset_seconds` in `atspm`. Default: 0.
   */
  readonly yellowRedLatencyS?: number | undefined;
}

/** One row of a measure's table. */
export interface MeasureRow {
  readonly measure: MeasureName;
  /** The cells of the row, by column name. */
  readonly values: Readonly<Record<string, Value>>;
}

/** The result of {@link computeMeasures}. */
export interface MeasureResult {
  /**
   * The requested measures that can be computed from the input. Skipped measures are reported to
   * `onWarning`.
   */
  readonly measures: readonly MeasureInfo[];
  /** The rows of all measures. They are computed during iteration, and can be iterated once. */
  readonly rows: AsyncIterable<MeasureRow>;
}

/**
 * The supported bin lengths. Each divides an hour and is a multiple of the 5-minute period used to
 * find gaps in a log.
 */
export const BIN_MINUTES: readonly number[] = [5, 10, 15, 20, 30, 60];
export const BIN_MINUTES_DEFAULT = 15;
export const MEASURE_NAMES: readonly MeasureName[] = MEASURES.map(({ name }) => name);
export const LATENCY_S_MAX = 10;
const DAY_MS = 86_400_000;

/**
 * Computes automated traffic signal performance measures (ATSPM) from event logs, as
 * `greenwave measures` does. Bins in which a log has gaps are omitted, with a warning.
 *
 * @param files - The paths of the logs, in any order and any format that `readEventLogs` reads.
 * @param options - The measures, the detector file and the bin length.
 * @returns The measures that the input supports, and a stream of their rows.
 * @throws `OperatorError` if an option is invalid, a file cannot be read or is malformed, or the
 * logs contain no events.
 * @example
 * ```ts
 * import { computeMeasures } from 'greenwave/event-log';
 *
 * const { rows } = await computeMeasures(['main-street.csv'], { measures: ['terminations'] });
 * for await (const { values } of rows) console.log(values);
 * ```
 */
export const computeMeasures = async (
  files: readonly string[],
  options: MeasureOptions = {},
): Promise<MeasureResult> => {
  const { measures, batches } = await computeMeasureBatches(files, options);
  const flatten = async function* () {
    for await (const rows of batches) for (const row of rows) yield row;
  };
  return { measures, rows: flatten() };
};

interface BatchedResult extends Pick<MeasureResult, 'measures'> {
  readonly batches: AsyncIterable<readonly MeasureRow[]>;
}

/** Like `computeMeasures`, but yields rows in batches, which saves several promises for each row. */
export const computeMeasureBatches = async (
  files: readonly string[],
  options: MeasureOptions,
  onProgress?: ReportActivity,
): Promise<BatchedResult> => {
  const { detectorFile, binMinutes = BIN_MINUTES_DEFAULT, onWarning = () => {} } = options;
  assertOneOf('binMinutes', binMinutes, BIN_MINUTES);
  const { yellowRedLatencyS = 0 } = options;
  if (!(yellowRedLatencyS >= 0 && yellowRedLatencyS <= LATENCY_S_MAX)) {
    throw new OperatorError(
      `yellowRedLatencyS must be from 0 to ${LATENCY_S_MAX}, but is ${yellowRedLatencyS}`,
    );
  }
  const requested = findMeasures(options.measures ?? MEASURE_NAMES);
  const table =
    detectorFile === undefined
      ? undefined
      : await openDetectorFile(detectorFile, options, onProgress);
  onProgress?.('reading the logs');
  const logs = await scanLogs(files, options, table?.devices);
  if (logs.length === 0)
    throw new OperatorError('the logs contain no events; specify other log files');
  const content = mergeDeviceContent(logs);
  const detectors = (await table?.select(content)) ?? [];
  const from = logs.reduce((least, log) => Math.min(least, log.from), Infinity);
  const to = logs.reduce((most, log) => Math.max(most, log.to), -Infinity);
  const input: MeasureInput = {
    detectors,
    file: detectorFile,
    days: (to - from) / DAY_MS,
    devices: new Set(content.keys()),
    codes: new Set(logs.flatMap(({ codes }) => [...codes])),
  };
  const measures = selectSupported(requested, input, onWarning);
  return {
    measures: measures.map(({ name, title, columns }) => ({ name, title, columns: [...columns] })),
    batches: streamRows(mergeLogs(logs, toReporter(options)), {
      measures,
      detectors,
      to,
      binMs: binMinutes * 60_000,
      fillInMissing: options.fillInMissing,
      yellowRedLatencyMs: Math.round(yellowRedLatencyS * 1000),
      onGaps: (device, gaps) => onWarning(`${device}: ${formatGapsWarning(gaps)}`),
    }),
  };
};

const findMeasures = (names: readonly MeasureName[]): Measure[] => {
  for (const name of names) assertOneOf('each measure', name, MEASURE_NAMES);
  return [...new Set(names)].flatMap((name) => MEASURES.filter((measure) => measure.name === name));
};

/** Returns the measures that the input supports, and reports why each other measure is skipped. */
const selectSupported = (
  measures: readonly Measure[],
  input: MeasureInput,
  onWarning: (message: string) => void,
): Measure[] => {
  const reasons = measures.map((measure) => findSkipReason(measure, input));
  for (const reason of new Set(reasons)) {
    if (reason === undefined) continue;
    const names = measures.filter((_, k) => reasons[k] === reason).map(({ name }) => name);
    onWarning(`skipped ${names.join(', ')}: ${reason}`);
  }
  return measures.filter((_, k) => reasons[k] === undefined);
};

async function* streamRows(
  batches: AsyncIterable<readonly LogEvent[]>,
  options: AggregationSettings,
): AsyncGenerator<MeasureRow[]> {
  const pending: MeasureRow[] = [];
  const count = createEventAggregator({
    ...options,
    onRow: ({ name }, values) => pending.push({ measure: name, values }),
  });
  for await (const events of batches) {
    for (const event of events) count.add(event);
    yield pending.splice(0);
  }
  for (const _ of count.endInSteps()) yield pending.splice(0);
}
