/**
 * `npm run bench`: parses the options, runs the selected benchmarks and prints their results. It
 * exits with code 1 if a regression check or a job fails, or a preemption response time exceeds
 * its upper bound.
 */

import { Command, InvalidArgumentError } from 'commander';
import { messageOf } from '../../../protocol/error-message.ts';
import { PREVIOUS_RELEASE } from '../../releases/previous-release.ts';
import { FigureTable } from '../figure-table.ts';
import { formatGuards } from '../guards.ts';
import { parseCount } from '../integer-option.ts';
import { JOBS } from '../jobs/job-table.ts';
import { baselineRevision, currentRevision } from '../revision.ts';
import { benchActorsView } from './actors-view.ts';
import { benchChildren } from './children.ts';
import { benchBorders, benchCentre } from './city.ts';
import { benchCommits } from './commits.ts';
import { benchFailover } from './consensus.ts';
import { benchGuards } from './guards.ts';
import { benchIdle } from './idle.ts';
import { benchInspection } from './inspection.ts';
import { benchInspectorClients } from './inspector-clients.ts';
import { benchJobs } from './jobs.ts';
import { benchKeys } from './keys.ts';
import { benchAdmission, benchSteps } from './microbenchmarks.ts';
import { benchLamps, benchPreemption } from './response-times.ts';
import { type BenchOptions, type BenchRun, log } from './run.ts';
import { benchSimulation } from './simulation.ts';
import { benchStartup } from './startup.ts';

const PARTS: Readonly<Record<string, (run: BenchRun) => void | Promise<void>>> = {
  guards: benchGuards,
  commits: benchCommits,
  children: benchChildren,
  failover: benchFailover,
  idle: benchIdle,
  keys: benchKeys,
  startup: benchStartup,
  admission: benchAdmission,
  steps: benchSteps,
  simulation: benchSimulation,
  inspect: benchInspection,
  actors: benchActorsView,
  client: benchInspectorClients,
  preemption: benchPreemption,
  lamps: benchLamps,
  centre: benchCentre,
  borders: benchBorders,
  jobs: benchJobs,
};
const PART_NAMES = Object.keys(PARTS);

const JOB_NAMES = Object.keys(JOBS);

const parseNames = (valid: readonly string[]) => (text: string) => {
  const names = text.split(',');
  if (names.every((name) => valid.includes(name))) return names;
  throw new InvalidArgumentError(`Valid names are ${valid.join(', ')}.`);
};

const parseCounts = (text: string): number[] => text.split(',').map((one) => parseCount(one));

const command = new Command('bench')
  .description('Measures the performance of Greenwave on this host.')
  .option(
    '--only <parts>',
    `comma-separated list of: ${PART_NAMES.join(', ')}`,
    parseNames(PART_NAMES),
  )
  .option(
    '--compare <baseline>',
    'also measure this baseline: a Git revision or the directory of a built checkout (default with --only guards: the previous release)',
  )
  .option('--kills <n>', 'number of failovers for each system', parseCount, 11)
  .option('--loads <n>', 'number of throughput and start-up samples for each system', parseCount, 5)
  .option(
    '--calls <n>',
    'minimum number of samples per command in the "lamps" benchmark',
    parseCount,
    20,
  )
  .option('--seeds <n>', 'number of simulations in the "preemption" benchmark', parseCount, 20)
  .option(
    '--jobs <names>',
    `run only these of the "jobs": ${JOB_NAMES.join(', ')}`,
    parseNames(JOB_NAMES),
  )
  .option('--scales <factors>', 'multiples of the usual size of each job', parseCounts, [1, 10])
  .option('--runs <n>', 'number of samples of each job', parseCount, 1)
  .option('--no-peers', 'skip etcd, Serf and hashicorp/raft')
  .parse();
const { only, compare, ...options } = command.opts<
  BenchOptions & { only?: string[]; compare?: string }
>();

// A normal exit runs the handlers that stop child processes and remove temporary directories.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(1));
}

const prepareBaseline = (argument: string) => {
  log(`preparing ${argument} …`);
  try {
    return baselineRevision(argument);
  } catch (error) {
    return command.error(`error: --compare: ${messageOf(error)}`);
  }
};

const current = currentRevision();
const compared = compare ?? (only?.includes('guards') ? PREVIOUS_RELEASE.commit : undefined);
const baseline = compared === undefined ? undefined : prepareBaseline(compared);
const run: BenchRun = {
  options,
  current,
  baseline,
  revisions: baseline ? [current, baseline] : [current],
  port: 40_000 + (process.pid % 9000),
  table: new FigureTable(),
  guardResults: [],
};
for (const name of only ?? (options.jobs ? ['jobs'] : PART_NAMES)) await PARTS[name]?.(run);

process.stdout.write(`${run.table.text()}\n`);
if (run.guardResults.length > 0) process.stdout.write(`${formatGuards(run.guardResults)}\n`);
if (run.guardResults.some(({ hasPassed }) => !hasPassed)) process.exitCode = 1;
process.exit();
