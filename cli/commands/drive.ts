/**
 * `greenwave drive`: runs a SUMO scenario in virtual time, with its signals controlled by the
 * production node code. Prints the vehicle delay, as defined in published benchmarks, and any lamp
 * safety violations.
 */
import { basename } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ImportWarning } from '../../formats/import/import-result.ts';
import { formatImportWarnings } from '../../formats/import/import-warnings.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import { formatSumoWarning } from '../../formats/sumo/warnings.ts';
import { INTERSECTIONS_MAX } from '../../protocol/district/district.ts';
import { parseDuration } from '../../protocol/time-span.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createJsonPrinter, createPrinter, rerunWith } from '../../runtime/io/process-io.ts';
import { SIMULATION_V8_FLAGS } from '../../runtime/io/simulation-flags.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import { roundNumbers } from '../../studies/comparison/rounded-figures.ts';
import { selectDefaultSpan } from '../../studies/diagrams/default-span.ts';
import {
  type DiagramOptions,
  drawDiagrams,
  selectCorridor,
} from '../../studies/diagrams/diagrams.ts';
import { DRIVE_DEFAULTS, type DriveOptions, SEED_MAX } from '../../studies/drive/drive-options.ts';
import type { DriveSetup } from '../../studies/drive/drive-run.ts';
import { DRIVE_CONTROLS } from '../../studies/drive/request-options.ts';
import { selectDefaultDetection } from '../../studies/drive/scenario-defaults.ts';
import { describeVerdict } from '../../studies/report/verdict.ts';
import { formatRiskTable } from '../../studies/runner/risk-table.ts';
import { detectionOption } from '../options/detection-option.ts';
import {
  asFiledOptions,
  assertComparable,
  districtOption,
  fromNetworkOption,
  lightsOption,
  newPhasingOption,
  summariseDistrictOptions,
  toDistrictOptions,
  trustGeometryOption,
} from '../options/district-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import {
  integerInRange,
  jobsOption,
  parseSeconds,
  parseSeedRange,
  scenarioRootOption,
} from '../options/options.ts';
import { reportOption } from '../options/report-option.ts';
import {
  controllerOptions,
  priorityOptions,
  toRequestOptions,
} from '../options/request-options.ts';
import { signalTimeOptions, teleportOption } from '../options/sumo-run-options.ts';
import { warmUpOption } from '../options/warm-up-option.ts';
import { formatComparison } from '../output/comparison-text.ts';
import {
  type DriveSettings,
  formatDriveOutcome,
  summariseDriveSettings,
  toJsonResults,
} from '../output/drive-text.ts';
import { createProgressReporter } from '../output/progress.ts';

interface Options extends Omit<DriveSettings, 'detection'> {
  readonly detection?: DriveSettings['detection'];
  readonly seeds?: readonly number[];
  readonly report?: string;
  readonly plan?: string;
  readonly jobs: number;
  readonly until?: number;
  readonly warmUp?: number;
  readonly scenarioRoot?: string;
  readonly kill: readonly string[];
  readonly cut: readonly string[];
  readonly svg?: string;
  readonly eventLog?: string;
  readonly force?: true;
  readonly corridor?: readonly string[];
  readonly span?: TimeRange;
  readonly gui?: true;
  readonly journal?: true;
  readonly json?: true;
}

const SINGLE_RUN_OPTIONS = ['seed', 'svg', 'eventLog', 'gui', 'journal'];
const REPORT_SEEDS = [1, 2, 3, 4, 5];

const parseList = (text: string): string[] => text.split(',');

const parseSpan = (text: string): TimeRange => {
  const [from, to] = text.split('..').map((part) => parseDuration(part || '0', 's'));
  if (from !== undefined && to !== undefined && from >= 0 && to > from) {
    return { fromMs: from * 1000, toMs: to * 1000 };
  }
  throw new InvalidArgumentError('It must be a range in seconds, such as 1200..1800.');
};

const collect = (text: string, previous: readonly string[]): string[] => [...previous, text];

export const driveCommand: DocumentedCommand = new DocumentedCommand('drive')
  .argument('<scenario>', 'SUMO configuration file (SCENARIO.sumocfg)')
  .optionsGroup('Control:')
  .addOption(
    new Option('--control <mode>', 'control mode')
      .choices(DRIVE_CONTROLS)
      .default(DRIVE_DEFAULTS.control),
  )
  .addOption(districtOption())
  .addOption(fromNetworkOption())
  .option(
    '--plan <id>',
    'plan of the district to run (default: the one of the scenario’s counted hour or Synchro file, or else that of SUMO’s time)',
  )
  .addOption(lightsOption())
  .addOption(detectionOption())
  .option('--no-forecasts', 'ignore the neighbours’ arrival forecasts and reports of full links')
  .addOption(
    new Option(
      '--max-intersections <count>',
      'maximum number of intersections per district, as in greenwave split; each district ' +
        'has its own leader (default: all intersections form one district)',
    ).argParser(integerInRange(1, INTERSECTIONS_MAX)),
  )
  .optionsGroup('Signal times and phasing:')
  .option(
    '--amber <seconds>',
    'amber time for vehicle signals (default: from the network)',
    parseSeconds,
  )
  .addOptions(signalTimeOptions())
  .addOptions(asFiledOptions())
  .addOption(newPhasingOption())
  .addOption(trustGeometryOption())
  .optionsGroup('Priority:')
  .addOptions(priorityOptions())
  .optionsGroup('Your own controller:')
  .addOptions(controllerOptions())
  .optionsGroup('Simulation:')
  .option(
    '--seed <number>',
    'random seed for SUMO and the nodes',
    integerInRange(0, SEED_MAX),
    DRIVE_DEFAULTS.seed,
  )
  .addOption(
    new Option(
      '--seeds <range>',
      'compare with the existing program over a range of seeds, such as 1..5 (the default with --report)',
    )
      .argParser(parseSeedRange)
      .conflicts(SINGLE_RUN_OPTIONS),
  )
  .addOption(jobsOption())
  .option(
    '--until <seconds>',
    'end time, in scenario time (default: the scenario’s end time)',
    parseSeconds,
  )
  .addOption(warmUpOption())
  .addOption(teleportOption())
  .addOption(scenarioRootOption())
  .optionsGroup('Faults:')
  .addOption(
    new Option(
      '--kill <node@from[..to]>',
      'kill a node, the `leader` or a `majority` of the voters at time `from`; restart at ' +
        'time `to` or after 10 s (repeatable)',
    )
      .argParser(collect)
      .default([], 'none'),
  )
  .addOption(
    new Option(
      '--cut <a-b@from[..to]>',
      'cut the network link between two nodes, a `third` of all links or `all` links ' +
        '(repeatable)',
    )
      .argParser(collect)
      .default([], 'none'),
  )
  .optionsGroup('Output:')
  .addOption(reportOption().conflicts(SINGLE_RUN_OPTIONS))
  .option('--svg <folder>', 'write a time-space diagram and Purdue coordination diagrams')
  .option(
    '--corridor <a,b…>',
    'intersections to show in the time-space diagram (default: the longest corridor)',
    parseList,
  )
  .option(
    '--span <from..to>',
    'time range of the diagram, in seconds (default: ten minutes, or five in a report)',
    parseSpan,
  )
  .option(
    '--event-log <folder>',
    'write event logs and their detector configuration for greenwave measures (see --detection loops)',
  )
  .addOption(forceOption())
  .option('--gui', 'show the simulation in sumo-gui')
  .option('--journal', 'print the journal as JSON lines, before the summary')
  .option('--json', 'print the summary as a final JSON line')
  .helpOption(true)
  .document({
    notes: [
      'The existing program runs beside a single run, with the same seed, and the ' +
        'summary begins with both delays. A light that sensors should not control stays with SUMO.',
      'Where the existing programs have fixed times, `--seeds` and `--report` also compare with SUMO’s actuated control.',
      '`--red-clearance 0` is meant for comparisons with published benchmarks. With vehicle ' +
        'detection, the next green is then delayed until the intersection is clear.',
    ],
    examples: [
      {
        does: 'Measure the vehicle delay in your own scenario',
        run: 'greenwave drive town.sumocfg --amber 3',
        needs: 'SUMO',
      },
      {
        does: 'Use only stop-line loops, one of which is dead',
        run: 'greenwave drive town.sumocfg --detection loops,stop-line-only,dead=1',
        needs: 'SUMO',
      },
      {
        does: 'Run a district that you imported and edited',
        run: `greenwave import town.sumocfg -o edited.json
greenwave drive town.sumocfg --district edited.json`,
        needs: 'SUMO',
      },
      {
        does: 'Run the district of a Synchro file on the scenario of the same file',
        run: `greenwave import examples/corridor/UTDF.csv -o corridor.json
greenwave scenario examples/corridor/UTDF.csv -o corridor
greenwave drive corridor/corridor.sumocfg --district corridor.json --until 1m`,
        needs: 'SUMO',
      },
      {
        does: 'Test your own controller (see docs/study/own-controller.md)',
        run: 'greenwave drive town.sumocfg --controller "python3 controller.py"',
        needs: 'SUMO',
      },
      {
        does: 'Give priority to buses and trams, and preemption to emergency vehicles',
        run: 'greenwave drive town.sumocfg --priority --preemption',
        needs: 'SUMO',
      },
      {
        does: 'Compare with the existing program over five seeds',
        run: 'greenwave drive town.sumocfg --seeds 1..5',
        needs: 'SUMO',
      },
      {
        does: 'Write a before-and-after report for a client',
        run: 'greenwave drive town.sumocfg --detection loops --report town.html',
        needs: 'SUMO',
      },
      {
        does: 'Kill the leader after ten minutes',
        run: 'greenwave drive town.sumocfg --amber 3 --kill leader@600',
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'no safety violation occurred', 1: 'a safety violation occurred' },
  })
  .action(async (file: string, options: Options, command: Command) => {
    if (options.seeds || options.report !== undefined) {
      process.exitCode = (await compare(file, options.seeds ?? REPORT_SEEDS, command)) ? 0 : 1;
      return;
    }
    const code = await rerunWith(SIMULATION_V8_FLAGS);
    process.exitCode = code ?? ((await run(file, options, command)) ? 0 : 1);
  });

const summariseSettings = (command: Command, scenario: SumoScenario) => {
  const options = command.opts<Options>();
  const { detection = selectDefaultDetection(scenario) } = options;
  const run = { scenario, options: { ...toRunOptions(options), ...toDistrictOptions(command) } };
  return {
    ...summariseDriveSettings({ ...options, detection }),
    ...summariseDistrictOptions(command, [run]),
  };
};

const compare = async (
  file: string,
  seeds: readonly number[],
  command: Command,
): Promise<boolean> => {
  const options = command.opts<Options>();
  assertComparable(command, 1);
  const scenario = await asOperatorError(() => readScenario(file, { reach: options.scenarioRoot }));
  const { runDriveStudy } = await import('../../studies/runner/drive-study.ts');
  return runDriveStudy({
    file,
    seeds,
    jobs: options.jobs,
    report: options.report,
    corridor: options.corridor,
    span: options.span,
    json: options.json,
    options: { ...toRunOptions(options), ...toDistrictOptions(command) },
    settings: summariseSettings(command, scenario),
  });
};

const run = async (file: string, options: Options, command: Command): Promise<boolean> => {
  // The process that only restarts this command with V8 flags does not load the simulation.
  const { prepareDrive } = await import('../../studies/drive/drive-setup.ts');
  const { drive } = await import('../../studies/drive/drive-run.ts');
  const { compareWithExisting } = await import('../../studies/runner/existing-run.ts');
  const { summariseLights } = await import('../../studies/drive/controlled-lights.ts');
  const setup = await asOperatorError(() =>
    prepareDrive(
      file,
      { ...toRunOptions(options), ...toDistrictOptions(command), ...toOutputOptions(options) },
      printImportWarnings,
    ),
  );
  const settings = summariseSettings(command, setup.scenario);
  const diagrams = prepareDiagrams(setup, { ...options, detection: settings.sense });
  const { outcome, existing, ...comparison } = await compareWithExisting(
    { file, options: toRunOptions(options) },
    {
      outcome: asOperatorError(() =>
        drive({ ...setup, gui: options.gui, trajectorySpan: diagrams?.span }),
      ),
      controlledLights: summariseLights(setup).controlledLights,
      hasEnd: setup.endS !== undefined,
    },
  );
  const diagramFiles = diagrams
    ? await drawDiagrams(outcome.recording, setup.district, diagrams)
    : [];
  const print = createPrinter();
  const verdict =
    existing && comparison.notCompared === undefined
      ? describeVerdict({
          before: { runs: [existing] },
          after: { runs: [{ ...outcome, sense: settings.sense }] },
        })
      : undefined;
  if (options.json)
    print(
      JSON.stringify({
        scenario: file,
        ...settings,
        warmUpS:
          setup.measuredFromS === undefined
            ? options.warmUp
            : setup.measuredFromS - setup.scenario.beginS,
        ...toJsonResults(outcome, diagramFiles),
        ...roundNumbers({ ...comparison, existingRiskCounts: existing?.riskCounts }),
        verdict,
      }),
    );
  else {
    if (verdict) print(`${verdict.join('\n')}\n`);
    print(`${formatComparison(outcome, comparison)}\n`);
    for (const table of formatRiskTable(comparison)) print(`${table}\n`);
    print(formatDriveOutcome(outcome, settings, diagramFiles));
  }
  for (const finding of outcome.findings) printError(`safety violation: ${finding}`);
  if (outcome.vehicles === 0) {
    printError(
      `warning: no vehicle departed; check any --warm-up, the route files and the begin and end times in ${file}`,
    );
  }
  for (const warning of outcome.warnings) printError(formatSumoWarning(warning));
  return outcome.unsafe === 0;
};

const toRunOptions = (options: Options) => ({
  ...toRequestOptions(options),
  control: options.control,
  plan: options.plan,
  sensing: options.detection,
  seed: options.seed,
  amberS: options.amber,
  redClearanceS: options.redClearance,
  minGreenS: options.minGreen,
  teleportAfterS: options.teleport,
  useForecasts: options.forecasts,
  maxDistrictSize: options.maxIntersections,
  endS: options.until,
  warmUpS: options.warmUp,
  rootDirectory: options.scenarioRoot,
  killNodes: options.kill,
  cutLinks: options.cut,
});

const toOutputOptions = (options: Options): DriveOptions => ({
  eventLogDirectory: options.eventLog,
  force: options.force,
  onControllerNotice: (message) => printError(`warning: ${message}`),
  onJournalLine: options.journal && createJsonPrinter(),
  onProgress: createProgressPrinter(),
});

const printImportWarnings = (warnings: readonly ImportWarning[]): void => {
  for (const line of formatImportWarnings(warnings)) printError(line);
};

const createProgressPrinter = (): DriveOptions['onProgress'] => {
  const report = createProgressReporter();
  return ({ simulatedS, totalS }) =>
    report(
      () => `${Math.round(simulatedS)}${totalS === undefined ? '' : ` of ${totalS}`} s simulated`,
    );
};

/** Validates the diagram options before the run, which may take hours. */
const prepareDiagrams = (
  setup: DriveSetup,
  { svg, corridor, span, control, detection, seed }: Options,
): DiagramOptions | undefined => {
  if (svg === undefined) return undefined;
  makeWritableFolder(svg);
  return {
    folder: svg,
    corridor: selectCorridor(setup.district, corridor),
    span: span ?? selectDefaultSpan(setup),
    title: basename(setup.scenario.file, '.sumocfg'),
    subtitle: `${control} control, sensing ${detection}, seed ${seed}`,
    beginS: setup.scenario.beginS,
  };
};
