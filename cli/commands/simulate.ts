/**
 * `greenwave simulate`: simulates a district in virtual time, with random faults generated from a
 * seed. A range of seeds runs in parallel, with one process per core. After a failure, prints the
 * command that replays the run.
 */

import { styleText } from 'node:util';
import { Option } from 'commander';
import { simulateCity } from '../../gateways/city/scenarios/simulate-city.ts';
import { formatTimeSpan } from '../../protocol/time-span.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createJsonPrinter, createPrinter, rerunWith } from '../../runtime/io/process-io.ts';
import { SIMULATION_V8_FLAGS } from '../../runtime/io/simulation-flags.ts';
import { runWorkers } from '../../runtime/io/worker-processes.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { faultLevels } from '../../simulation/scenarios/fault-schedule.ts';
import {
  generateRunSchedule,
  type Outcome,
  simulate,
} from '../../simulation/scenarios/run-seed.ts';
import { sumOutcomes } from '../../simulation/scenarios/run-totals.ts';
import { shrinkSchedule } from '../../simulation/scenarios/shrink-schedule.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { positiveDurationUpTo } from '../options/durations.ts';
import {
  integerInRange,
  jobsOption,
  parseIndexList,
  parseSeedRange,
  parseSharerCount,
  referenceOption,
} from '../options/options.ts';
import {
  computeDurationMs,
  replayCommand,
  type SimulateArguments,
  toSimulateOptions,
  workerArguments,
} from '../options/simulate-arguments.ts';
import { timingWarningsOption } from '../options/timing-warnings.ts';
import { createProgressReporter } from '../output/progress.ts';
import { formatCityTotals, formatRunTotals } from '../output/simulation-text.ts';
import { readDistrictWithWarnings } from '../output/timing-warning-text.ts';

const NODES_MAX = 1000;
const DISTRICTS_MAX = 1000;
const HOURS_MAX = 24 * 365;
/**
 * Maximum number of seeds per child process. Seeds are batched because starting a process takes as
 * long as running a short simulation.
 */
const SEEDS_PER_PROCESS_MAX = 4;

export const simulateCommand: DocumentedCommand = new DocumentedCommand('simulate')
  .option(
    '--seed <number>',
    'random seed, which determines the whole run',
    integerInRange(0, Number.MAX_SAFE_INTEGER),
    1,
  )
  .option('--seeds <range>', 'run a range of seeds, such as 1..200', parseSeedRange)
  .option('--nodes <count>', 'number of nodes', integerInRange(1, NODES_MAX), 9)
  .addOption(
    new Option(
      '--district <file>',
      'district file to simulate (default: a generated district)',
    ).conflicts(['nodes', 'shared', 'sharers']),
  )
  .option(
    '--minutes <count>',
    'duration of fault injection, in virtual minutes (default: 10)',
    positiveDurationUpTo(HOURS_MAX * 60, 'min'),
  )
  .option(
    '--hours <count>',
    'duration of fault injection, in virtual hours',
    positiveDurationUpTo(HOURS_MAX, 'h'),
  )
  .addOption(
    new Option('--faults <level>', 'fault intensity').choices(faultLevels).default('heavy'),
  )
  .option('--shared', 'share each intersection between two to four nodes')
  .option(
    '--sharers <count>',
    'number of nodes (2, 3 or 4) that share each intersection',
    parseSharerCount,
  )
  .addOption(
    new Option(
      '--partitioned',
      'bootstrap the cluster on a partitioned network, with an expected node count (`expect`) of 1',
    ),
  )
  .option('--seed-peers', 'simulate a network without multicast, as with `node --peers`')
  .option(
    '--orders',
    'also issue operator overrides (flash, dark mode, manual control) and set clocks wrong',
  )
  .option(
    '--maintenance',
    'also replace, restore, recover and retire boards, damage stores, fill disks, revoke keys and degrade links (implies --orders)',
  )
  .addOption(
    new Option(
      '--city <districts>',
      'simulate a city with this many districts and a control centre, and inject random ' +
        'failures into the NATS servers that connect them',
    )
      .argParser(integerInRange(1, DISTRICTS_MAX))
      .conflicts([
        'seeds',
        'district',
        'shared',
        'sharers',
        'partitioned',
        'seedPeers',
        'orders',
        'maintenance',
        'only',
        'shrink',
      ]),
  )
  .option(
    '--only <indices>',
    'inject only the faults with these indices in the schedule, such as 3,17,21',
    parseIndexList,
  )
  .addOption(jobsOption())
  .addOption(referenceOption())
  .addOption(timingWarningsOption())
  .option('--shrink', 'after a failure, search for a smaller fault schedule that also fails')
  .option('--json', 'print the journal (for a single seed) and the summary as JSON lines')
  .document({
    notes: ['If an invariant is violated, the output includes the command that replays the run.'],
    examples: [
      {
        does: 'Run six nodes for five virtual minutes',
        run: 'greenwave simulate --seed 7 --nodes 6 --minutes 5',
        prints: `1 run of 6 nodes
5.5 min of virtual time in 4.1 s (80.3 × real time)
10 leader changes, 10 crashes, 0 lost disks
…
no violations; converged within 0.1 s of the last fault`,
      },
    ],
    exits: {
      0: 'no invariant was violated',
      1: 'an invariant was violated, or a worker process failed',
    },
  })
  .action(async (options: SimulateArguments) => {
    if (options.minutes !== undefined && options.hours !== undefined) {
      throw new OperatorError('--minutes and --hours cannot be used together');
    }
    if (options.seeds && (options.only || options.shrink)) {
      throw new OperatorError('--only and --shrink require a single --seed');
    }
    const runsInProcess = !options.seeds || options.jobs === 1;
    const code = runsInProcess ? await rerunWith(SIMULATION_V8_FLAGS) : undefined;
    process.exitCode = code ?? ((await run(options)) ? 0 : 1);
  });

const run = (options: SimulateArguments): Promise<boolean> => {
  if (options.district !== undefined) {
    for (const warning of readDistrictWithWarnings(options.district, options).warnings)
      printError(warning);
  }
  if (options.city !== undefined) return runCity(options.city, options);
  return options.seeds ? runMany(options.seeds, options) : runOne(options.seed, options);
};

const runCity = async (districts: number, options: SimulateArguments): Promise<boolean> => {
  const report = createProgressReporter();
  const totals = await simulateCity({
    seed: options.seed,
    nodes: options.nodes,
    faults: options.faults,
    durationMs: computeDurationMs(options),
    districts,
    reference: options.reference === true,
    onProgress: (k, nowMs, untilMs) =>
      report(() => `district ${k + 1} of ${districts}: ${Math.round((100 * nowMs) / untilMs)} %`),
  });
  createPrinter()(
    options.json ? JSON.stringify({ kind: 'city', ...totals }) : formatCityTotals(totals),
  );
  return totals.problems.length === 0;
};

const printViolations = ({ seed, violations }: Outcome, options: SimulateArguments): void => {
  for (const { invariant, t, node, message } of violations) {
    printError(
      `${styleText('red', 'violated')} ${styleText('bold', invariant)} at ${(t / 1000).toFixed(3)} s by ${node}`,
    );
    printError(`  ${message}`);
  }
  if (violations.length > 0) printError(`  replay: ${replayCommand(seed, options)}`);
};

const runOne = async (seed: number, options: SimulateArguments): Promise<boolean> => {
  const startedMs = performance.now();
  const report = createProgressReporter();
  const outcome = await simulate({
    ...toSimulateOptions(seed, options),
    ...(options.json && { journal: createJsonPrinter() }),
    progress: (nowMs, untilMs) =>
      report(() =>
        nowMs < untilMs
          ? `seed ${seed}: ${formatTimeSpan(nowMs)} of ${formatTimeSpan(untilMs)}`
          : `seed ${seed}: checking that the nodes converge`,
      ),
  });
  const total = sumOutcomes([outcome], performance.now() - startedMs);
  createPrinter()(options.json ? JSON.stringify({ ...total, seed }) : formatRunTotals(total));
  printViolations(outcome, options);
  if (options.shrink && outcome.violations[0]) await printShrunkSchedule(outcome, options);
  return outcome.violations.length === 0;
};

const printShrunkSchedule = async (failed: Outcome, options: SimulateArguments): Promise<void> => {
  const failedRun = toSimulateOptions(failed.seed, options);
  const report = createProgressReporter();
  const only = await shrinkSchedule(failedRun, failed, (count) =>
    report(() => `shrinking: trying ${pluralise(count, 'fault')}`),
  );
  printError(`the failure is reproduced by ${pluralise(only.length, 'fault')}:`);
  for (const fault of generateRunSchedule({ ...failedRun, only }))
    printError(`  ${JSON.stringify(fault)}`);
  printError(`  replay: ${replayCommand(failed.seed, options, only)}`);
};

/** Runs the seeds in child processes, or in this process if `--jobs` is 1. */
const runMany = async (seeds: readonly number[], options: SimulateArguments): Promise<boolean> => {
  const startedMs = performance.now();
  const outcomes: Outcome[] = [];
  const report = createProgressReporter();
  const print = createPrinter();
  const onOutcome = (outcome: Outcome) => {
    outcomes.push(outcome);
    if (options.json) {
      print(JSON.stringify(outcome));
      return;
    }
    printViolations(outcome, options);
    report(() => `${outcomes.length} of ${pluralise(seeds.length, 'seed')}`);
  };
  if (options.jobs === 1) {
    for (const seed of seeds) onOutcome(await simulate(toSimulateOptions(seed, options)));
  } else await runInChildProcesses(seeds, options, onOutcome);
  const total = sumOutcomes(outcomes, performance.now() - startedMs);
  const summary = { ...total, seeds: `${seeds[0]}..${seeds.at(-1)}` };
  print(options.json ? JSON.stringify(summary) : formatRunTotals(total));
  const unfinished = seeds.length - outcomes.length;
  if (unfinished > 0)
    printError(
      styleText(
        'red',
        `${pluralise(unfinished, 'seed')} did not finish because a worker process failed`,
      ),
    );
  return unfinished === 0 && total.violations.length === 0;
};

/** Splits the seeds into ranges, and runs each range in its own process. */
const runInChildProcesses = (
  seeds: readonly number[],
  options: SimulateArguments,
  onOutcome: (outcome: Outcome) => void,
): Promise<void> => {
  const size = Math.max(1, Math.min(SEEDS_PER_PROCESS_MAX, Math.ceil(seeds.length / options.jobs)));
  const commands = Array.from({ length: Math.ceil(seeds.length / size) }, (_, k) =>
    workerArguments(seeds.slice(k * size, (k + 1) * size), options),
  );
  const onLine = (line: unknown) => {
    const outcome = line as Outcome;
    // Skip the summary line that each child process prints, because it covers only that process's
    // seeds.
    if (typeof outcome.seed === 'number') onOutcome(outcome);
  };
  return runWorkers(commands, { jobs: options.jobs, flags: SIMULATION_V8_FLAGS, onLine });
};
