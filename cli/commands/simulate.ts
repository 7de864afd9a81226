/**
 * `greenwave simulate`: simulates a city in virtual time, with faults drawn from a seed, or many
 * seeds in as many processes as there are cores. After a failure it prints the command that replays
 * it.
 */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Option } from 'commander';
import pc from 'picocolors';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { jsonPrinter, printer, rerunWith, startGreenwave } from '../../runtime/io/process-io.ts';
import type { Sharers } from '../../simulation/district/shared-town.ts';
import { type FaultLevel, faultLevels } from '../../simulation/scenarios/fault-schedule.ts';
import {
  faultsOf,
  type Outcome,
  type SimulateOptions,
  simulate,
} from '../../simulation/scenarios/run-seed.ts';
import { shrink } from '../../simulation/scenarios/shrink.ts';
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
import { progress } from '../output/progress.ts';
import { runCity } from '../verify/simulate-city.ts';

const NODES_MAX = 1000;
const DISTRICTS_MAX = 1000;
const HOURS_MAX = 24 * 365;
/** Seeds that one process runs, because starting a process costs as much as a short run. */
const SEEDS_A_PROCESS = 4;
/** The most runs in a search for a shorter schedule. */
const SHRINK_RUNS_MAX = 300;
/**
 * A city creates much short-lived garbage: these flags give it more room, and no threads to collect
 * it. Node.js reads them only at its start, so the command starts itself once more with them.
 * Rejected: `NODE_OPTIONS`, which users would have to know of.
 */
export const CITY_FLAGS = ['--max-semi-space-size=64', '--single-threaded-gc'];

interface Options {
  readonly seed: number;
  readonly seeds?: readonly number[];
  readonly nodes: number;
  readonly district?: string;
  readonly minutes?: number;
  readonly hours?: number;
  readonly faults: FaultLevel;
  readonly apart?: true;
  readonly orders?: true;
  readonly city?: number;
  readonly shared?: true;
  readonly sharers?: Sharers;
  readonly only?: readonly number[];
  readonly jobs: number;
  readonly shrink?: true;
  readonly reference?: true;
  readonly json?: true;
}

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
  .action(async (options: Options) => {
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

const run = (options: Options): Promise<boolean> => {
  if (options.city !== undefined) {
    return runCity({
      seed: options.seed,
      nodes: options.nodes,
      faults: options.faults,
      durationMs: durationMsOf(options),
      districts: options.city,
      reference: options.reference === true,
      isJson: options.json === true,
      print: printer(),
      tell: progress(),
    });
  }
  return options.seeds ? runMany(options.seeds, options) : runOne(options.seed, options);
};

const durationMsOf = ({ minutes = 10, hours }: Options): number =>
  Math.round((hours === undefined ? minutes * 60 : hours * 3600) * 1000);

const plan = (seed: number, options: Options): SimulateOptions => ({
  seed,
  nodes: options.nodes,
  ...(options.district !== undefined && { district: readDistrict(options.district) }),
  durationMs: durationMsOf(options),
  faults: options.faults,
  ...(options.apart && { apart: true }),
  ...(options.orders && { orders: true }),
  ...((options.sharers ?? options.shared) && { shared: options.sharers ?? true }),
  ...(options.only && { only: options.only }),
  ...(options.reference && { reference: true }),
});

/** The arguments that determine a run, as they are typed. */
const lengthArgs = ({ minutes, hours }: Options) =>
  hours === undefined ? ['--minutes', `${minutes ?? 10}`] : ['--hours', `${hours}`];

const placeArgs = ({ district, nodes }: Options) =>
  district === undefined ? ['--nodes', `${nodes}`] : ['--district', district];

const kindArgs = ({ shared, sharers, apart, orders, reference }: Options) => [
  ...(sharers ? ['--sharers', `${sharers}`] : shared ? ['--shared'] : []),
  ...(apart ? ['--apart'] : []),
  ...(orders ? ['--orders'] : []),
  ...(reference ? ['--reference'] : []),
];

const commandOf = (seed: number, options: Options, only = options.only): string =>
  [
    `greenwave simulate --seed ${seed}`,
    ...placeArgs(options),
    ...lengthArgs(options),
    ['--faults', options.faults, ...kindArgs(options)].join(' '),
    ...(only ? [`--only ${only.join(',') || "''"}`] : []),
  ].join(' ');

const log = (text: string) => process.stderr.write(`${text}\n`);

const printViolations = ({ seed, violations }: Outcome, options: Options): void => {
  for (const { invariant, t, node, message } of violations) {
    log(`${pc.red('violated')} ${pc.bold(invariant)} at ${(t / 1000).toFixed(3)} s by ${node}`);
    log(`  ${message}`);
  }
  if (violations.length > 0) log(`  again: ${commandOf(seed, options)}`);
};

const runOne = async (seed: number, options: Options): Promise<boolean> => {
  const startedMs = performance.now();
  const tell = progress();
  const outcome = await simulate({
    ...plan(seed, options),
    ...(options.json && { journal: jsonPrinter() }),
    progress: (nowMs, untilMs) => tell(() => `seed ${seed}: ${hours(nowMs)} of ${hours(untilMs)}`),
  });
  const total = totalOf([outcome], performance.now() - startedMs);
  printer()(options.json ? JSON.stringify({ ...total, seed }) : textOf(total));
  printViolations(outcome, options);
  if (options.shrink && outcome.violations[0]) await shrinkSchedule(outcome, options);
  return outcome.violations.length === 0;
};

/** Looks for a shorter schedule that violates the same invariant. */
const shrinkSchedule = async ({ seed, violations }: Outcome, options: Options): Promise<void> => {
  const { only, ...base } = plan(seed, options);
  const tell = progress();
  const places = await shrink({
    places: only ?? faultsOf(base).map((_, place) => place),
    runsMax: SHRINK_RUNS_MAX,
    fails: async (tried) => {
      tell(() => `shrinking: trying ${tried.length} faults`);
      const outcome = await simulate({ ...base, only: tried });
      return outcome.violations[0]?.invariant === violations[0]?.invariant;
    },
  });
  const faults = faultsOf({ ...base, only: places });
  log(`${places.length} faults are enough:`);
  for (const fault of faults) log(`  ${JSON.stringify(fault)}`);
  log(`  again: ${commandOf(seed, options, places)}`);
};

/** Runs seeds in several processes, or in this one if only one is allowed. */
const runMany = async (seeds: readonly number[], options: Options): Promise<boolean> => {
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
    for (const seed of seeds) take(await simulate(plan(seed, options)));
  } else await inProcesses(seeds, options, take);
  const total = totalOf(outcomes, performance.now() - startedMs);
  const last = { ...total, seeds: `${seeds[0]}..${seeds.at(-1)}` };
  print(options.json ? JSON.stringify(last) : textOf(total));
  const untold = seeds.length - outcomes.length;
  if (untold > 0) log(pc.red(`${untold} seeds came to no end: a process of theirs failed`));
  return untold === 0 && total.violations.length === 0;
};

const inProcesses = async (
  seeds: readonly number[],
  options: Options,
  take: (outcome: Outcome) => void,
): Promise<void> => {
  const waiting = [...seeds];
  const size = Math.max(1, Math.min(SEEDS_A_PROCESS, Math.ceil(seeds.length / options.jobs)));
  const work = async () => {
    for (let some = waiting.splice(0, size); some.length > 0; some = waiting.splice(0, size)) {
      await runProcess(some, options, take);
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
};

const runProcess = async (
  seeds: readonly number[],
  options: Options,
  take: (outcome: Outcome) => void,
): Promise<void> => {
  const range = ['--seeds', `${seeds[0]}..${seeds.at(-1)}`, ...placeArgs(options)];
  const how = ['--faults', options.faults, ...kindArgs(options)];
  const args = ['simulate', ...range, ...lengthArgs(options), ...how];
  const stdio = ['ignore' as const, 'pipe' as const, 'inherit' as const];
  const child = startGreenwave([...args, '--jobs', '1', '--json'], { stdio }, CITY_FLAGS);
  const ended = once(child, 'close');
  if (!child.stdout) return;
  for await (const line of createInterface({ input: child.stdout })) {
    const outcome = JSON.parse(line) as Outcome;
    // The last line of the child process summarizes its own seeds only.
    if (typeof outcome.seed === 'number') take(outcome);
  }
  await ended;
};

const summedCounts = [
  'faults',
  'leaderChanges',
  'crashes',
  'wipes',
  'partitions',
  'cuts',
  'stalls',
  'suspensions',
  'commits',
  'reads',
  'yields',
  'outbids',
  'grants',
  'releases',
  'greens',
  'events',
] as const;

/** The sums of all runs. `wallMs` is how long they took together. */
export const totalOf = (outcomes: readonly Outcome[], wallMs: number) => {
  const sum = (of: (outcome: Outcome) => number) =>
    outcomes.reduce((total, outcome) => total + of(outcome), 0);
  const sums = Object.fromEntries(summedCounts.map((key) => [key, sum((outcome) => outcome[key])]));
  const virtualSeconds = Math.round(sum((outcome) => outcome.virtualSeconds) * 1000) / 1000;
  const failed = outcomes.filter(({ violations }) => violations.length > 0);
  return {
    kind: 'summary' as const,
    runs: outcomes.length,
    nodes: outcomes[0]?.nodes ?? 0,
    virtualSeconds,
    wallSeconds: Math.round(wallMs) / 1000,
    speed: wallMs > 0 ? Math.round((virtualSeconds / wallMs) * 10_000) / 10 : 0,
    ...(sums as Record<(typeof summedCounts)[number], number>),
    intersectionHours: Math.round(sum((outcome) => outcome.intersectionHours) * 1000) / 1000,
    groups: Math.max(0, ...outcomes.map(({ groups }) => groups)),
    settledSecondsMax: Math.max(0, ...outcomes.map(({ settledSeconds }) => settledSeconds ?? 0)),
    failedSeeds: failed.map(({ seed }) => seed).sort((a, b) => a - b),
    violations: failed.flatMap(({ seed, violations }) =>
      violations.map((violation) => ({ seed, ...violation })),
    ),
  };
};

const hours = (ms: number) => `${(ms / 3_600_000).toFixed(2)} h`;

/** The same as text. */
export const textOf = (total: ReturnType<typeof totalOf>): string => {
  const { nodes, virtualSeconds, wallSeconds, speed, violations } = total;
  const what = [
    `${total.runs} ${total.runs === 1 ? 'run' : 'runs'} of ${nodes} nodes`,
    `${hours(virtualSeconds * 1000)} of virtual time in ${wallSeconds} s (${speed} × real time)`,
    `${total.leaderChanges} leader changes, ${total.crashes} crashes, ${total.wipes} lost disks`,
    `${total.partitions} partitions, ${total.cuts} cuts`,
    `${total.stalls} stalls, ${total.suspensions} hosts asleep`,
    `${total.commits} commits, ${total.reads} leased reads`,
    `${total.yields} nodes left their group for another, ${total.outbids} began a later life`,
    ...(total.intersectionHours > 0
      ? [
          `${total.intersectionHours} hours of shared intersections: ${total.grants} grants, ` +
            `${total.releases} releases, ${total.greens} greens lit`,
        ]
      : []),
  ].join('\n');
  const verdict =
    violations.length === 0
      ? pc.green(
          `no violation; settled ${total.settledSecondsMax} s after the last fault or sooner`,
        )
      : pc.red(`${violations.length} violations, of seeds ${total.failedSeeds.join(', ')}`);
  return `${what}\n${verdict}`;
};
