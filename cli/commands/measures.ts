/**
 * `greenwave measures`: computes performance measures of traffic signals from the high-resolution
 * event logs of any controller. Results go to standard output or to files, all remarks to standard
 * error.
 */
import { InvalidArgumentError, Option } from 'commander';
import { readDetectors } from '../../integrations/event-log/files/detector-file.ts';
import { eventsInOrder } from '../../integrations/event-log/files/events-in-order.ts';
import { type SurveyedLog, survey } from '../../integrations/event-log/files/survey.ts';
import { LogError } from '../../integrations/event-log/log-error.ts';
import { MEASURES } from '../../integrations/event-log/measures/all-measures.ts';
import { countEvents } from '../../integrations/event-log/measures/count-events.ts';
import type { Measure } from '../../integrations/event-log/measures/measure.ts';
import {
  type Given,
  gapsText,
  whyLeftOut,
  withoutDetectors,
} from '../../integrations/event-log/measures/skip-reasons.ts';
import { MissingFileError, OperatorError } from '../../runtime/files/operator-error.ts';
import { readFailure } from '../../runtime/files/system-errors.ts';
import { complain } from '../../runtime/io/live-output.ts';
import { printer } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { type RowOutlet, toCsv, toFiles, toJsonLines, toTables } from '../output/row-outlet.ts';

interface Options {
  readonly detectors?: string;
  readonly bin: number;
  readonly measure?: readonly Measure[];
  readonly device?: string;
  readonly output?: string;
  readonly json?: true;
  readonly csv?: true;
}

const DAY_MS = 86_400_000;
/** Parts of an hour in which a log can be checked for gaps. */
const BINS = [5, 10, 15, 20, 30, 60];
const NAMES = MEASURES.map(({ name }) => name).join(', ');

const binMinutes = (text: string): number => {
  const minutes = BINS.find((bin) => `${bin}` === text);
  if (minutes !== undefined) return minutes;
  throw new InvalidArgumentError(`It must be one of ${BINS.join(', ')}.`);
};

const measuresNamed = (text: string, before: readonly Measure[] = []): readonly Measure[] => {
  const found = text.split(',').map((name) => MEASURES.find((measure) => measure.name === name));
  const known = found.filter((measure) => measure !== undefined);
  if (known.length === found.length) return [...new Set([...before, ...known])];
  throw new InvalidArgumentError(`There are ${NAMES}. Logs stand before this option.`);
};

/** How many rows people see of each measure: an overview of all, or the ones that they chose. */
const ROWS_SHOWN = { overview: 5, chosen: 1_000 };

export const measuresCommand: DocumentedCommand = new DocumentedCommand('measures')
  .argument('<logs...>', 'event logs: CSV, Econolite .dat or .datZ, MAXTIME XML, Parquet')
  .option('--detectors <file>', 'which detector serves which phase, and as what')
  .option('--bin <minutes>', 'length of the intervals', binMinutes, 15)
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
  const { device, measure: wanted = MEASURES } = options;
  const detectors =
    options.detectors === undefined ? [] : await reading(options.detectors, readDetectors);
  const logs: SurveyedLog[] = [];
  for (const path of paths) {
    const log = await reading(path, () => survey(path, { device, note: complain }));
    if (log.devices.size > 0) logs.push(log);
    else complain(`${path} has no events`);
  }
  if (logs.length === 0) throw new OperatorError('there is nothing to measure; name other logs');
  const from = Math.min(...logs.map((log) => log.from));
  const to = Math.max(...logs.map((log) => log.to));
  const measures = withoutLeftOut(wanted, {
    detectors,
    file: options.detectors,
    days: (to - from) / DAY_MS,
    devices: new Set(logs.flatMap(({ devices }) => [...devices])),
    codes: new Set(logs.flatMap(({ codes }) => [...codes])),
  });
  const outlet = outletFor(options, measures);
  const count = countEvents({
    measures,
    detectors,
    to,
    binMs: options.bin * 60_000,
    give: outlet.give,
    tellGaps: (name, gaps) => complain(`${name}: ${gapsText(gaps)}`),
  });
  for await (const events of eventsInOrder(logs)) for (const event of events) count.add(event);
  count.end();
  outlet.end();
};

/** The measures that can be computed from what is given. The reason for others is printed. */
const withoutLeftOut = (measures: readonly Measure[], given: Given): readonly Measure[] => {
  const reasons = measures.map((measure) => whyLeftOut(measure, given));
  for (const reason of new Set(reasons)) {
    if (reason === undefined) continue;
    const names = measures.filter((_, k) => reasons[k] === reason).map(({ name }) => name);
    complain(`left out: ${names.join(', ')}: ${reason}`);
  }
  const others = withoutDetectors(given);
  if (others !== undefined) complain(others);
  return measures.filter((_, k) => reasons[k] === undefined);
};

const outletFor = (
  { output, json, csv, measure }: Options,
  measures: readonly Measure[],
): RowOutlet => {
  if (output !== undefined) return toFiles(output, measures, json === true);
  const print = printer();
  if (json) return toJsonLines(print);
  if (csv) return toCsv(print, measures);
  return toTables(print, measures, measure ? ROWS_SHOWN.chosen : ROWS_SHOWN.overview);
};

/** Turns what is wrong with a file into a message for operators. */
const reading = async <T>(path: string, read: (path: string) => Promise<T>): Promise<T> => {
  try {
    return await read(path);
  } catch (error) {
    if (error instanceof LogError) throw new OperatorError(error.message);
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const message = readFailure(path, error);
    throw code === 'ENOENT' ? new MissingFileError(path, message) : new OperatorError(message);
  }
};
