/**
 * `greenwave bench-traffic`: runs every scenario in a directory with every control mode and several
 * seeds, and compares the delays with those of SUMO's built-in programs. All modes in a comparison
 * use the same amber, red clearance and minimum green times.
 */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { BASELINE_CONTROLS } from '../../integrations/sumo/baseline-programs.ts';
import { type BenchmarkRun, runBenchmark } from '../../integrations/sumo/benchmark/benchmark.ts';
import {
  type AnyControl,
  type BenchmarkRow,
  computeMeans,
} from '../../integrations/sumo/benchmark/means.ts';
import {
  findScenarios,
  generateScenarios,
} from '../../integrations/sumo/benchmark/scenario-files.ts';
import { DRIVE_DEFAULTS } from '../../integrations/sumo/drive/drive-options.ts';
import { SENSING, type Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import { CONTROLS } from '../../protocol/district/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createPrinter, startGreenwave } from '../../runtime/io/process-io.ts';
import {
  assertComparable,
  type DistrictArguments,
  districtOption,
  lightsOption,
  summariseDistrictOptions,
  toDistrictArguments,
} from '../options/district-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  integerInRange,
  parseRedClearance,
  parseSeconds,
  parseSeedRange,
  type RedClearance,
  reachOption,
} from '../options/options.ts';
import { formatBenchmarkTable } from '../output/benchmark-table.ts';
import { formatTimeSetting, roundNumbers } from '../output/drive-text.ts';
import { SIMULATION_V8_FLAGS } from './simulate.ts';

const ALL_CONTROLS: readonly AnyControl[] = [...BASELINE_CONTROLS, ...CONTROLS];

/** The default amber time and its per-scenario overrides, in seconds. */
interface AmberTimes {
  readonly everywhere?: number;
  readonly of: ReadonlyMap<string, number>;
}

interface Options extends DistrictArguments {
  readonly seeds: readonly number[];
  readonly controls: readonly AnyControl[];
  readonly sense: Sensing;
  readonly amber: AmberTimes;
  readonly redClearance: RedClearance;
  readonly minGreen: number;
  readonly teleport: number;
  readonly reach?: string;
  readonly heldOut?: string;
  readonly towns: number;
  readonly json?: true;
}

const parseAmber = (text: string, previous: AmberTimes): AmberTimes => {
  const [name, value] = text.includes('=') ? text.split('=') : [undefined, text];
  const amberS = parseSeconds(value ?? '');
  if (name === undefined) return { ...previous, everywhere: amberS };
  return { ...previous, of: new Map([...previous.of, [name, amberS]]) };
};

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
  .option('--towns <number>', 'number of scenarios to generate', integerInRange(1, 99), 30)
  .addOption(
    new Option('--seeds <range>', 'random seeds for SUMO and the nodes')
      .argParser(parseSeedRange)
      .default([1, 2, 3, 4, 5], '1..5'),
  )
  .addOption(
    new Option('--controls <list>', `control modes to compare, from: ${ALL_CONTROLS.join(',')}`)
      .argParser(parseControls)
      .default([...ALL_CONTROLS], 'all'),
  )
  .addOption(
    new Option('--sense <level>', 'level of vehicle detection available to the nodes')
      .choices(SENSING)
      .default(DRIVE_DEFAULTS.sensing),
  )
  .addOption(
    new Option(
      '--amber <seconds>',
      'amber time; use NAME=SECONDS to set it for one scenario (repeatable)',
    )
      .argParser(parseAmber)
      .default({ of: new Map() }, 'from each network'),
  )
  .option(
    '--red-clearance <seconds>',
    'red clearance time, or `network` to keep the times in the SUMO network',
    parseRedClearance,
    DRIVE_DEFAULTS.redClearanceS,
  )
  .option('--min-green <seconds>', 'minimum green time', parseSeconds, DRIVE_DEFAULTS.minGreenS)
  .option(
    '--teleport <seconds>',
    'time after which SUMO teleports stuck vehicles; 0 disables teleporting',
    parseSeconds,
    DRIVE_DEFAULTS.teleportAfterS,
  )
  .addOption(districtOption())
  .addOption(lightsOption())
  .addOption(reachOption())
  .option('--json', 'print each run and the means as JSON lines')
  .document({
    examples: [
      {
        does: 'Compare all control modes on your own scenarios, with a 3 s amber',
        run: 'greenwave bench-traffic scenarios --amber 3 --seeds 1..2',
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
          count: options.towns,
          onGenerated: (name) => process.stderr.write(`generated ${name}\n`),
        });
  assertComparable(command, files.length);
  const results = runBenchmark(files, {
    controls: options.controls,
    seeds: options.seeds,
    amberOf: (scenario) => options.amber.of.get(scenario) ?? options.amber.everywhere,
    redClearanceS: options.redClearance,
    teleportAfterS: options.teleport,
    rootDirectory: options.reach,
    drive: (run) => runDrive(run, options),
  });
  const print = createPrinter();
  const rows: BenchmarkRow[] = [];
  for await (const row of results) {
    rows.push(row);
    const { scenario, control, seed, meanDelayS } = row;
    if (options.json) print(JSON.stringify(roundNumbers(row)));
    else process.stderr.write(`${scenario} ${control} seed ${seed}: ${meanDelayS.toFixed(1)} s\n`);
  }
  const means = computeMeans(rows).map(roundNumbers);
  if (options.json)
    print(
      JSON.stringify({
        settings: { ...summariseSettings(options), ...summariseDistrictOptions(command) },
        means,
      }),
    );
  else print(`${formatCaption(options)}\n${formatBenchmarkTable(means, options.controls)}`);
  return rows.every(({ unsafe = 0 }) => unsafe === 0);
};

/**
 * Runs one scenario in a child process, so that its memory is released when the simulation ends.
 */
const runDrive = async (
  { file, ...run }: BenchmarkRun,
  { sense, redClearance, minGreen, teleport, reach, ...pilot }: Options,
): Promise<BenchmarkRow> => {
  const args = [
    'drive',
    file,
    '--json',
    '--control',
    run.control,
    '--sense',
    sense,
    '--seed',
    `${run.seed}`,
    '--teleport',
    `${teleport}`,
    ...(run.amberS === undefined ? [] : ['--amber', `${run.amberS}`]),
    ...(pilot.district === undefined
      ? ['--red-clearance', `${redClearance}`, '--min-green', `${minGreen}`]
      : []),
    ...toDistrictArguments(pilot),
    ...(reach === undefined ? [] : ['--reach', reach]),
  ];
  const child = startGreenwave(args, { stdio: ['ignore', 'pipe', 'inherit'] }, SIMULATION_V8_FLAGS);
  const closed = once(child, 'close');
  let lastLine = '';
  if (child.stdout)
    for await (const line of createInterface({ input: child.stdout })) lastLine = line;
  const [code] = await closed;
  if (lastLine === '') throw new OperatorError(`${file}: greenwave drive exited with code ${code}`);
  return JSON.parse(lastLine) as BenchmarkRow;
};

const summariseSettings = ({ sense, amber, redClearance, minGreen, teleport, seeds }: Options) => ({
  sense,
  amberS: amber.everywhere ?? 'network',
  ambersS: Object.fromEntries(amber.of),
  redClearanceS: redClearance,
  minGreenS: minGreen,
  teleportS: teleport,
  seeds,
});

const formatCaption = (options: Options): string => {
  const { sense, amberS, ambersS, redClearanceS, minGreenS, seeds } = summariseSettings(options);
  const overrides = Object.entries(ambersS).map(([name, value]) => ` (${name}: ${value} s)`);
  return (
    `mean delay in s (min–max over ${seeds.length} seeds); sensing ` +
    `${sense}, amber ${formatTimeSetting(amberS)}${overrides.join('')}, red clearance ` +
    `${formatTimeSetting(redClearanceS)}, minimum green ${minGreenS} s`
  );
};
