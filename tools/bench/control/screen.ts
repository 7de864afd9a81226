/**
 * `node tools/bench/control/screen.ts DATA WORK STREET`: compares one run of a street with its existing
 * timing, and prints one line. One seed finds large effects cheaply, and proves nothing.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { integerInRange, parseSeconds } from '../../../cli/options/options.ts';
import type { DetectionSpec } from '../../../studies/drive/detection/detection-spec.ts';
import type { DriveControl } from '../../../studies/drive/request-options.ts';
import { openSumoCache } from '../run-cache.ts';
import { estimateChange, valuesOf } from './comparison.ts';
import { type Control, measure } from './measure-run.ts';
import { HELD_OUT_SEED_MIN, type Network, SCREENED_NETWORKS } from './networks.ts';
import { measureStudyTable } from './study-tables.ts';
import { JUDGED_FIGURES, JUDGED_PERIOD, pairWithExisting } from './table-list.ts';

const NAMES = SCREENED_NETWORKS.map(({ name }) => name).join(', ');

const command = new Command('screen')
  .description('Compares one run of a street with its existing timing.')
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .argument('<work>', 'a folder that keeps finished runs, which several clones may share')
  .argument('<street>', `a UTDF file, or one of ${NAMES}`)
  .option(
    '--seed <number>',
    'the seed of the run, and of a family’s corridor',
    integerInRange(0, HELD_OUT_SEED_MIN - 1),
    1,
  )
  .option('--detection <spec>', 'as in greenwave drive')
  .option('--control <mode>', 'as in greenwave drive')
  .option('--retime', 'run the timing of greenwave retime instead of the nodes')
  .option('--demand <percent>', 'the share of the counted traffic', integerInRange(1, 200), 100)
  .option(
    '--warm-up <seconds>',
    'the time that is not measured',
    parseSeconds,
    JUDGED_PERIOD.warmUpS,
  )
  .option('--until <seconds>', 'the end of the run', parseSeconds, JUDGED_PERIOD.endS)
  .parse();
const { seed, detection, control, retime, demand, warmUp, until } = command.opts<{
  seed: number;
  detection?: DetectionSpec;
  control?: DriveControl;
  retime?: true;
  demand: number;
  warmUp: number;
  until: number;
}>();
const [data = '', work = '', street = ''] = command.args;

const findStreet = (): Network => {
  if (/\.csv$/i.test(street))
    return { kind: 'corridor', name: 'file', file: resolve(street), signals: [] };
  return (
    SCREENED_NETWORKS.find(({ name }) => name === street) ??
    command.error(`${street} is unknown or held out; choose one of ${NAMES}`)
  );
};

const network = findStreet();
const candidate: Control = retime
  ? { demandPercent: demand, isRetimed: true, options: { control: 'filed' } }
  : { demandPercent: demand, options: { control, sensing: detection } };

await using scenarios = await mkdtempDisposable(join(tmpdir(), 'greenwave-screen-'));
const [before, after] = await measureStudyTable('streets-zones', {
  data,
  work: scenarios.path,
  networks: [network],
  controls: pairWithExisting(candidate, { warmUpS: warmUp, endS: until }),
  figures: JUDGED_FIGURES,
  seeds: [seed],
  durationS: undefined,
  jobs: 1,
  memoise: openSumoCache(work).memoise,
  perform: measure,
});
if (!before || !after) throw new Error('A side of the comparison is missing');

const cells = JUDGED_FIGURES.map((figure) => {
  const [from, to] = [before, after].map((row) => +(valuesOf(row, figure)[0] ?? 0).toFixed(2));
  const { mean } = estimateChange({ network, before, after }, figure);
  const isMean = figure === 'delayS' || figure === 'stops';
  return `${figure} ${from} → ${to}${isMean ? ` (${mean > 0 ? '+' : ''}${mean.toFixed(1)} %)` : ''}`;
});
const remarks = [before.unservedCounts && 'overloaded', after.problem].filter(Boolean);
console.log(`${street}, seed ${seed}: ${[...cells, ...remarks].join('; ')}`);
