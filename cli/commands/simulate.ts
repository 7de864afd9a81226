/**
 * `greenwave simulate`: simulates a city in virtual time, with faults drawn from a seed, or many
 * seeds in as many processes as there are cores. After a failure it prints the command that replays
 * it.
 */

import { Option } from 'commander';
import pc from 'picocolors';
import { simulateCity } from '../../integrations/nats/scenarios/simulate-city.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { jsonPrinter, printer, rerunWith } from '../../runtime/io/process-io.ts';
import { runWorkers } from '../../runtime/io/worker-processes.ts';
import { faultLevels } from '../../simulation/scenarios/fault-schedule.ts';
import { faultsOf, type Outcome, simulate } from '../../simulation/scenarios/run-seed.ts';
import { totalOf } from '../../simulation/scenarios/run-totals.ts';
import { shrinkSchedule } from '../../simulation/scenarios/shrink-schedule.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  jobsOption,
  positionList,
  positive,
  referenceOption,
  seedRange,
  sharerCount,
  wholeNumber,
} from '../options/options.ts';
import {
  durationMsOf,
  replayCommand,
  runOptionsOf,
  type SimulateArguments,
  workerArguments,
} from '../options/simulate-arguments.ts';
import { progress } from '../output/progress.ts';
import { cityTotalsText, hoursText, totalsText } from '../output/simulation-text.ts';

const NODES_MAX = 1000;
const DISTRICTS_MAX = 1000;
const HOURS_MAX = 24 * 365;
/** Seeds that one process runs, because starting a process costs as much as a short run. */
const SEEDS_A_PROCESS = 4;
/**
 * A city creates much short-lived garbage: these flags give it more room, and no threads to collect
 * it. Node.js reads them only at its start, so the command starts itself once more with them.
 * Rejected: `NODE_OPTIONS`, which users would have to know of.
 */
export const CITY_FLAGS = ['--max-semi-space-size=64', '--single-threaded-gc'];

export const simulateCommand: DocumentedCommand = new DocumentedCommand('simulate')
  .option(
    '--seed <number>',
    'everything is drawn from it',
    wholeNumber(0, Number.MAX_SAFE_INTEGER),
    1,
  )
  .option('--seeds <range>', 'run many seeds, such as 1..200', seedRange)
  .option('--nodes <count>', 'number of nodes', wholeNumber(1, NODES_MAX), 9)
  .addOption(
    new Option('--district <file>', 'a district of your own (default: a made-up town)').conflicts([
      'nodes',
      'shared',
      'sharers',
    ]),
  )
  .option(
    '--minutes <count>',
    'virtual minutes with faults (default: 10)',
    positive(HOURS_MAX * 60),
  )
  .option('--hours <count>', 'the same in hours', positive(HOURS_MAX))
  .addOption(
    new Option('--faults <level>', 'how many faults').choices(faultLevels).default('heavy'),
  )
  .option('--shared', 'two to four nodes share each intersection')
  .option('--sharers <count>', 'so many nodes (2, 3 or 4) share each intersection', sharerCount)
  .option('--apart', 'no `expect` in the district, and a network that is split at the start')
  .option('--orders', 'let people order yellow flash, dark lamps and stages meanwhile')
  .addOption(
    new Option(
      '--city <districts>',
      'so many districts tell a city how they are, over servers that fail',
    )
      .argParser(wholeNumber(1, DISTRICTS_MAX))
      .conflicts(['seeds', 'district', 'shared', 'sharers', 'apart', 'orders', 'only', 'shrink']),
  )
  .option('--only <places>', 'only these faults of the schedule, such as 3,17,21', positionList)
  .addOption(jobsOption())
  .addOption(referenceOption())
  .option('--shrink', 'after a failure, look for a shorter schedule that fails too')
  .option('--json', 'print the journal (of one seed) and the summary as JSON lines')
  .document({
    notes: ['If a rule is broken, the command that replays the run is printed.'],
    examples: [
      {
        does: 'Run six nodes for five virtual minutes',
        run: 'greenwave simulate --seed 7 --nodes 6 --minutes 5',
        prints: `1 run of 6 nodes
0.09 h of virtual time in 4.1 s (80.3 × real time)
10 leader changes, 10 crashes, 0 lost disks
…
no violation; settled 0.1 s after the last fault or sooner`,
      },
    ],
    exits: { 0: 'no rule was broken', 1: 'a rule was broken, or a process failed' },
  })
  .action(async (options: SimulateArguments) => {
    if (options.minutes !== undefined && options.hours !== undefined) {
      throw new OperatorError('give --minutes or --hours, not both');
    }
    if (options.seeds && (options.only || options.shrink)) {
      throw new OperatorError('--only and --shrink are for one --seed');
    }
    const isHere = !options.seeds || options.jobs === 1;
    const code = isHere ? await rerunWith(CITY_FLAGS) : undefined;
    process.exitCode = code ?? ((await run(options)) ? 0 : 1);
  });

const run = (options: SimulateArguments): Promise<boolean> => {
  if (options.city !== undefined) return runCity(options.city, options);
  return options.seeds ? runMany(options.seeds, options) : runOne(options.seed, options);
};

const runCity = async (districts: number, options: SimulateArguments): Promise<boolean> => {
  const report = progress();
  const totals = await simulateCity({
    seed: options.seed,
    nodes: options.nodes,
    faults: options.faults,
    durationMs: durationMsOf(options),
    districts,
    reference: options.reference === true,
    onProgress: (k, nowMs, untilMs) =>
      report(() => `district ${k + 1} of ${districts}: ${Math.round((100 * nowMs) / untilMs)} %`),
  });
  printer()(options.json ? JSON.stringify({ kind: 'city', ...totals }) : cityTotalsText(totals));
  return totals.problems.length === 0;
};

const log = (text: string) => process.stderr.write(`${text}\n`);

const printViolations = ({ seed, violations }: Outcome, options: SimulateArguments): void => {
  for (const { invariant, t, node, message } of violations) {
    log(`${pc.red('violated')} ${pc.bold(invariant)} at ${(t / 1000).toFixed(3)} s by ${node}`);
    log(`  ${message}`);
  }
  if (violations.length > 0) log(`  again: ${replayCommand(seed, options)}`);
};

const runOne = async (seed: number, options: SimulateArguments): Promise<boolean> => {
  const startedMs = performance.now();
  const tell = progress();
  const outcome = await simulate({
    ...runOptionsOf(seed, options),
    ...(options.json && { journal: jsonPrinter() }),
    progress: (nowMs, untilMs) =>
      tell(() => `seed ${seed}: ${hoursText(nowMs)} of ${hoursText(untilMs)}`),
  });
  const total = totalOf([outcome], performance.now() - startedMs);
  printer()(options.json ? JSON.stringify({ ...total, seed }) : totalsText(total));
  printViolations(outcome, options);
  if (options.shrink && outcome.violations[0]) await printShrunkSchedule(outcome, options);
  return outcome.violations.length === 0;
};

const printShrunkSchedule = async (failed: Outcome, options: SimulateArguments): Promise<void> => {
  const failedRun = runOptionsOf(failed.seed, options);
  const report = progress();
  const only = await shrinkSchedule(failedRun, failed, (count) =>
    report(() => `shrinking: trying ${count} faults`),
  );
  log(`${only.length} faults are enough:`);
  for (const fault of faultsOf({ ...failedRun, only })) log(`  ${JSON.stringify(fault)}`);
  log(`  again: ${replayCommand(failed.seed, options, only)}`);
};

/** Runs seeds in several processes, or in this one if only one is allowed. */
const runMany = async (seeds: readonly number[], options: SimulateArguments): Promise<boolean> => {
  const startedMs = performance.now();
  const outcomes: Outcome[] = [];
  const tell = progress();
  const print = printer();
  const take = (outcome: Outcome) => {
    outcomes.push(outcome);
    if (options.json) {
      print(JSON.stringify(outcome));
      return;
    }
    printViolations(outcome, options);
    tell(() => `${outcomes.length} of ${seeds.length} seeds`);
  };
  if (options.jobs === 1) {
    for (const seed of seeds) take(await simulate(runOptionsOf(seed, options)));
  } else await inProcesses(seeds, options, take);
  const total = totalOf(outcomes, performance.now() - startedMs);
  const last = { ...total, seeds: `${seeds[0]}..${seeds.at(-1)}` };
  print(options.json ? JSON.stringify(last) : totalsText(total));
  const untold = seeds.length - outcomes.length;
  if (untold > 0) log(pc.red(`${untold} seeds came to no end: a process of theirs failed`));
  return untold === 0 && total.violations.length === 0;
};

/** Splits the seeds into ranges, and runs each range in its own process. */
const inProcesses = (
  seeds: readonly number[],
  options: SimulateArguments,
  onOutcome: (outcome: Outcome) => void,
): Promise<void> => {
  const size = Math.max(1, Math.min(SEEDS_A_PROCESS, Math.ceil(seeds.length / options.jobs)));
  const commands = Array.from({ length: Math.ceil(seeds.length / size) }, (_, k) =>
    workerArguments(seeds.slice(k * size, (k + 1) * size), options),
  );
  const onLine = (line: unknown) => {
    const outcome = line as Outcome;
    // The last line of a child process summarises only its own seeds.
    if (typeof outcome.seed === 'number') onOutcome(outcome);
  };
  return runWorkers(commands, { jobs: options.jobs, flags: CITY_FLAGS, onLine });
};
