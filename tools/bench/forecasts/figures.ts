/**
 * `node tools/bench/forecasts/figures.ts [DISTRICT…]`: measures the accuracy of signal
 * forecasts in each control mode. Uses the bundled district by default.
 */
import Table from 'cli-table3';
import { Command, Option } from 'commander';
import { CONTROLS } from '../../../protocol/district/district.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { parseCount } from '../integer-option.ts';
import { summariseSamples } from '../statistics.ts';
import { evaluateForecasts, type ForecastOutcome, isWithinBounds } from './forecast-evaluation.ts';

/**
 * A forecast counts as accurate if the lamp changes within this tolerance of the predicted most
 * likely time (`likelyMs`).
 */
const TOLERANCE_MS = 2000;
/**
 * Upper limits of the forecast horizon buckets, in seconds. The `--ahead` option groups the results
 * into these buckets.
 */
const HORIZON_BUCKETS_S = [3, 6, 10, 15, 25, 40, Number.POSITIVE_INFINITY];

const program = new Command('figures')
  .argument('[districts...]', 'district files', [shippedDistrict])
  .option('--seeds <n>', 'number of runs for each control mode', parseCount, 2)
  .option('--from <seed>', 'first seed', parseCount, 1)
  .option('--minutes <n>', 'duration of each run', parseCount, 15)
  .addOption(new Option('--control <kind>', 'measure only this control mode').choices(CONTROLS))
  .option('--calm', 'run without preemptions and faults')
  .option('--ahead', 'also break down the results by forecast horizon')
  .parse();
const {
  seeds,
  from,
  minutes,
  control: only,
  calm,
  ahead,
} = program.opts<{
  seeds: number;
  from: number;
  minutes: number;
  control?: string;
  calm?: true;
  ahead?: true;
}>();

const CONFIGURATIONS = [
  ...CONTROLS.map((control) => ({ control, isSensing: true })),
  { control: 'coordinated' as const, isSensing: false },
];

const formatPercent = (part: number, total: number, digits = 1) =>
  total === 0 ? '' : `${((100 * part) / total).toFixed(digits)} %`;
const formatMedianAndP99 = (values: readonly number[]) => {
  const { n, median, p99 } = summariseSamples(values);
  return n === 0 ? '' : `${(median / 1000).toFixed(1)} (${(p99 / 1000).toFixed(1)})`;
};
const isAccurate = ({ expected, actualMs }: ForecastOutcome) =>
  Math.abs((expected.likelyMs ?? Number.NaN) - actualMs) <= TOLERANCE_MS;

const table = new Table({
  head: [
    'control',
    'change',
    'n',
    'in bounds, all',
    'n, undisturbed',
    'in bounds',
    'has latest',
    'width (s)',
    'has likely',
    'accurate',
    'confidence',
    'horizon (s)',
  ],
  style: { head: [], border: [], compact: true },
});

const addRow = (name: string, change: string, all: readonly ForecastOutcome[]) => {
  const undisturbed = all.filter(({ isDisturbed }) => !isDisturbed);
  const bounded = undisturbed.filter(({ expected }) => expected.latestMs !== undefined);
  const likely = undisturbed.filter(({ expected }) => expected.likelyMs !== undefined);
  const confidenceSum = likely.reduce((sum, { expected }) => sum + (expected.confidence ?? 0), 0);
  table.push([
    name,
    change,
    all.length,
    formatPercent(all.filter(isWithinBounds).length, all.length),
    undisturbed.length,
    formatPercent(undisturbed.filter(isWithinBounds).length, undisturbed.length, 2),
    formatPercent(bounded.length, undisturbed.length, 0),
    formatMedianAndP99(
      bounded.map(({ expected }) => (expected.latestMs ?? 0) - expected.earliestMs),
    ),
    formatPercent(likely.length, undisturbed.length, 0),
    formatPercent(likely.filter(isAccurate).length, likely.length, 0),
    formatPercent(confidenceSum / 100, likely.length, 0),
    formatMedianAndP99(undisturbed.map(({ actualMs }) => actualMs)),
  ]);
};

for (const { control, isSensing } of CONFIGURATIONS) {
  if (only !== undefined && control !== only) continue;
  const outcomes: ForecastOutcome[] = [];
  for (const file of program.processedArgs[0] as string[]) {
    const original = readDistrict(file);
    const intersections = original.intersections.map((one) => ({ ...one, control }));
    const isAnyShared = original.intersections.some(isShared);
    if (isAnyShared && control !== 'coordinated') continue;
    for (let seed = from; seed < from + seeds; seed += 1) {
      const district = { ...original, intersections };
      const run = { district, seed, minutes, isSensing, hasDisturbances: !calm };
      outcomes.push(...(await evaluateForecasts(run)));
    }
  }
  const name = `${control}${isSensing ? '' : ', no sensors'}`;
  for (const change of ['start', 'end'] as const) {
    const all = outcomes.filter((one) => one.change === change);
    addRow(name, change, all);
    if (!ahead) continue;
    HORIZON_BUCKETS_S.forEach((untilS, k) => {
      const isInBucket = ({ expected: { likelyMs = -1 } }: ForecastOutcome) =>
        likelyMs >= (HORIZON_BUCKETS_S[k - 1] ?? 0) * 1000 && likelyMs < untilS * 1000;
      addRow('', `likely within ${untilS} s`, all.filter(isInBucket));
    });
  }
}
process.stdout.write(`${table.toString()}\n`);
