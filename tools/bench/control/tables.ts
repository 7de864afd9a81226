/**
 * `node dist/tools/bench/control/tables.js DATA WORK`: measures adaptive control with loops against
 * the existing programs, and prints the tables of docs/design/benchmarks.md. Each finished run is
 * stored in WORK, so an interrupted measurement resumes. Exits with 1 after a safety violation.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Command, Option } from 'commander';
import { integerInRange, jobsOption, parseSeconds } from '../../../cli/options/options.ts';
import { readScenario } from '../../../integrations/sumo/scenario.ts';
import { SIMULATION_V8_FLAGS } from '../../../runtime/io/simulation-flags.ts';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';
import type { StudyOptions } from '../../../studies/comparison/study-run.ts';
import type { RunRequest } from './measure-run.ts';
import { NETWORKS, type Network, prepareScenario } from './networks.ts';
import { formatTable, type MeasuredRun, type Row } from './table-text.ts';

const MEASURE_RUN = fileURLToPath(new URL('measure-run.js', import.meta.url));
const DEFAULT_SEEDS = 5;

const command = new Command('tables')
  .description('Measures adaptive control against the existing programs.')
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .argument('<work>', 'a folder for scenarios and finished runs; use a new one for each build')
  .addOption(new Option('--only <names...>').choices(NETWORKS.map(({ name }) => name)))
  .option('--held-out', 'include the held-out networks, for a table that will be published')
  .option('--earlier <checkout>', 'also run this built checkout of an earlier release')
  .option(
    '--seeds <count>',
    'number of seeds (default: 5, and 20 on cologne3)',
    integerInRange(1, 100),
  )
  .option('--duration <seconds>', 'run only the beginning of each scenario', parseSeconds)
  .addOption(jobsOption())
  .parse();
const options = command.opts<{
  only?: string[];
  heldOut?: true;
  earlier?: string;
  seeds?: number;
  duration?: number;
  jobs: number;
}>();
const [data = '', work = ''] = command.args.map((path) => resolve(path));

interface Variant {
  readonly name: string;
  readonly options: StudyOptions;
  readonly checkout?: string;
}

const EXISTING: Variant = { name: 'existing', options: { control: 'filed' } };
const ADAPTIVE: Variant = { name: 'adaptive', options: {} };
const FURTHER_VARIANTS: Readonly<Record<Network['kind'], readonly Variant[]>> = {
  corridor: [{ name: 'no forecasts', options: { useForecasts: false } }],
  network: [],
  town: [{ name: 'pedestrian priority', options: { usePedestrianPriority: true } }],
};

const measure = async (stored: string, request: RunRequest): Promise<MeasuredRun> => {
  if (!existsSync(stored)) {
    const args = [...SIMULATION_V8_FLAGS, MEASURE_RUN, JSON.stringify(request)];
    await writeFile(stored, (await promisify(execFile)(process.execPath, args)).stdout);
    console.error(`finished ${stored}`);
  }
  return JSON.parse(await readFile(stored, 'utf8'));
};

const measureNetwork = async (network: Network): Promise<Row[]> => {
  const { name, kind } = network;
  const { duration, earlier: checkout, seeds = network.seeds ?? DEFAULT_SEEDS } = options;
  const file = await prepareScenario(network, { data, work });
  const endS = duration && (await readScenario(file)).beginS + duration;
  // On a corridor, an earlier release would serve other pedestrians than the existing program.
  const earlier =
    checkout && kind !== 'corridor' ? [{ name: 'earlier', options: {}, checkout }] : [];
  const variants: Variant[] = [EXISTING, ADAPTIVE, ...FURTHER_VARIANTS[kind], ...earlier];
  const requests = variants.flatMap((variant) =>
    Array.from({ length: seeds }, (_, k) => ({ variant, seed: k + 1 })),
  );
  const runs = await runInParallel(requests, options.jobs, ({ variant, seed }) =>
    measure(join(work, name, `${variant.name} ${seed} ${duration ?? 'whole'}.json`), {
      file,
      options: { sensing: 'loops', keepClearanceTimes: true, seed, endS, ...variant.options },
      checkout: variant.checkout && resolve(variant.checkout),
      countsDilemmas: kind === 'corridor',
    }),
  );
  const runsOf = (variant: Variant) => runs.filter((_, k) => requests[k]?.variant === variant);
  return variants.map((variant) => ({
    network: network.isHeldOut ? `${name} (held out)` : name,
    control: variant.name,
    runs: runsOf(variant),
    existing: variant === EXISTING ? undefined : runsOf(EXISTING),
    earlier: variant === ADAPTIVE ? earlier.map(runsOf)[0] : undefined,
  }));
};

const selected = NETWORKS.filter(({ name }) => options.only?.includes(name) ?? true);
if (options.only && !options.heldOut && selected.some(({ isHeldOut }) => isHeldOut))
  command.error('a held-out network runs only with --held-out');
const networks = selected.filter(({ isHeldOut }) => options.heldOut || !isHeldOut);
for (const kind of new Set(networks.map((network) => network.kind))) {
  const rows: Row[] = [];
  for (const network of networks.filter((one) => one.kind === kind))
    rows.push(...(await measureNetwork(network)));
  console.log(`${formatTable(rows)}\n`);
  for (const { network, control, runs } of rows) {
    if (runs.every(({ unsafe = 0 }) => unsafe === 0)) continue;
    console.error(`safety violation: ${network}, ${control}`);
    process.exitCode = 1;
  }
}
