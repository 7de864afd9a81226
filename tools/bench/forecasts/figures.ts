/**
 * `node dist/tools/bench/forecasts/figures.js [DISTRICT…]`: measures the accuracy of signal
 * forecasts in each control mode. Uses the bundled district by default.
 */
import Table from 'cli-table3';
import { Command, InvalidArgumentError, Option } from 'commander';
import { CONTROLS } from '../../../protocol/district/district.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/files/district-file.ts';
import { spreadOf } from '../statistics.ts';
import { isWithin, type JudgedForecast, judgeCity } from './judged-city.ts';

/** A forecast counts as accurate if the lamp change occurs within this tolerance of `likelyMs`. */
const RIGHT_MS = 2000;
/** Upper limits of the forecast horizon buckets that `--ahead` prints. */
const AHEAD_S = [3, 6, 10, 15, 25, 40, Number.POSITIVE_INFINITY];

const whole = (text: string): number => {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a positive integer.');
};

const program = new Command('figures')
  .argument('[districts...]', 'district files', [shippedDistrict])
  .option('--seeds <n>', 'number of runs for each control mode', whole, 2)
  .option('--from <seed>', 'first seed', whole, 1)
  .option('--minutes <n>', 'duration of each run', whole, 15)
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

const KINDS = [
  ...CONTROLS.map((control) => ({ control, isSensing: true })),
  { control: 'coordinated' as const, isSensing: false },
];

const percent = (part: number, whole: number, digits = 1) =>
  whole === 0 ? '' : `${((100 * part) / whole).toFixed(digits)} %`;
const seconds = (values: readonly number[]) => {
  const { n, median, p99 } = spreadOf(values);
  return n === 0 ? '' : `${(median / 1000).toFixed(1)} (${(p99 / 1000).toFixed(1)})`;
};
const isRight = ({ expected, cameMs }: JudgedForecast) =>
  Math.abs((expected.likelyMs ?? Number.NaN) - cameMs) <= RIGHT_MS;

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

const addRow = (name: string, change: string, all: readonly JudgedForecast[]) => {
  const known = all.filter(({ isOvertaken }) => !isOvertaken);
  const bounded = known.filter(({ expected }) => expected.latestMs !== undefined);
  const likely = known.filter(({ expected }) => expected.likelyMs !== undefined);
  const said = likely.reduce((sum, { expected }) => sum + (expected.confidence ?? 0), 0);
  table.push([
    name,
    change,
    all.length,
    percent(all.filter(isWithin).length, all.length),
    known.length,
    percent(known.filter(isWithin).length, known.length, 2),
    percent(bounded.length, known.length, 0),
    seconds(bounded.map(({ expected }) => (expected.latestMs ?? 0) - expected.earliestMs)),
    percent(likely.length, known.length, 0),
    percent(likely.filter(isRight).length, likely.length, 0),
    percent(said / 100, likely.length, 0),
    seconds(known.map(({ cameMs }) => cameMs)),
  ]);
};

for (const { control, isSensing } of KINDS) {
  if (only !== undefined && control !== only) continue;
  const judged: JudgedForecast[] = [];
  for (const file of program.processedArgs[0] as string[]) {
    const read = readDistrict(file);
    const intersections = read.intersections.map((one) => ({ ...one, control }));
    const isAnyShared = read.intersections.some(isShared);
    if (isAnyShared && control !== 'coordinated') continue;
    for (let seed = from; seed < from + seeds; seed += 1) {
      const district = { ...read, intersections };
      const run = { district, seed, minutes, isSensing, isTroubled: !calm };
      judged.push(...(await judgeCity(run)));
    }
  }
  const name = `${control}${isSensing ? '' : ', no sensors'}`;
  for (const change of ['start', 'end'] as const) {
    const all = judged.filter((one) => one.change === change);
    addRow(name, change, all);
    if (!ahead) continue;
    AHEAD_S.forEach((untilS, k) => {
      const isIn = ({ expected: { likelyMs = -1 } }: JudgedForecast) =>
        likelyMs >= (AHEAD_S[k - 1] ?? 0) * 1000 && likelyMs < untilS * 1000;
      addRow('', `likely within ${untilS} s`, all.filter(isIn));
    });
  }
}
process.stdout.write(`${table.toString()}\n`);
