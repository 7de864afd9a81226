/**
 * `npm run soak`: long-running tests that are not part of `npm test`. It first simulates districts
 * with fault injection: many short runs, a few long runs, shared intersections and one large
 * district. It then measures the heap over a virtual week, and tests the web UI in a browser with a
 * recorded and a live district. It exits with code 1 if an invariant is violated, memory grows or
 * the frame rate is too low.
 *
 * Each simulation test runs `greenwave simulate` and prints the command line, so that it can be
 * reproduced.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import Table from 'cli-table3';
import { Command, InvalidArgumentError } from 'commander';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { soakHeap } from './heap-soak.ts';
import { soakLive } from './live-soak.ts';
import { soakPage } from './page-soak.ts';

const SIMULATED_PARTS = ['many', 'long', 'shared', 'large'] as const;
const PARTS = [...SIMULATED_PARTS, 'heap', 'page', 'live'] as const;
type Part = (typeof PARTS)[number];
type SimulatedPart = (typeof SIMULATED_PARTS)[number];

const parsePositiveNumber = (text: string): number => {
  const value = Number(text);
  if (value > 0 && value < Number.POSITIVE_INFINITY) return value;
  throw new InvalidArgumentError('It must be a positive number.');
};

const parsePositiveInteger = (text: string): number => {
  const value = parsePositiveNumber(text);
  if (Number.isInteger(value)) return value;
  throw new InvalidArgumentError('It must be an integer.');
};

const parseParts = (text: string): Part[] =>
  text.split(',').map((name) => {
    const part = PARTS.find((known) => known === name);
    if (part) return part;
    throw new InvalidArgumentError(`Valid parts are ${PARTS.join(', ')}.`);
  });

interface Options {
  readonly seeds: number;
  readonly minutes: number;
  readonly longSeeds: number;
  readonly hours: number;
  readonly sharedHours: number;
  readonly largeNodes: number;
  readonly largeHours: number;
  readonly heapHours: number;
  readonly pageMinutes: number;
  readonly first: number;
  readonly only: Part[];
}

const options = new Command('soak')
  .description('Runs soak tests of the simulation and the web UI. Use the options to shorten them.')
  .option('--seeds <n>', 'number of nine-node runs in the "many" test', parsePositiveInteger, 200)
  .option('--minutes <n>', 'virtual minutes per run in the "many" test', parsePositiveNumber, 10)
  .option(
    '--long-seeds <n>',
    'number of nine-node runs in the "long" test',
    parsePositiveInteger,
    4,
  )
  .option('--hours <n>', 'virtual hours per run in the "long" test', parsePositiveNumber, 1)
  .option(
    '--shared-hours <n>',
    'approximate virtual hours in the "shared" test, summed over all intersections',
    parsePositiveNumber,
    1_000,
  )
  .option('--large-nodes <n>', 'number of nodes in the "large" test', parsePositiveInteger, 500)
  .option('--large-hours <n>', 'virtual hours in the "large" test', parsePositiveNumber, 1)
  .option(
    '--heap-hours <n>',
    'virtual hours in the "heap" test, which uses six nodes',
    parsePositiveInteger,
    168,
  )
  .option(
    '--page-minutes <n>',
    'minutes of streaming to a browser in the "page" and "live" tests',
    parsePositiveInteger,
    10,
  )
  .option('--first <seed>', 'first seed', parsePositiveInteger, 1)
  .option('--only <parts>', `comma-separated list of: ${PARTS.join(', ')}`, parseParts, [...PARTS])
  .parse()
  .opts<Options>();

const { seeds, minutes, longSeeds, hours, sharedHours, largeNodes, largeHours, first, only } =
  options;
const simulated = SIMULATED_PARTS.filter((part) => only.includes(part));
const seedRange = (count: number) => `${first}..${first + count - 1}`;
/**
 * Estimated virtual hours per simulation run, summed over all shared intersections. The estimate
 * assumes that most intersections have two nodes and some have four, and that each run continues
 * briefly after fault injection ends.
 */
const SHARED_HOURS_PER_SEED = 1.1;
const sharedSeeds = Math.ceil(sharedHours / SHARED_HOURS_PER_SEED);

/** The arguments of `greenwave simulate` for each soak test. */
const simulateArgs: Record<SimulatedPart, readonly string[]> = {
  many: [
    '--seeds',
    seedRange(seeds),
    '--nodes',
    '9',
    '--minutes',
    `${minutes}`,
    '--faults',
    'heavy',
  ],
  long: [
    '--seeds',
    seedRange(longSeeds),
    '--nodes',
    '9',
    '--hours',
    `${hours}`,
    '--faults',
    'heavy',
  ],
  shared: [
    '--shared',
    '--seeds',
    seedRange(sharedSeeds),
    '--nodes',
    '4',
    '--minutes',
    '40',
    '--faults',
    'heavy',
  ],
  large: [
    '--seeds',
    seedRange(1),
    '--nodes',
    `${largeNodes}`,
    '--hours',
    `${largeHours}`,
    '--faults',
    'light',
  ],
};

/** The fields of the last line of `greenwave simulate --json` that are reported here. */
interface Summary {
  readonly runs: number;
  readonly nodes: number;
  readonly virtualSeconds: number;
  readonly wallSeconds: number;
  readonly speed: number;
  readonly leaderChanges: number;
  readonly crashes: number;
  readonly partitions: number;
  readonly commits: number;
  readonly reads: number;
  readonly intersectionHours: number;
  readonly greens: number;
  readonly settledSecondsMax: number | null;
  readonly violations: readonly unknown[];
}

const program = resolvePackagePath('dist/bin/greenwave.js');

/**
 * Runs one simulation soak test to completion and returns its summary, even if invariants were
 * violated.
 */
const runPart = async (part: SimulatedPart): Promise<Summary> => {
  const args = ['simulate', ...simulateArgs[part], '--json'];
  process.stderr.write(`greenwave ${args.join(' ')} …\n`);
  const child = spawn(process.execPath, [program, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const stop = () => child.kill();
  process.once('exit', stop);
  const exited = once(child, 'exit');
  let last = '{}';
  for await (const line of createInterface({ input: child.stdout })) last = line;
  await exited;
  process.off('exit', stop);
  const summary = JSON.parse(last) as Partial<Summary>;
  if (summary.runs === undefined)
    throw new Error(`expected a summary as the last line of output, but got ${last.slice(0, 200)}`);
  return summary as Summary;
};

const table = new Table({
  head: [
    'part',
    'runs',
    'nodes',
    'virtual h',
    'wall s',
    '× real time',
    'leader changes',
    'crashes',
    'partitions',
    'commits',
    'reads',
    'shared h',
    'greens',
    'max settling s',
    'violations',
  ],
  style: { head: [], border: [], compact: true },
});
let violations = 0;
for (const part of simulated) {
  const summary = await runPart(part);
  violations += summary.violations.length;
  table.push([
    part,
    summary.runs,
    summary.nodes,
    (summary.virtualSeconds / 3600).toFixed(2),
    Math.round(summary.wallSeconds),
    summary.speed,
    summary.leaderChanges,
    summary.crashes,
    summary.partitions,
    summary.commits,
    summary.reads,
    summary.intersectionHours,
    summary.greens,
    summary.settledSecondsMax ?? '–',
    summary.violations.length,
  ]);
}
if (simulated.length > 0) process.stdout.write(`${table}\n`);
const hasHeapPassed = !only.includes('heap') || (await soakHeap(options.heapHours, first));
const hasPagePassed = !only.includes('page') || (await soakPage(options.pageMinutes));
const hasLivePassed = !only.includes('live') || (await soakLive(options.pageMinutes));
process.exitCode = violations === 0 && hasHeapPassed && hasPagePassed && hasLivePassed ? 0 : 1;
