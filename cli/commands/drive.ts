/**
 * `greenwave drive`: runs a SUMO scenario under real nodes on the virtual clock, and prints the
 * result: the delay as published comparisons define it, and whether the lamps ever showed anything
 * unsafe.
 */
import { basename } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import {
  DRIVE_DEFAULTS,
  type DriveOptions,
  SEED_MAX,
} from '../../integrations/sumo/drive/drive-options.ts';
import { type DriveSetup, drive } from '../../integrations/sumo/drive/drive-run.ts';
import { prepareDrive } from '../../integrations/sumo/drive/drive-setup.ts';
import { asOperatorError } from '../../integrations/sumo/operator-errors.ts';
import { warningText } from '../../integrations/sumo/warnings.ts';
import { SENSING } from '../../protocol/cabinet/sensor-readings.ts';
import { CONTROLS, INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import type { ImportWarning } from '../../runtime/import/import-result.ts';
import { jsonPrinter, printer, rerunWith } from '../../runtime/io/process-io.ts';
import type { Span } from '../../simulation/traffic/lamp-strip.ts';
import { defaultSpan } from '../../visualizer/diagrams/default-span.ts';
import {
  corridorThrough,
  type DiagramOptions,
  drawDiagrams,
} from '../../visualizer/diagrams/diagrams.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { reachOption, redClearance, seconds, wholeNumber } from '../options/options.ts';
import { type DriveSettings, jsonFigures, settingsOf, textOf } from '../output/drive-text.ts';
import { progress } from '../output/progress.ts';
import { CITY_FLAGS } from './simulate.ts';

interface Options extends DriveSettings {
  readonly until?: number;
  readonly reach?: string;
  readonly kill: readonly string[];
  readonly cut: readonly string[];
  readonly svg?: string;
  readonly eventLog?: string;
  readonly corridor?: readonly string[];
  readonly span?: Span;
  readonly gui?: true;
  readonly journal?: true;
  readonly json?: true;
}

const names = (text: string): string[] => text.split(',');

const span = (text: string): Span => {
  const [from, to] = text.split('..').map(Number);
  if (from !== undefined && to !== undefined && from >= 0 && to > from) {
    return { fromMs: from * 1000, toMs: to * 1000 };
  }
  throw new InvalidArgumentError('It must be seconds from when to when, such as 1200..1800.');
};

const list = (text: string, before: readonly string[]): string[] => [...before, text];

export const driveCommand: DocumentedCommand = new DocumentedCommand('drive')
  .argument('<scenario>', 'a SUMO configuration, SCENARIO.sumocfg')
  .addOption(
    new Option('--control <how>', 'kind of control')
      .choices(CONTROLS)
      .default(DRIVE_DEFAULTS.control),
  )
  .addOption(
    new Option('--sense <level>', 'what nodes know of the traffic')
      .choices(SENSING)
      .default(DRIVE_DEFAULTS.sensing),
  )
  .option(
    '--seed <number>',
    'seed of SUMO and of the nodes',
    wholeNumber(0, SEED_MAX),
    DRIVE_DEFAULTS.seed,
  )
  .option('--amber <seconds>', 'yellow, but for pedestrians (default: the network’s)', seconds)
  .option(
    '--red-clearance <seconds>',
    'red of all after yellow, or `network`: that of each signal',
    redClearance,
    DRIVE_DEFAULTS.redClearanceS,
  )
  .option('--min-green <seconds>', 'minimum green', seconds, DRIVE_DEFAULTS.minGreenS)
  .option(
    '--teleport <seconds>',
    'when SUMO removes stuck vehicles; 0 for never',
    seconds,
    DRIVE_DEFAULTS.teleportAfterS,
  )
  .option('--no-forecasts', 'nodes ignore what their neighbours report of vehicles on the way')
  .option(
    '--most <count>',
    'intersections that a district may have, as in greenwave split; each district has its own leader (default: one district)',
    wholeNumber(1, INTERSECTIONS_MAX),
  )
  .option('--until <seconds>', 'end, in the time of the scenario (default: its own)', seconds)
  .addOption(reachOption())
  .addOption(
    new Option(
      '--kill <node@from[..to]>',
      'kill a node, `leader`, or a `majority` of the voters; it is back after 10 s, or at `to`; repeatable',
    )
      .argParser(list)
      .default([], 'none'),
  )
  .addOption(
    new Option(
      '--cut <a-b@from[..to]>',
      'cut the link of two nodes, a `third` of all links, or `all`; repeatable',
    )
      .argParser(list)
      .default([], 'none'),
  )
  .option('--svg <folder>', 'write a time-space diagram and Purdue coordination diagrams')
  .option(
    '--corridor <a,b…>',
    'intersections of the diagram (default: the longest corridor)',
    names,
  )
  .option('--span <from..to>', 'seconds that the diagram shows (default: ten minutes)', span)
  .option(
    '--event-log <folder>',
    'write event logs for greenwave measures, with their detectors (see --sense loops)',
  )
  .option('--gui', 'watch it in sumo-gui')
  .option('--journal', 'print the journal as JSON lines, before the summary')
  .option('--json', 'print the summary as one line of JSON, the last')
  .document({
    notes: [
      'With `--red-clearance 0` and sensors, the next green waits until nobody is inside the intersection.',
    ],
    examples: [
      {
        does: 'Measure a scenario of your own',
        run: 'greenwave drive town.sumocfg --amber 3',
        needs: 'SUMO',
      },
      {
        does: 'Kill the leader after ten minutes',
        run: 'greenwave drive town.sumocfg --amber 3 --kill leader@600',
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'no lamp was unsafe', 1: 'lamps were unsafe' },
  })
  .action(async (file: string, options: Options) => {
    const code = await rerunWith(CITY_FLAGS);
    process.exitCode = code ?? ((await run(file, options)) ? 0 : 1);
  });

const run = async (file: string, options: Options): Promise<boolean> => {
  const setup = await asOperatorError(() =>
    prepareDrive(file, toDriveOptions(options), printImportWarnings),
  );
  const diagrams = prepareDiagrams(setup, options);
  const outcome = await asOperatorError(() =>
    drive({ ...setup, gui: options.gui, trajectorySpan: diagrams?.span }),
  );
  const drawn = diagrams ? await drawDiagrams(outcome.recording, setup.district, diagrams) : [];
  const print = printer();
  const settings = settingsOf(options);
  if (options.json)
    print(JSON.stringify({ scenario: file, ...settings, ...jsonFigures(outcome, drawn) }));
  else print(textOf(outcome, settings, drawn));
  for (const finding of outcome.findings) process.stderr.write(`unsafe: ${finding}\n`);
  if (outcome.vehicles === 0) {
    process.stderr.write(
      `warning: no vehicle began a trip: look at the routes that ${file} names, and at its begin and end\n`,
    );
  }
  for (const warning of outcome.warnings) process.stderr.write(`${warningText(warning)}\n`);
  return outcome.unsafe === 0;
};

const toDriveOptions = (options: Options): DriveOptions => ({
  control: options.control,
  sensing: options.sense,
  seed: options.seed,
  amberS: options.amber,
  redClearanceS: options.redClearance,
  minGreenS: options.minGreen,
  teleportAfterS: options.teleport,
  useForecasts: options.forecasts,
  maxDistrictSize: options.most,
  endS: options.until,
  rootDirectory: options.reach,
  killNodes: options.kill,
  cutLinks: options.cut,
  eventLogDirectory: options.eventLog,
  onJournalLine: options.journal && jsonPrinter(),
  onProgress: progressPrinter(),
});

const IMPORT_WARNINGS_SHOWN_MAX = 10;

const printImportWarnings = (warnings: readonly ImportWarning[]): void => {
  for (const { location, message } of warnings.slice(0, IMPORT_WARNINGS_SHOWN_MAX)) {
    process.stderr.write(`warning: ${location}: ${message}\n`);
  }
  const more = warnings.length - IMPORT_WARNINGS_SHOWN_MAX;
  if (more > 0) process.stderr.write(`and ${more} more, which greenwave import shows\n`);
};

const progressPrinter = (): DriveOptions['onProgress'] => {
  const report = progress();
  return ({ simulatedS, totalS }) =>
    report(
      () => `${Math.round(simulatedS)}${totalS === undefined ? '' : ` of ${totalS}`} s simulated`,
    );
};

/** Validates the diagram options before the run, which may take hours. */
const prepareDiagrams = (
  setup: DriveSetup,
  { svg, corridor, span, control, sense, seed }: Options,
): DiagramOptions | undefined => {
  if (svg === undefined) return undefined;
  makeWritableFolder(svg);
  return {
    folder: svg,
    corridor: corridorThrough(setup.district, corridor),
    span: span ?? defaultSpan(setup),
    title: basename(setup.scenario.file, '.sumocfg'),
    subtitle: `${control} control, sensing ${sense}, seed ${seed}`,
    beginS: setup.scenario.beginS,
  };
};
