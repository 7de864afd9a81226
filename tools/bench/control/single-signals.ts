/**
 * `node dist/tools/bench/control/single-signals.js UTDF.csv WORK`: runs signals of a Synchro file
 * alone, with the same plan under SUMO's NEMA controller and under actuated coordination, and prints
 * the distribution of the extra delay. One seed screens all signals, and five repeat the worse ones.
 * Each finished run is stored in WORK. Exits with 1 after a safety violation.
 */
import { dirname, resolve } from 'node:path';
import { Command } from 'commander';
import { integerInRange } from '../../../cli/options/options.ts';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';
import {
  computeMean,
  estimateChangePercent,
  estimateMean,
} from '../../../studies/comparison/statistics.ts';
import { performRun } from '../../../studies/comparison/study-run.ts';
import { formatEstimate, formatTable } from '../markdown.ts';
import { openRunCache } from '../run-cache.ts';
import { listSingleSignals, type SingleSignal } from './single-signal-list.ts';

const PERIOD = { endS: 900, warmUpS: 300 };
const SEEDS = [1, 2, 3, 4, 5];
/** A signal is repeated if its extra delay exceeds both. */
const EXTRA_MAX = { percent: 15, seconds: 3 };
/** The upper edges of the classes of the distribution, in per cent. */
const CLASS_EDGES = [-15, -5, 5, 15, Number.POSITIVE_INFINITY];
const CLASS_NAMES = ['Below −15 %', '−15 to −5 %', '−5 to +5 %', '+5 to +15 %', 'Above +15 %'];

const command = new Command('single-signals')
  .description('Compares the delay of single signals under SUMO’s controller and under Greenwave.')
  .argument('<utdf>', 'Synchro file')
  .argument('<work>', 'a folder for scenarios and finished runs')
  .option('--others <count>', 'number of signals without an overlap', integerInRange(0, 1000), 30)
  .option('--only <ids...>', 'run only these of the selected signals')
  .option('--build <name>', 'name of this build in WORK; builds share the runs of SUMO', 'current')
  .parse();
const { others, only, build } = command.opts<{ others: number; only?: string[]; build: string }>();
const [utdf = '', work = ''] = command.args.map((path) => resolve(path));

interface Comparison {
  readonly signal: SingleSignal;
  /** The mean delay of each seed. */
  readonly sumoS: number[];
  readonly greenwaveS: number[];
}

const measureDelayS = async (
  { id, file }: SingleSignal,
  control: 'filed' | 'coordinated',
  seed: number,
): Promise<number> => {
  const name = control === 'filed' ? `filed ${seed}` : `coordinated ${build} ${seed}`;
  const options = { ...PERIOD, control, seed, sensing: 'loops', keepClearanceTimes: true } as const;
  const { meanDelayS, unsafe = 0 } = await openRunCache(dirname(file))(
    name,
    async () => (await performRun({ file, options })).figures,
  );
  if (unsafe > 0) {
    console.error(`safety violation: signal ${id}, seed ${seed}`);
    process.exitCode = 1;
  }
  return meanDelayS;
};

const compare = (signals: readonly SingleSignal[], seeds: readonly number[]) =>
  runInParallel(
    signals,
    1,
    async (signal): Promise<Comparison> => ({
      signal,
      sumoS: await runInParallel(seeds, 1, (seed) => measureDelayS(signal, 'filed', seed)),
      greenwaveS: await runInParallel(seeds, 1, (seed) =>
        measureDelayS(signal, 'coordinated', seed),
      ),
    }),
  );

const extraPercentOf = ({ sumoS, greenwaveS }: Comparison): number =>
  estimateChangePercent(sumoS, greenwaveS).mean;

const isWorse = (one: Comparison): boolean =>
  extraPercentOf(one) > EXTRA_MAX.percent &&
  computeMean(one.greenwaveS) - computeMean(one.sumoS) > EXTRA_MAX.seconds;

const formatDistribution = (all: readonly Comparison[]): string => {
  const rows = [true, false].flatMap((hasOverlap) => {
    const percents = all
      .filter(({ signal }) => signal.hasOverlap === hasOverlap)
      .map(extraPercentOf)
      .sort((a, b) => a - b);
    if (percents.length === 0) return [];
    const classes = percents.map((percent) => CLASS_EDGES.findIndex((edge) => percent <= edge));
    const middle = (percents.length - 1) / 2;
    const median = computeMean(percents.slice(Math.floor(middle), Math.ceil(middle) + 1));
    const figures = [percents[0], median, percents.at(-1)].map(
      (mean = 0) => `${formatEstimate({ n: 1, mean, margin: undefined }, 0, '+')} %`,
    );
    const counts = CLASS_EDGES.map((_, k) => `${classes.filter((one) => one === k).length}`);
    const name = hasOverlap ? 'With an overlap' : 'Others';
    return [[name, `${percents.length}`, ...counts, ...figures]];
  });
  return formatTable(['Signals', 'n', ...CLASS_NAMES, 'Least', 'Median', 'Most'], rows);
};

/** An extra delay that is significantly above the limit is bold. */
const formatSignals = (all: readonly Comparison[]): string =>
  formatTable(
    ['Signal', 'Overlap', 'SUMO (s)', 'Greenwave (s)', 'Extra delay'],
    all.map(({ signal, sumoS, greenwaveS }) => {
      const extra = estimateChangePercent(sumoS, greenwaveS);
      const text = `${formatEstimate(extra, 0, '+')} %`;
      const isAbove = extra.margin !== undefined && extra.mean - extra.margin > EXTRA_MAX.percent;
      return [
        signal.id,
        signal.hasOverlap ? 'Yes' : 'No',
        ...[sumoS, greenwaveS].map((delaysS) => formatEstimate(estimateMean(delaysS), 1)),
        isAbove ? `**${text}**` : text,
      ];
    }),
  );

const signals = await listSingleSignals(utdf, { work, others });
const screened = await compare(
  signals.filter(({ id }) => only?.includes(id) ?? true),
  SEEDS.slice(0, 1),
);
console.log(`${formatSignals(screened)}\n\n${formatDistribution(screened)}\n`);
const worse = screened.filter(isWorse).map(({ signal }) => signal);
if (worse.length > 0) console.log(formatSignals(await compare(worse, SEEDS)));
