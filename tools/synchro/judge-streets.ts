/**
 * `node dist/tools/synchro/judge-streets.js WORK`: retimes generated streets, lets SUMO judge the
 * predicted stops and queues, and prints the errors. Exits with 1 if a direction
 * has significantly more than 10 % extra stops from end to end.
 */
import { Command } from 'commander';
import { parseSynchroInput } from '../../formats/synchro/synchro-input.ts';
import { quantile } from '../../protocol/quantile.ts';
import { computeMean } from '../../studies/comparison/statistics.ts';
import { formatChangePercent, formatNumber, formatTable } from '../bench/markdown.ts';
import { openRunCache } from '../bench/run-cache.ts';
import {
  estimateChange,
  isKept,
  type Judgement,
  judgeRetiming,
  listDirections,
  listValues,
  RISE_PERCENT_MAX,
} from './judgement.ts';
import { describeStreet, generateRandomStreet, JUDGED_SEEDS } from './random-street.ts';
import { simulateQueues } from './simulated-queues.ts';

const SEEDS = [1, 2, 3, 4, 5];
const SIDES = ['before', 'after'] as const;

const command = new Command('judge-streets')
  .description('Lets SUMO judge the retiming of generated streets.')
  .argument('<work>', 'a folder that keeps the finished runs; use a new one for another SUMO')
  .option('--streets <seeds...>', 'other streets than the judged ones, for development')
  .parse();
const memoise = openRunCache(command.args[0] ?? '');
const streets = command.opts<{ streets?: string[] }>().streets?.map(Number) ?? JUDGED_SEEDS;

interface Comparison {
  readonly figure: string;
  readonly predicted: number;
  readonly simulated: number;
}

const judge = async (street: number) => {
  console.error(`street ${street}`);
  const input = parseSynchroInput(generateRandomStreet(street), {});
  const judgement = await judgeRetiming(input, { seeds: SEEDS, jobs: 1, memoise });
  const { retiming, summary, verification } = judgement;
  const tables = { before: input.tables, after: retiming.tables };
  const sides = isKept(judgement) ? SIDES.slice(0, 1) : SIDES;
  const directions = listDirections(judgement).flatMap(({ name, start }) => {
    const predicted = summary.streets[0]?.directions.find((one) => one.name === name);
    return predicted
      ? { predicted, start, change: estimateChange(judgement, start, 'meanStops') }
      : [];
  });
  const comparisons = directions.flatMap(({ predicted, start, change }): Comparison[] => [
    ...sides.map((side) => ({
      figure: `Stops from end to end, ${side === 'before' ? 'existing' : 'new'} timing`,
      predicted: predicted[side].stops,
      simulated: computeMean(listValues(verification[side], start, 'meanStops')),
    })),
    ...sides.slice(1).map(() => ({
      figure: 'Change in these stops (%)',
      predicted: 100 * (predicted.after.stops / predicted.before.stops - 1),
      simulated: change.mean,
    })),
  ]);
  for (const side of sides) {
    const cyclesS = new Map(summary.signals.map(({ id, cycleS }) => [id, cycleS[side]]));
    const queues = await memoise(`queues ${side === 'before' ? input.text : retiming.text}`, () =>
      simulateQueues(tables[side], { cyclesS, seed: 1 }),
    );
    for (const group of summary.signals.flatMap(({ laneGroups }) => laneGroups)) {
      const queue = queues.find(
        ({ node, column }) => node === group.node && column === group.column,
      );
      if (!queue) continue;
      const place = group.linkRoomM === undefined ? 'random arrivals' : 'behind a signal';
      for (const [key, name] of [
        ['queueM', 'Median'],
        ['queue95M', '95th-percentile'],
      ] as const)
        comparisons.push({
          figure: `${name} queue, ${place} (m)`,
          predicted: group[side][key],
          simulated: queue[key],
        });
    }
  }
  return { street, judgement, directions, comparisons };
};

const tabulateDelay = (judgement: Judgement): string[] =>
  isKept(judgement)
    ? ['Kept', '']
    : [
        `${formatNumber(judgement.summary.delayS?.changePercent ?? 0, 1, '+')} %`,
        formatChangePercent(judgement.verification.delayChangePercent, 1),
      ];

const tabulateStreet = ({ street, judgement, directions }: Awaited<ReturnType<typeof judge>>) => {
  const { signals, hasHeavyTurns } = describeStreet(street);
  return [
    `${street}`,
    `${signals} ${judgement.verification.actuated.length > 0 ? 'actuated' : 'pretimed'}`,
    hasHeavyTurns ? 'heavy' : 'light',
    ...tabulateDelay(judgement),
    ...directions.map(({ change }) => (isKept(judgement) ? '' : formatChangePercent(change))),
  ];
};

const tabulateErrors = (comparisons: readonly Comparison[]): string[][] =>
  [...new Set(comparisons.map(({ figure }) => figure))].map((figure) => {
    const own = comparisons.filter((one) => one.figure === figure);
    const errors = own.map(({ predicted, simulated }) => predicted - simulated);
    const sizes = errors.map(Math.abs);
    const values = [
      computeMean(own.map(({ simulated }) => simulated)),
      computeMean(errors),
      computeMean(sizes),
      quantile(sizes, 0.9),
      Math.max(...sizes),
    ];
    const digits = figure.startsWith('Stops') ? 2 : 1;
    return [figure, `${own.length}`, ...values.map((one) => formatNumber(one, digits))];
  });

const results = [];
for (const street of streets) results.push(await judge(street));
const directions = results.flatMap((one) => one.directions);
const lost = directions.filter(
  ({ change: { mean, margin = 0 } }) => mean - margin > RISE_PERCENT_MAX,
);
console.log(
  [
    formatTable(
      [
        'Street',
        'Signals',
        'Turning in',
        'Delay, predicted',
        'Delay, simulated',
        'Stops, eastbound',
        'Stops, westbound',
      ],
      results.map(tabulateStreet),
    ),
    formatTable(
      [
        'Figure',
        'n',
        'Mean in SUMO',
        'Mean error',
        'Mean absolute error',
        '90th percentile',
        'Largest',
      ],
      tabulateErrors(results.flatMap(({ comparisons }) => comparisons)),
    ),
    `${lost.length} of ${directions.length} directions have significantly more than ${RISE_PERCENT_MAX} % extra stops.`,
  ].join('\n\n'),
);
if (lost.length > 0) process.exitCode = 1;
