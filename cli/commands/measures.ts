/**
 * `greenwave measures`: computes traffic signal performance measures from the high-resolution event
 * logs of any controller. Results are written to standard output or to files, and diagnostics to
 * standard error.
 */

import { InvalidArgumentError, Option } from 'commander';
import type { ReportActivity } from '../../protocol/activity.ts';
import { parseDuration } from '../../protocol/time-span.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import { keepHeapSmall } from '../../runtime/io/small-heap.ts';
import {
  BIN_MINUTES,
  BIN_MINUTES_DEFAULT,
  computeMeasureBatches,
  LATENCY_S_MAX,
  MEASURE_NAMES,
} from '../../studies/measures/compute-measures.ts';
import type { MeasureInfo, MeasureName } from '../../studies/measures/measure.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { durationInRange } from '../options/durations.ts';
import { isLargeInput } from '../output/large-input.ts';
import { withProgress } from '../output/progress.ts';
import {
  createBufferedWriter,
  createCsvWriter,
  createFileWriter,
  createJsonLinesWriter,
  createTableWriter,
  type RowWriter,
} from '../output/row-writers.ts';

interface Options {
  readonly detectors?: string;
  readonly bin: number;
  readonly measure?: readonly MeasureName[];
  readonly fillInMissing?: true;
  readonly yellowRedLatency?: number;
  readonly device?: string;
  readonly output?: string;
  readonly json?: true;
  readonly csv?: true;
}

const NAMES = MEASURE_NAMES.join(', ');

const parseBinMinutes = (text: string): number => {
  const minutes = BIN_MINUTES.find((bin) => bin === parseDuration(text, 'min'));
  if (minutes !== undefined) return minutes;
  throw new InvalidArgumentError(`It must be one of ${BIN_MINUTES.join(', ')}.`);
};

const parseMeasureNames = (
  text: string,
  previous: readonly MeasureName[] = [],
): readonly MeasureName[] => {
  const found = text.split(',').map((name) => MEASURE_NAMES.find((known) => known === name));
  const known = found.filter((measure) => measure !== undefined);
  if (known.length === found.length) return [...previous, ...known];
  throw new InvalidArgumentError(
    `Valid measures are ${NAMES}. List the log files before this option.`,
  );
};

/**
 * Maximum number of table rows shown per measure. There is one limit for the default overview, and
 * a higher one for measures selected with `--measure`.
 */
const ROWS_SHOWN = { overview: 5, chosen: 1_000 };

export const measuresCommand: DocumentedCommand = new DocumentedCommand('measures')
  .argument(
    '<logs...>',
    'event logs in CSV, JSON, Econolite (.dat or .datZ), MAXTIME XML or Parquet format',
  )
  .option(
    '--detectors <file>',
    'detector configuration, which gives the phase and function of each detector',
  )
  .option(
    '--bin <minutes>',
    'length of the aggregation intervals',
    parseBinMinutes,
    BIN_MINUTES_DEFAULT,
  )
  .addOption(
    new Option('--measure <name...>', `measures to compute, from: ${NAMES}`).argParser(
      parseMeasureNames,
    ),
  )
  .option('--fill-in-missing', 'list actuations of zero for the bins in which a detector was idle')
  .option(
    '--yellow-red-latency <seconds>',
    'time by which the Yellow_Red detectors report late (default: 0)',
    durationInRange(0, LATENCY_S_MAX, 's'),
  )
  .option(
    '--device <id>',
    'device id for logs that do not contain one (default: derived from the file name)',
  )
  .option('-o, --output <folder>', 'write one file per measure: CSV, or JSON lines with --json')
  .addOption(new Option('--json', 'print one JSON object per row').conflicts('csv'))
  .option('--csv', 'print the tables as CSV')
  .document({
    notes: [
      'You can pass logs from one or more cabinets, in any order, and they may overlap. ' +
        'Timestamps are in the local time of the cabinet. Standard error reports how each file ' +
        'was read and what was left out. See docs/study/measures.md for the ' +
        'definition of each measure and the format of the detector configuration.',
    ],
    examples: [
      {
        does: 'Show the share of vehicles that arrived on green',
        run: 'greenwave measures examples/event-log/main-street.csv --detectors examples/event-log/detectors.csv --measure arrival_on_green',
        prints: `arrival_on_green: proportion of vehicles that arrived on green
┌─────────────────────┬──────────┬───────┬──────────────────┬─────────────┐
│ TimeStamp           │ DeviceId │ Phase │ Total_Actuations │ Percent_AOG │
├─────────────────────┼──────────┼───────┼──────────────────┼─────────────┤
│ 2026-05-12 08:00:00 │ 12       │ 2     │ 85               │ 0.812       │
│ 2026-05-12 08:15:00 │ 12       │ 2     │ 81               │ 0.877       │
└─────────────────────┴──────────┴───────┴──────────────────┴─────────────┘`,
      },
      {
        does: 'Compute all measures that need no detector data in 30-minute intervals, as CSV',
        run: 'greenwave measures examples/event-log/main-street.csv --bin 30 -o measures',
      },
    ],
    exits: { 0: 'the measures were printed or written' },
  })
  .action((logs: string[], options: Options) =>
    isLargeInput(logs.concat(options.detectors ?? []))
      ? withProgress('reading the logs', (onProgress) => run(logs, options, onProgress))
      : run(logs, options),
  );

const run = async (
  paths: readonly string[],
  options: Options,
  onProgress?: ReportActivity,
): Promise<void> => {
  keepHeapSmall();
  const { measures, batches } = await computeMeasureBatches(
    paths,
    {
      measures: options.measure,
      detectorFile: options.detectors,
      binMinutes: options.bin,
      fillInMissing: options.fillInMissing,
      yellowRedLatencyS: options.yellowRedLatency,
      deviceId: options.device,
      onInfo: printError,
      onWarning: printError,
    },
    onProgress,
  );
  const writer = createRowWriter(options, measures);
  let count = 0;
  for await (const rows of batches) {
    for (const row of rows) writer.write(row);
    count += rows.length;
    onProgress?.(`${count} rows computed`);
  }
  writer.end();
};

const createRowWriter = (
  { output, json, csv, measure }: Options,
  measures: readonly MeasureInfo[],
): RowWriter => {
  if (output !== undefined) return createFileWriter(output, measures, json === true);
  return createBufferedWriter(createPrinter({ isVerbatim: csv === true }), (print) => {
    if (json) return createJsonLinesWriter(print);
    if (csv) return createCsvWriter(print, measures);
    return createTableWriter(print, measures, measure ? ROWS_SHOWN.chosen : ROWS_SHOWN.overview);
  });
};
