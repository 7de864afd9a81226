/**
 * `npm run compare:nema -- UTDF.csv WORK`: prints the delay of imported streets beside that under
 * SUMO's NEMA controller, as a Markdown table, and the movements that differ most.
 */
import { resolve } from 'node:path';
import { Command, Option } from 'commander';
import { sumOf } from '../../../protocol/arithmetic.ts';
import {
  computeMean,
  type Estimate,
  estimateChangePercent,
  estimateMean,
} from '../../../studies/comparison/statistics.ts';
import type { StudyFigures } from '../../../studies/comparison/study-run.ts';
import { prepareStreet, STREETS, TIMINGS, type Timing } from './nema-comparison.ts';

/** The movements of a street are listed if its delays differ by more than this. */
const NOTABLE_PERCENT = 10;
const LISTED_MOVEMENTS = 4;

const command = new Command('compare:nema')
  .description('Compares imported signals with the NEMA controller of SUMO.')
  .argument('<utdf>', 'comma-separated UTDF file')
  .argument('<work>', 'folder that keeps the finished runs')
  .option('--signals <ids...>', 'signals of one street (default: six streets of Tempe)')
  .addOption(new Option('--timings <names...>', 'timings to run').choices(TIMINGS).default(TIMINGS))
  .option('--seeds <n>', 'number of seeds', Number, 5)
  .parse();
const options = command.opts<{ signals?: string[]; timings: Timing[]; seeds: number }>();
const [utdf = '', work = ''] = command.args.map((path) => resolve(path));
const streets = options.signals ? { Signals: options.signals.map(Number) } : STREETS;

interface Pair {
  readonly nema: StudyFigures;
  readonly district: StudyFigures;
}

const formatEstimate = ({ mean, margin }: Estimate, { isChange = false } = {}): string =>
  `${isChange && mean > 0 ? '+' : ''}${mean.toFixed(1)}${margin === undefined ? '' : ` ± ${margin.toFixed(1)}`}`;

const delaysOf = (pairs: readonly Pair[], side: keyof Pair): number[] =>
  pairs.map((pair) => pair[side].meanDelayS);

/** Describes the movements whose total delay differs most. */
const describeMovements = (pairs: readonly Pair[]): string[] => {
  const measure = (side: keyof Pair, k: number) => {
    const runs = pairs.flatMap((pair) => pair[side].movements?.[k] ?? []);
    const totalS = sumOf(runs.map(({ vehicles, meanDelayS }) => vehicles * meanDelayS));
    return { totalS, meanS: totalS / sumOf(runs.map(({ vehicles }) => vehicles)) };
  };
  return (pairs[0]?.nema.movements ?? [])
    .map((one, k) => ({ ...one, nema: measure('nema', k), district: measure('district', k) }))
    .map((one) => ({ ...one, addedS: one.district.totalS - one.nema.totalS }))
    .sort((a, b) => Math.abs(b.addedS) - Math.abs(a.addedS))
    .slice(0, LISTED_MOVEMENTS)
    .map(
      ({ node, movement, nema, district }) =>
        `${node} ${movement} from ${nema.meanS.toFixed(0)} to ${district.meanS.toFixed(0)} s`,
    );
};

const notes: string[] = [];
console.log('| Timing | Street (`INTID`) | SUMO (s) | Greenwave (s) | Change (%) |');
console.log('|---|---|---|---|---|');
for (const timing of options.timings) {
  const changes: number[][] = [];
  for (const [title, signals] of Object.entries(streets)) {
    const { runNema, runDistrict } = await prepareStreet({ utdf, signals, timing, work });
    const pairs: Pair[] = [];
    for (let seed = 1; seed <= options.seeds; seed += 1)
      pairs.push({ nema: await runNema(seed), district: await runDistrict(seed) });
    const [nemaS, districtS] = [delaysOf(pairs, 'nema'), delaysOf(pairs, 'district')];
    const change = estimateChangePercent(nemaS, districtS);
    changes.push(
      districtS.map((delayS, k) => (100 * (delayS - (nemaS[k] ?? 0))) / computeMean(nemaS)),
    );
    const delays = [nemaS, districtS].map((delaysS) => formatEstimate(estimateMean(delaysS)));
    const cells = [
      `${title} (${signals.join(', ')})`,
      ...delays,
      formatEstimate(change, { isChange: true }),
    ];
    console.log(`| ${[timing, ...cells].join(' | ')} |`);
    if (Math.abs(change.mean) > NOTABLE_PERCENT)
      notes.push(`- ${title}, ${timing}: ${describeMovements(pairs).join(', ')}`);
  }
  const bySeed = Array.from({ length: options.seeds }, (_, k) =>
    computeMean(changes.map((one) => one[k] ?? 0)),
  );
  console.log(
    `| ${timing} | Mean | | | ${formatEstimate(estimateMean(bySeed), { isChange: true })} |`,
  );
}
console.log(['', ...notes].join('\n'));
