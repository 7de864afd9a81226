/**
 * `greenwave retime SCENARIO`: finds cycles, splits and offsets for the signal programs of a SUMO
 * scenario, and writes them as a district file, as programs for SUMO and as a timing sheet.
 * `retime-utdf.ts` does the same for a Synchro file.
 */
import { constants } from 'node:os';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { defaultDistrictName } from '../../formats/import/import-result.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario, type SumoScenario } from '../../formats/sumo/scenario.ts';
import { isUtdfFile } from '../../formats/synchro/import/import-synchro.ts';
import { CYCLE_S_MAX } from '../../machines/signals/timing-search/search/cycle-search.ts';
import { DEFAULT_MAX_WAIT_S } from '../../protocol/district/signal-rules.ts';
import { parseDuration } from '../../protocol/time-span.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  assertReplaceable,
  type OutputFile,
  writeOutputFiles,
} from '../../runtime/files/output-file.ts';
import {
  assertWritableFile,
  makeWritableFolder,
  withWriteErrors,
} from '../../runtime/files/system-errors.ts';
import { quoteForShell } from '../../runtime/io/child-processes.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { STOP_SIGNALS } from '../../runtime/io/stop-signals.ts';
import { DRIVE_DEFAULTS } from '../../studies/drive/drive-options.ts';
import { toReportOutput } from '../../studies/report/report.ts';
import { buildRetimingStudy, DIAGRAM_RUNS } from '../../studies/report/retime-report.ts';
import { DEFAULT_CYCLES, type RetimeProgress, retime } from '../../studies/retime-sumo/retime.ts';
import type { CycleRange } from '../../studies/retime-sumo/timing.ts';
import { buildTimingSheet } from '../../studies/retime-sumo/timing-sheet.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { wholeDurationInRange } from '../options/durations.ts';
import { forceOption } from '../options/force-option.ts';
import {
  integerInRange,
  jobsOption,
  parseSeconds,
  parseSeedRange,
  scenarioRootOption,
} from '../options/options.ts';
import { reportOption } from '../options/report-option.ts';
import { teleportOption } from '../options/sumo-run-options.ts';
import { synchroOptions } from '../options/synchro-options.ts';
import { startProgressBar } from '../output/progress-bar.ts';
import { printOutput } from '../output/result.ts';
import {
  formatRetimeProgress,
  formatRetiming,
  formatTimingSheet,
  summariseRetiming,
} from '../output/retime-text.ts';
import {
  roundNumber,
  runUtdfRetiming,
  toRetimedDistrict,
  type UtdfRetimeOptions,
} from './retime-utdf.ts';

interface Options extends UtdfRetimeOptions {
  readonly budget?: number;
  readonly runs?: number;
  readonly until?: number;
  readonly teleport: number;
  readonly scenarioRoot?: string;
}

const BUDGET_S = 600;
/** The number of runs in the printed command if the search had time for none. */
const SUGGESTED_RUNS = 10;
const SEEDS_MIN = 5;
const CYCLE_S_MIN = 10;
/** A longer title or author would push the diagram off the report's first page. */
const REPORT_TEXT_LENGTH_MAX = 150;
/** The part of the budget that is kept for stopping SUMO and writing the files. */
const WRITING_MS = 1000;

const parseJudgingSeeds = (text: string): number[] => {
  const seeds = parseSeedRange(text);
  if (seeds.length >= SEEDS_MIN) return seeds;
  throw new InvalidArgumentError(`It must have at least ${SEEDS_MIN} seeds, such as 1..5.`);
};

const parseCycles = (text: string): CycleRange => {
  const lengthsS = text.split('..').map((part) => parseDuration(part, 's'));
  const [minS = 0, maxS = minS] = lengthsS;
  const isRange = lengthsS.length <= 2 && lengthsS.every(Number.isInteger);
  if (isRange && minS >= CYCLE_S_MIN && minS <= maxS && maxS <= CYCLE_S_MAX) return { minS, maxS };
  throw new InvalidArgumentError(
    `It must be a number of seconds or a range such as 60..120, between ${CYCLE_S_MIN} and ${CYCLE_S_MAX}.`,
  );
};

const parseReportText = (text: string): string => {
  const line = text.replace(/[\s\p{Cc}]+/gu, ' ').trim();
  if (line !== '' && line.length <= REPORT_TEXT_LENGTH_MAX) return line;
  throw new InvalidArgumentError(`It must have 1 to ${REPORT_TEXT_LENGTH_MAX} characters.`);
};

export const retimeCommand: DocumentedCommand = new DocumentedCommand('retime')
  .argument(
    '<scenario>',
    'Synchro file (UTDF.csv) or SUMO scenario (SCENARIO.sumocfg) with the existing timing and demand',
  )
  .option('-o, --output <folder>', 'directory for the results (default: SCENARIO-retimed)')
  .addOption(forceOption())
  .option(
    '--budget <seconds>',
    `time limit, including the judging (default: ${BUDGET_S}, or none with --runs)`,
    wholeDurationInRange(1, 86_400, 's'),
  )
  .option(
    '--runs <count>',
    'number of SUMO runs for the search; the same number gives the same result',
    integerInRange(1, 100_000),
  )
  .addOption(
    new Option('--seeds <range>', 'random seeds for judging, at least five; the search uses others')
      .argParser(parseJudgingSeeds)
      .default([1, 2, 3, 4, 5], '1..5'),
  )
  .option(
    '--cycle <range>',
    `allowed cycle lengths in seconds, or one length (default: ${DEFAULT_CYCLES.minS}..${DEFAULT_CYCLES.maxS}, and the existing ones)`,
    parseCycles,
  )
  .option(
    '--min-green <seconds>',
    'raise the minimum of every adjustable green, for example for pedestrians that the network omits',
    wholeDurationInRange(1, 120, 's'),
  )
  .option(
    '--until <seconds>',
    'end time, in scenario time (default: the scenario’s end time)',
    parseSeconds,
  )
  .addOption(teleportOption())
  .option('--fit-crossings', 'make the splits hold the crossings with push buttons too')
  .option('--break-coordination', 'allow cycles that end the coordination with a neighbour')
  .option('--lead-lag', 'let protected-only left turns lead or lag')
  .option(
    '--progression <street>',
    'make the progression of this street as good as capacity allows, even if that adds delay',
  )
  .option('--direction <direction>', 'with --progression: favour one direction, such as eastbound')
  .addOption(
    new Option('--least-delay', 'give up the existing progression for less delay').conflicts(
      'progression',
    ),
  )
  .addOption(
    new Option(
      '--analyse-only',
      'analyse the timing of a Synchro file as it is, without a search',
    ).conflicts([
      'cycle',
      'minGreen',
      'fitCrossings',
      'breakCoordination',
      'leadLag',
      'progression',
      'direction',
      'leastDelay',
      'verify',
    ]),
  )
  .option(
    '--write-counts',
    'write the volumes and peak hour factors of --counts into the new UTDF.csv',
  )
  .option('--verify', 'compare both timings of a Synchro file in SUMO, for one hour per seed')
  .option('--nema', 'with --verify: simulate actuated controllers, which is the default')
  .addOption(
    new Option('--fixed-time', 'with --verify: run actuated controllers on fixed times').conflicts(
      'nema',
    ),
  )
  .addOption(reportOption())
  .option('--title <text>', 'title of the report of a Synchro file', parseReportText)
  .option('--author <text>', 'author of that report, such as a name and a firm', parseReportText)
  .addOption(jobsOption())
  .addOption(scenarioRootOption())
  .option('--json', 'print the summary as JSON')
  .document({
    notes: [
      'Ambers, red clearances, intergreens, minimum greens and pedestrian times are kept, and so is the ' +
        'phase order without --lead-lag. If nothing better is found or required, the results contain the existing timing.',
      'A Synchro file needs no SUMO. The directory gets controller-sheet.csv, analysis.csv, UTDF.csv, ' +
        'district.json and report.html. --street, --signals, --plan, --analyse-only, --fit-crossings, ' +
        'and the options for counts, coordination, progression, phase order and verification apply only here.',
      'For a SUMO scenario, the directory gets district.json, programs.add.xml and timing-sheet.csv. ' +
        '--budget, --runs, --until, --teleport and --scenario-root apply only here. Without --runs, the result depends ' +
        'on the speed of the computer, so existing results are refused before the search.',
    ],
    examples: [
      {
        does: 'Retime one street of a Synchro file for the morning peak of newer counts',
        run: 'greenwave retime examples/corridor/UTDF.csv --street "Main Street" --counts examples/corridor/counts.csv --period 06:00..10:00',
      },
      {
        does: 'Give the eastbound traffic of one street the best green wave',
        run: 'greenwave retime examples/corridor/UTDF.csv --progression "Main Street" --direction eastbound -o eastbound',
      },
      {
        does: 'Retime a scenario within ten minutes, and run the result with Greenwave’s nodes',
        run: `greenwave retime town.sumocfg
greenwave drive town.sumocfg --district town-retimed/district.json`,
        needs: 'SUMO',
      },
      {
        does: 'Retime with cycles of 60 to 120 s and greens of at least 10 s, within two minutes',
        run: 'greenwave retime town.sumocfg --cycle 60..120 --min-green 10 --budget 120 -o bounded',
        needs: 'SUMO',
      },
    ],
    exits: {
      0: 'a better or required timing was written, or none was found',
      1: 'the time budget was too short; the existing timing was written. With --verify: SUMO finds the timing of the search significantly worse, which is then written only if a limit requires it',
    },
  })
  .action(async (file: string, options: Options) => {
    const isSynchro = await isSynchroFile(file);
    if (isSynchro) rejectOptions(SCENARIO_OPTIONS, 'a SUMO scenario');
    else rejectOptions(SYNCHRO_OPTIONS, 'a Synchro file');
    if (isSynchro && !options.verify) {
      rejectOptions(['seeds', 'jobs', 'nema', 'fixedTime'], 'runs in SUMO (--verify)');
      return runUtdfRetiming(file, options);
    }
    const stop = new AbortController();
    const interrupt = (signal: NodeJS.Signals) => {
      process.exitCode = 128 + constants.signals[signal];
      stop.abort();
    };
    for (const signal of STOP_SIGNALS) process.on(signal, interrupt);
    try {
      await asOperatorError(() => (isSynchro ? runUtdfRetiming : run)(file, options, stop.signal));
    } catch (error) {
      if (!stop.signal.aborted) throw error;
      printError('interrupted; nothing was written');
    }
  });
for (const option of synchroOptions()) retimeCommand.addOption(option);

const SYNCHRO_OPTIONS = [
  ...synchroOptions().map((option) => option.name()),
  'analyseOnly',
  'writeCounts',
  'verify',
  'nema',
  'fixedTime',
  'fitCrossings',
  'breakCoordination',
  'leadLag',
  'progression',
  'direction',
  'leastDelay',
  'title',
  'author',
];
const SCENARIO_OPTIONS = ['budget', 'runs', 'until', 'teleport', 'scenarioRoot'];

const rejectOptions = (names: readonly string[], input: string): void => {
  const given = names.find((name) => retimeCommand.getOptionValueSource(name) === 'cli');
  if (given)
    throw new OperatorError(`${retimeCommand.flagOf(given)} applies only to ${input}; omit it`);
};

/** A damaged file is recognised by its name, so that the right reader explains what is wrong. */
const isSynchroFile = async (file: string): Promise<boolean> => {
  if (/\.sumocfg$/i.test(file)) return false;
  return (await isUtdfFile(file)) || /\.csv(\.gz)?$/i.test(file);
};

const run = async (file: string, options: Options, signal: AbortSignal): Promise<void> => {
  const { seeds, runs, report, output = `${defaultDistrictName(file)}-retimed` } = options;
  const budgetS = options.budget ?? (runs === undefined ? BUDGET_S : undefined);
  const { cycle: cycles } = options;
  // No red lasts longer than the cycle, so this limit keeps the default waiting limit.
  if (cycles && cycles.maxS > DEFAULT_MAX_WAIT_S)
    throw new OperatorError(`--cycle may be at most ${DEFAULT_MAX_WAIT_S} s for a SUMO scenario`);
  findSumo('sumo', process.env);
  const scenario = limitPeriod(
    await readScenario(file, { reach: options.scenarioRoot }),
    options.until,
  );
  const files = prepareFiles(output, scenario);
  if (report !== undefined) withWriteErrors(report, () => assertWritableFile(report));
  // Only a search with a number of runs is repeatable, and can be expected to give the same files.
  if (runs === undefined)
    assertReplaceable(
      Object.values(files).map((path) => ({ path })),
      options,
    );
  const deadlineMs = budgetS && budgetS * 1000 - WRITING_MS;
  let stopProgress = () => {};
  const retiming = await retime(scenario, {
    seeds,
    cycles,
    minGreenS: options.minGreen,
    teleportS: options.teleport,
    jobs: options.jobs,
    deadlineMs,
    ...(report !== undefined && { laterRuns: DIAGRAM_RUNS }),
    searchRunsMax: runs,
    signal,
    watch: (read) => {
      stopProgress = startProgressBar(() => ({
        fraction: computeFraction(read(), { ...options, budgetS }),
        text: formatRetimeProgress(read()),
      }));
    },
  }).finally(() => stopProgress());
  const outputs: OutputFile[] = [
    toRetimedDistrict(files.district, retiming.district),
    { path: files.programs, contents: retiming.programs },
    { path: files.sheet, contents: formatTimingSheet(buildTimingSheet(retiming.lights)) },
  ];
  assertReplaceable(outputs, options);
  const command = listArguments(file, { ...options, runs: retiming.searchRuns || SUGGESTED_RUNS });
  const hasReport = report !== undefined && retiming.existingRuns.length > 0;
  if (hasReport) {
    const timeout =
      deadlineMs && AbortSignal.timeout(Math.max(0, Math.floor(deadlineMs - performance.now())));
    const study = await buildRetimingStudy(scenario, retiming, {
      seeds,
      teleportS: options.teleport,
      signal: timeout ? AbortSignal.any([signal, timeout]) : signal,
    });
    signal.throwIfAborted();
    outputs.push(
      toReportOutput(report, { title: `Retiming of ${study.name}`, command, studies: [study] }),
    );
  }
  writeOutputFiles(outputs, options);
  const summary = summariseRetiming(retiming, {
    scenario: file,
    seeds,
    files: { ...files, ...(hasReport && { report }) },
    // Without a time limit, the result will differ from the files of this run.
    command: ['greenwave', ...command, ...(retiming.outcome === 'out-of-time' ? ['--force'] : [])]
      .map(quoteForShell)
      .join(' '),
    elapsedS: performance.now() / 1000,
  });
  const text = options.json ? JSON.stringify(summary, roundNumber) : formatRetiming(summary);
  printOutput(text);
  if (retiming.outcome === 'out-of-time') process.exitCode = 1;
};

const limitPeriod = (scenario: SumoScenario, untilS: number | undefined): SumoScenario => {
  if (untilS === undefined) return scenario;
  if (untilS > scenario.beginS) return { ...scenario, endS: untilS };
  throw new OperatorError(`--until must be after the scenario’s begin time, ${scenario.beginS} s`);
};

/** Checks the output files before the search, so that no result is lost to a wrong path. */
const prepareFiles = (folder: string, { additional }: SumoScenario) => {
  const files = {
    district: join(folder, 'district.json'),
    programs: join(folder, 'programs.add.xml'),
    sheet: join(folder, 'timing-sheet.csv'),
  };
  if (additional.includes(resolve(files.programs)))
    throw new OperatorError(
      `the scenario reads ${files.programs}; choose another directory with -o`,
    );
  makeWritableFolder(folder);
  for (const path of Object.values(files)) withWriteErrors(path, () => assertWritableFile(path));
  return files;
};

/** Returns the used part of the time or of the runs, whichever is larger. */
const computeFraction = (
  { searchRuns, judgingRuns }: RetimeProgress,
  { budgetS, runs, seeds }: Options & { readonly budgetS: number | undefined },
): number =>
  Math.max(
    budgetS === undefined ? 0 : performance.now() / 1000 / budgetS,
    runs === undefined ? 0 : (searchRuns + judgingRuns) / (runs + 2 * seeds.length),
  );

/** Returns the arguments that repeat a retiming exactly. */
const listArguments = (file: string, options: Options): string[] => {
  const { runs, seeds, cycle, minGreen, until, teleport, scenarioRoot, output, report } = options;
  const values = {
    runs,
    seeds: `${seeds[0]}..${seeds.at(-1)}`,
    cycle: cycle && `${cycle.minS}..${cycle.maxS}`,
    'min-green': minGreen,
    until,
    teleport: teleport === DRIVE_DEFAULTS.teleportAfterS ? undefined : teleport,
    'scenario-root': scenarioRoot,
    output,
    report,
  };
  const flags = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, `${value}`],
  );
  return ['retime', file, ...flags];
};
