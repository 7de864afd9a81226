/**
 * `greenwave bench-traffic`: runs every scenario in a directory with every control mode and several
 * seeds, and compares the delays with those of SUMO's built-in programs. All modes in a comparison
 * use the same amber, red clearance and minimum green times.
 */

import { basename } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import { CONTROLS } from '../../protocol/district/district.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter } from '../../runtime/io/process-io.ts';
import { computeMeans } from '../../studies/comparison/means.ts';
import { roundNumbers } from '../../studies/comparison/rounded-figures.ts';
import type { AnyControl } from '../../studies/comparison/study-run.ts';
import type { DetectionSpec } from '../../studies/drive/detection/detection-spec.ts';
import { DRIVE_CONTROLS } from '../../studies/drive/request-options.ts';
import { selectDefaultDetection } from '../../studies/drive/scenario-defaults.ts';
import {
  BASELINE_CONTROLS,
  isBaselineControl,
} from '../../studies/drive/simulator/baseline-programs.ts';
import { findScenarios, generateScenarios } from '../../studies/random-towns/scenario-files.ts';
import { runReportedStudy } from '../../studies/runner/reported-study.ts';
import type { Configuration } from '../../studies/runner/run-study.ts';
import { formatStudyTables } from '../../studies/runner/study-table.ts';
import { detectionOption, parseDetectionOption } from '../options/detection-option.ts';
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
import {
  integerInRange,
  jobsOption,
  parseSeconds,
  parseSeedRange,
  type RedClearance,
  scenarioRootOption,
} from '../options/options.ts';
import { reportOption } from '../options/report-option.ts';
import {
  controllerOptions,
  priorityOptions,
  type RequestArguments,
  summariseRequestSettings,
  toRequestOptions,
} from '../options/request-options.ts';
import { signalTimeOptions, teleportOption } from '../options/sumo-run-options.ts';
import { warmUpOption } from '../options/warm-up-option.ts';
import { formatImportSettings, formatTimeSetting } from '../output/drive-text.ts';

const ALL_CONTROLS: readonly AnyControl[] = [...BASELINE_CONTROLS, ...DRIVE_CONTROLS];
const DEFAULT_CONTROLS: readonly AnyControl[] = [
  'sumo-fixed',
  'sumo-actuated',
  'filed',
  ...CONTROLS,
];

/** The default amber time and its per-scenario overrides, in seconds. */
interface AmberTimes {
  readonly everywhere?: number;
  readonly of: ReadonlyMap<string, number>;
}

interface Options extends RequestArguments {
  readonly seeds: readonly number[];
  readonly controls: readonly AnyControl[];
  readonly detection?: readonly DetectionSpec[];
  readonly jobs: number;
  readonly amber: AmberTimes;
  readonly redClearance: RedClearance;
  readonly minGreen: number;
  readonly teleport: number;
  readonly warmUp?: number;
  readonly scenarioRoot?: string;
  readonly heldOut?: string;
  readonly joined?: true;
  readonly towns: number;
  readonly report?: string;
  readonly json?: true;
}

const parseAmber = (text: string, previous: AmberTimes): AmberTimes => {
  const [name, value] = text.includes('=') ? text.split('=') : [undefined, text];
  const amberS = parseSeconds(value ?? '');
  if (name === undefined) return { ...previous, everywhere: amberS };
  return { ...previous, of: new Map([...previous.of, [name, amberS]]) };
};

const collectDetection = (
  text: string,
  previous: readonly DetectionSpec[] = [],
): DetectionSpec[] => [...new Set([...previous, parseDetectionOption(text)])];

const parseControls = (text: string): AnyControl[] => {
  const names = text.split(',');
  const controls = ALL_CONTROLS.filter((control) => names.includes(control));
  if (controls.length === new Set(names).size) return controls;
  throw new InvalidArgumentError(
    `It must be a comma-separated list of: ${ALL_CONTROLS.join(', ')}.`,
  );
};

export const benchTrafficCommand: DocumentedCommand = new DocumentedCommand('bench-traffic')
  .argument(
    '<folder>',
    'directory that contains a .sumocfg file, or subdirectories that each contain one',
  )
  .option(
    '--held-out <seed>',
    'generate congested scenarios in the directory before the benchmark, using any ' +
      'string as the random seed',
  )
  .option(
    '--joined',
    'with --held-out, generate saturated towns in which each traffic light controls two junctions with crossings',
  )
  .option('--towns <number>', 'number of scenarios to generate', integerInRange(1, 99), 30)
  .addOption(
    new Option('--seeds <range>', 'random seeds for SUMO and the nodes')
      .argParser(parseSeedRange)
      .default([1, 2, 3, 4, 5], '1..5'),
  )
  .addOption(
    new Option('--controls <list>', `control modes to compare, from: ${ALL_CONTROLS.join(',')}`)
      .argParser(parseControls)
      .default(DEFAULT_CONTROLS, 'all except max-pressure'),
  )
  .addOption(detectionOption().argParser(collectDetection))
  .addOption(warmUpOption())
  .addOptions(controllerOptions())
  .addOptions(priorityOptions())
  .addOption(jobsOption())
  .addOption(
    new Option(
      '--amber <seconds>',
      'amber time; use NAME=SECONDS to set it for one scenario (repeatable)',
    )
      .argParser(parseAmber)
      .default({ of: new Map() }, 'from each network'),
  )
  .addOptions(signalTimeOptions())
  .addOptions(asFiledOptions())
  .addOption(newPhasingOption())
  .addOption(trustGeometryOption())
  .addOption(teleportOption())
  .addOption(districtOption())
  .addOption(fromNetworkOption())
  .addOption(lightsOption())
  .addOption(scenarioRootOption())
  .addOption(reportOption())
  .option('--json', 'print each run and the means as JSON lines')
  .document({
    notes: [
      'Repeat `--detection` to compare kinds of detection. `filed` is the ' +
        'scenario’s own programs, and `--controller` adds your controller to the comparison.',
    ],
    examples: [
      {
        does: 'Compare all control modes on your own scenarios, with a 3 s amber',
        run: 'greenwave bench-traffic scenarios --amber 3 --seeds 1..2',
        needs: 'SUMO',
      },
      {
        does: 'Compare adaptive control with the existing program under three kinds of detection',
        run: 'greenwave bench-traffic scenarios --controls filed,adaptive --detection vehicles --detection loops,stop-line-only --detection vehicles,connected=20%',
        needs: 'SUMO',
      },
      {
        does: 'Write one report that compares two control modes with the existing programs',
        run: 'greenwave bench-traffic scenarios --controls filed,actuated,adaptive --report study.html',
        needs: 'SUMO',
      },
      {
        does: 'Compare SUMO’s built-in control modes on a newly generated scenario',
        run: 'greenwave bench-traffic towns --held-out "any text" --towns 1 --seeds 1..1 --controls sumo-fixed,sumo-actuated',
        needs: 'SUMO',
      },
    ],
    exits: { 0: 'no safety violation occurred', 1: 'a safety violation occurred' },
  })
  .action(async (folder: string, options: Options, command: Command) => {
    process.exitCode = (await run(folder, options, command)) ? 0 : 1;
  });

const run = async (folder: string, options: Options, command: Command): Promise<boolean> => {
  const { heldOut } = options;
  const files =
    heldOut === undefined
      ? await findScenarios(folder)
      : await generateScenarios(folder, {
          seed: heldOut,
          kind: options.joined ? 'joined' : 'mixed',
          count: options.towns,
          onGenerated: (name) => printError(`generated ${name}`),
        });
  assertComparable(command, files.length);
  const scenarios = new Map<string, SumoScenario>();
  for (const file of files)
    scenarios.set(
      file,
      await asOperatorError(() => readScenario(file, { reach: options.scenarioRoot })),
    );
  const { rows } = await runReportedStudy({
    report: options.report,
    files,
    seeds: options.seeds,
    jobs: options.jobs,
    json: options.json,
    configurationsOf: (file) => {
      const scenario = scenarios.get(file);
      return scenario ? listConfigurations(scenario, command) : [];
    },
  });
  const means = computeMeans(rows);
  const settings = summariseSettings(command, [...scenarios.values()]);
  const print = createPrinter();
  if (options.json) print(JSON.stringify({ settings, means: means.map(roundNumbers) }));
  else print(`${formatCaption(settings)}\n${formatStudyTables(means, rows)}`);
  return rows.every(({ unsafe = 0 }) => unsafe === 0);
};

const toRunOptions = ({ file }: SumoScenario, command: Command) => {
  const options = command.opts<Options>();
  return {
    ...toRequestOptions(options),
    amberS: options.amber.of.get(basename(file, '.sumocfg')) ?? options.amber.everywhere,
    redClearanceS: options.redClearance,
    minGreenS: options.minGreen,
    teleportAfterS: options.teleport,
    warmUpS: options.warmUp,
    rootDirectory: options.scenarioRoot,
    ...toDistrictOptions(command),
  };
};

/** Lists each baseline once, and each of Greenwave's control modes with each kind of detection. */
const listConfigurations = (scenario: SumoScenario, command: Command): Configuration[] => {
  const options = command.opts<Options>();
  const { controller, ...common } = toRunOptions(scenario, command);
  const { seeds: _, senses, ambersS, ...shared } = summariseSettings(command, [scenario]);
  const settings = {
    ...shared,
    amberS: common.amberS ?? shared.amberS,
    forecasts: true,
    diagrams: [],
  };
  const withSenses = (control: string, own: Configuration['options']): Configuration[] =>
    senses.map((sense) => ({
      control,
      sense,
      settings,
      options: { ...common, ...own, sensing: sense },
    }));
  return [
    ...options.controls.flatMap((control) =>
      isBaselineControl(control)
        ? { control, options: { ...common, control } }
        : withSenses(control, { control }),
    ),
    ...(controller === undefined
      ? []
      : withSenses('controller', { control: 'adaptive', controller })),
  ];
};

const summariseSettings = (command: Command, scenarios: readonly SumoScenario[]) => {
  const options = command.opts<Options>();
  const { amber, redClearance, minGreen } = options;
  const senses = options.detection ?? [...new Set(scenarios.map(selectDefaultDetection))];
  const runs = scenarios.map((scenario) => ({
    scenario,
    options: toRunOptions(scenario, command),
  }));
  return {
    sense: senses[0],
    senses,
    amberS: amber.everywhere ?? 'network',
    ambersS: Object.fromEntries(amber.of),
    redClearanceS: redClearance,
    minGreenS: minGreen,
    teleportS: options.teleport,
    seeds: options.seeds,
    ...summariseRequestSettings(options),
    ...summariseDistrictOptions(command, runs),
  };
};

const formatCaption = (settings: ReturnType<typeof summariseSettings>): string => {
  const { amberS, ambersS, redClearanceS, minGreenS } = settings;
  const overrides = Object.entries(ambersS).map(([name, value]) => ` (${name}: ${value} s)`);
  return (
    `amber ${formatTimeSetting(amberS)}${overrides.join('')}, red clearance ` +
    `${formatTimeSetting(redClearanceS)}, minimum green ${formatTimeSetting(minGreenS)}` +
    formatImportSettings(settings)
  );
};
