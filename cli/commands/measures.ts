/**
 * `greenwave measures`: computes performance measures of traffic signals from the high-resolution
 * event logs of any controller. Results go to standard output or to files, all remarks to standard
 * error.
 */
import { InvalidArgumentError, Option } from 'commander';
import {
  BIN_MINUTES,
  BIN_MINUTES_DEFAULT,
  computeMeasures,
  MEASURE_NAMES,
} from '../../integrations/event-log/measures/compute-measures.ts';
import type { MeasureInfo, MeasureName } from '../../integrations/event-log/measures/measure.ts';
import { complain } from '../../runtime/io/live-output.ts';
import { printer } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { type RowOutlet, toCsv, toFiles, toJsonLines, toTables } from '../output/row-outlet.ts';

interface Options {
  readonly detectors?: string;
  readonly bin: number;
  readonly measure?: readonly MeasureName[];
  readonly device?: string;
  readonly output?: string;
  readonly json?: true;
  readonly csv?: true;
}

const NAMES = MEASURE_NAMES.join(', ');

const binMinutes = (text: string): number => {
  const minutes = BIN_MINUTES.find((bin) => `${bin}` === text);
  if (minutes !== undefined) return minutes;
  throw new InvalidArgumentError(`It must be one of ${BIN_MINUTES.join(', ')}.`);
};

const measuresNamed = (
  text: string,
  before: readonly MeasureName[] = [],
): readonly MeasureName[] => {
  const found = text.split(',').map((name) => MEASURE_NAMES.find((known) => known === name));
  const known = found.filter((measure) => measure !== undefined);
  if (known.length === found.length) return [...before, ...known];
  throw new InvalidArgumentError(`There are ${NAMES}. Logs stand before this option.`);
};

/** How many rows people see of each measure: an overview of all, or the ones that they chose. */
const ROWS_SHOWN = { overview: 5, chosen: 1_000 };

export const measuresCommand: DocumentedCommand = new DocumentedCommand('measures')
  .argument('<logs...>', 'event logs: CSV, Econolite .dat or .datZ, MAXTIME XML, Parquet')
  .option('--detectors <file>', 'which detector serves which phase, and as what')
  .option('--bin <minutes>', 'length of the intervals', binMinutes, BIN_MINUTES_DEFAULT)
  .addOption(
    new Option('--measure <name...>', `only these: some of ${NAMES}`).argParser(measuresNamed),
  )
  .option('--device <id>', 'the cabinet of logs that name none (default: by the name of the file)')
  .option('-o, --output <folder>', 'write a file for each measure: CSV, or JSON lines with --json')
  .addOption(new Option('--json', 'print a JSON object a row').conflicts('csv'))
  .option('--csv', 'print tables for spreadsheets')
  .document({
    notes: [
      'Logs of one or more cabinets may be given in any order, and may overlap. Times are those of the cabinet’s clock. docs/measures.md says what each measure means, and how the file of detectors is made.',
    ],
    examples: [
      {
        does: 'See which share of vehicles came on green',
        run: 'greenwave measures examples/event-log/main-street.csv --detectors examples/event-log/detectors.csv --measure arrival_on_green',
        prints: `arrival_on_green: share of vehicles that came on green
┌─────────────────────┬──────────┬───────┬──────────────────┬─────────────┐
│ TimeStamp           │ DeviceId │ Phase │ Total_Actuations │ Percent_AOG │
├─────────────────────┼──────────┼───────┼──────────────────┼─────────────┤
│ 2026-05-12 08:00:00 │ 12       │ 2     │ 85               │ 0.812       │
│ 2026-05-12 08:15:00 │ 12       │ 2     │ 81               │ 0.877       │
└─────────────────────┴──────────┴───────┴──────────────────┴─────────────┘`,
      },
      {
        does: 'Write all measures that need no detectors as CSV, by the half hour',
        run: 'greenwave measures examples/event-log/main-street.csv --bin 30 -o measures',
      },
    ],
    exits: { 0: 'the measures are printed or written' },
  })
  .action((logs: string[], options: Options) => run(logs, options));

const run = async (paths: readonly string[], options: Options): Promise<void> => {
  const { measures, rows } = await computeMeasures(paths, {
    measures: options.measure,
    detectorFile: options.detectors,
    binMinutes: options.bin,
    deviceId: options.device,
    onWarning: complain,
  });
  const outlet = outletFor(options, measures);
  for await (const row of rows) outlet.write(row);
  outlet.end();
};

const outletFor = (
  { output, json, csv, measure }: Options,
  measures: readonly MeasureInfo[],
): RowOutlet => {
  if (output !== undefined) return toFiles(output, measures, json === true);
  const print = printer();
  if (json) return toJsonLines(print);
  if (csv) return toCsv(print, measures);
  return toTables(print, measures, measure ? ROWS_SHOWN.chosen : ROWS_SHOWN.overview);
};
