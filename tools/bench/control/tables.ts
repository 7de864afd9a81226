/**
 * `node tools/bench/control/tables.ts DATA WORK`: measures the traffic tables of
 * docs/design/benchmarks.md, prints them, and replaces each in `results.json` as soon as it is complete.
 * Exits with 1 if the results miss a target.
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command, Option } from 'commander';
import { integerInRange, jobsOption, parseSeconds } from '../../../cli/options/options.ts';
import { VERSION } from '../../../runtime/version.ts';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import { WorkerPool } from '../../../studies/runner/worker-pool.ts';
import { openSumoCache } from '../run-cache.ts';
import type { RunRequest } from './measure-run.ts';
import { type Network, RETIMED_CORRIDORS } from './networks.ts';
import { compareWithRelease, readReleasedRows } from './release-comparison.ts';
import { RESULTS_FILE, type Row, readResults, replaceTables, writeResults } from './results.ts';
import { measureStudyTable } from './study-tables.ts';
import { measureRetiming, SYNCHRO_SEED_COUNT } from './synchro-retiming.ts';
import { SIMULATED_TABLES, SYNCHRO_TABLE, type TableName } from './table-list.ts';
import { TABLE_FORMATS } from './table-text.ts';
import { listMissedTargets } from './targets.ts';

const TABLE_NAMES = Object.keys(TABLE_FORMATS) as TableName[];
const NETWORK_NAMES = [...Object.values(SIMULATED_TABLES), { networks: RETIMED_CORRIDORS }]
  .flatMap(({ networks }): readonly Network[] => networks)
  .map(({ name }) => name);

const command = new Command('tables')
  .description(
    'Measures the traffic tables in SUMO. Any option but --jobs and --tables makes the measurement a trial, ' +
      'which writes no results, and omits the held-out networks unless --only names them. ' +
      'Finished runs are kept, so an interrupted measurement resumes.',
  )
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .argument('<work>', 'a folder that keeps scenarios and finished runs')
  .addOption(new Option('--tables <names...>', 'measure only these').choices(TABLE_NAMES))
  .addOption(
    new Option('--only <networks...>', 'run only these').choices([...new Set(NETWORK_NAMES)]),
  )
  .option('--seeds <count>', 'number of seeds', integerInRange(1, 100))
  .option('--first-seed <seed>', 'repeat a result on fresh seeds', integerInRange(1, 1000))
  .option('--duration <seconds>', `run only this long, except in ${SYNCHRO_TABLE}`, parseSeconds)
  .addOption(jobsOption())
  .parse();
const {
  jobs,
  tables = TABLE_NAMES,
  ...trial
} = command.opts<{
  tables?: TableName[];
  only?: string[];
  seeds?: number;
  firstSeed?: number;
  duration?: number;
  jobs: number;
}>();
const isTrial = Object.keys(trial).length > 0;
const [data = '', work = ''] = command.args.map((path) => resolve(path));

const { sumo, memoise } = openSumoCache(work);
const pool = new WorkerPool<RunRequest, StudyFigures>(
  fileURLToPath(new URL('run-worker.ts', import.meta.url)),
);

const listSeeds = (count: number) =>
  Array.from({ length: trial.seeds ?? count }, (_, k) => k + (trial.firstSeed ?? 1));

const isSelected = ({ name, isHeldOut }: Network): boolean =>
  !isTrial || (trial.only?.includes(name) ?? !isHeldOut);

const measureTable = async (name: TableName): Promise<Row[]> => {
  if (name === SYNCHRO_TABLE) {
    const options = { seeds: listSeeds(SYNCHRO_SEED_COUNT), jobs, memoise };
    const rows = await runInParallel(RETIMED_CORRIDORS.filter(isSelected), 1, async (corridor) => {
      const own = await measureRetiming(corridor, data, options);
      const delays = own.map(({ figures }) =>
        figures.delayS?.map((one) => one.toFixed(1)).join(' '),
      );
      console.error(`[${name}] ${corridor.name}: ${delays.join(' → ') || 'kept'}`);
      return own;
    });
    return rows.flat();
  }
  const { networks, seedCount, ...table } = SIMULATED_TABLES[name];
  return measureStudyTable(name, {
    ...table,
    data,
    work,
    networks: networks.filter(isSelected),
    seeds: listSeeds(seedCount),
    durationS: trial.duration,
    jobs,
    memoise,
    perform: (run) => pool.perform(run),
  });
};

const released = trial.duration === undefined && !trial.firstSeed ? readReleasedRows() : [];
const rows: Row[] = [];
try {
  for (const name of tables) {
    const measured = await measureTable(name);
    if (measured.length > 0) console.log(`${TABLE_FORMATS[name](measured)}\n`);
    rows.push(...measured);
    for (const line of compareWithRelease(released, measured)) console.log(`${line}\n`);
    if (isTrial) continue;
    const conditions = { version: VERSION, sumo };
    writeResults(replaceTables(readResults(), { conditions, rows: measured }));
    console.error(`wrote ${name} to ${RESULTS_FILE}; run npm run generate to update the pages`);
  }
} finally {
  pool.close();
}
for (const missed of listMissedTargets(rows)) {
  console.error(missed);
  process.exitCode = 1;
}
