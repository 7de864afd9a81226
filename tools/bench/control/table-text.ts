/** Formats the rows of each traffic table as Markdown. A significant rise is bold. */

import { computeMean, estimateMean } from '../../../studies/comparison/statistics.ts';
import { formatChangePercent, formatEstimate, formatNumber, formatTable } from '../markdown.ts';
import {
  type Comparison,
  compareRows,
  computeMeanChange,
  countJams,
  estimateChange,
  falls,
  isBaseline,
  listChanges,
  rises,
  selectCountedStreets,
  valuesOf,
} from './comparison.ts';
import {
  CORRIDORS,
  describeTuning,
  GENERATED_MAPS,
  JUDGED_NETWORKS,
  MAPS,
  type Network,
  PRETIMED_CORRIDORS,
  PUBLIC_NETWORKS,
  RETIMED_CORRIDORS,
} from './networks.ts';
import type { Figure, Row } from './results.ts';
import type { TableName } from './table-list.ts';

type Cell = (comparison: Comparison) => string;
type Format = (rows: readonly Row[]) => string;

const tabulate = (comparisons: readonly Comparison[], columns: Record<string, Cell>): string =>
  formatTable(
    Object.keys(columns),
    comparisons.map((one) => Object.values(columns).map((cell) => cell(one))),
  );

const formatName = ({ name, title = name, isHeldOut }: Network): string =>
  isHeldOut ? `${title}, held out` : title;

const markedName: Cell = ({ network, before }) =>
  formatName(network) + (before.unservedCounts ? ', **overloaded**' : '');

const nameWithSignals: Cell = (one) =>
  markedName(one) + ('signals' in one.network ? ` (${one.network.signals.join(', ')})` : '');

const markRise = (one: Comparison, figure: Figure, text: string): string =>
  rises(one, figure) ? `**${text}**` : text;

/** The means of the baseline and of the control. */
const bothMeans =
  (figure: Figure, digits: number): Cell =>
  (one) => {
    const means = [one.before, one.after].map((row) => computeMean(valuesOf(row, figure)));
    return markRise(one, figure, means.map((mean) => mean.toFixed(digits)).join(' → '));
  };

/** The mean of the baseline. */
const baselineMean =
  (figure: Figure, digits: number): Cell =>
  ({ before }) =>
    computeMean(valuesOf(before, figure)).toFixed(digits);

const interval =
  (side: 'before' | 'after', figure: Figure, digits: number): Cell =>
  (one) =>
    formatEstimate(estimateMean(valuesOf(one[side], figure)), digits);

const change =
  (figure: Figure): Cell =>
  (one) =>
    isBaseline(one) || !one.after.figures[figure]
      ? ''
      : markRise(one, figure, formatChangePercent(estimateChange(one, figure)));

const longest =
  (figure: Figure): Cell =>
  ({ after }) =>
    Math.max(...valuesOf(after, figure)).toFixed(0);

const delayColumns = (before: string, after: string): Record<string, Cell> => ({
  [`${before} delay (s)`]: interval('before', 'delayS', 1),
  [`${after} delay (s)`]: interval('after', 'delayS', 1),
  Change: change('delayS'),
});

/** A further baseline of a table. Results that were measured without it get no column for it. */
interface SecondBaseline {
  readonly control: string;
  readonly networks: readonly Network[];
  readonly heading: string;
  /** The start of a sentence about the comparison. */
  readonly lead: string;
}

const ACTUATED: SecondBaseline = {
  control: 'sumo-actuated',
  networks: PUBLIC_NETWORKS,
  heading: 'under `sumo-actuated`',
  lead: 'On public networks, against SUMO’s own actuation of the lights that have fixed times',
};

/** Returns columns whose cells compare with the second baseline. */
const against = (
  rows: readonly Row[],
  { control }: Pick<SecondBaseline, 'control'>,
  columns: Record<string, Cell>,
): Record<string, Cell> =>
  Object.fromEntries(
    Object.entries(rows.some((row) => row.control === control) ? columns : {}).map(
      ([heading, cell]) => [
        heading,
        ({ network }: Comparison) => listChanges(rows, [network], control).map(cell).join(),
      ],
    ),
  );

const secondDelayColumns = (rows: readonly Row[], baseline: SecondBaseline) =>
  against(rows, baseline, {
    [`Delay ${baseline.heading} (s)`]: interval('before', 'delayS', 1),
    'Adaptive against that': change('delayS'),
  });

const summariseSecond = (
  rows: readonly Row[],
  { control, networks, lead }: SecondBaseline,
): string[] => {
  const changes = listChanges(rows, networks, control);
  if (changes.length === 0) return [];
  return [
    `${lead}, the mean change in delay is ${formatMeanChange(changes, 'delayS')}. ` +
      `Delay falls significantly on ${count(changes, falls, 'delayS')} of the ${changes.length}, ` +
      `and rises significantly on ${count(changes, rises, 'delayS')}.`,
  ];
};

const formatMeanChange = (changes: readonly Comparison[], figure: Figure): string =>
  `${formatNumber(computeMeanChange(changes, figure), 0, '+')} %`;

const count = (changes: readonly Comparison[], moves: typeof rises, figure: Figure) =>
  changes.filter((one) => moves(one, figure)).length || 'none';

const sortByDelayChange = (changes: readonly Comparison[]): Comparison[] =>
  changes.toSorted((a, b) => estimateChange(a, 'delayS').mean - estimateChange(b, 'delayS').mean);

const describeJams = (rows: readonly Row[]): string => {
  const jams = rows.reduce((sum, row) => sum + countJams(row), 0);
  return jams === 0 ? 'No run jams.' : `**Runs that jam: ${jams}.**`;
};

const formatStreets: Format = (rows) => {
  const changes = listChanges(rows, JUDGED_NETWORKS);
  const counted = selectCountedStreets(changes);
  const heldOut = counted.filter(({ network }) => network.isHeldOut);
  const summarise = (some: readonly Comparison[], kind: string) =>
    some.length > 0
      ? `On the ${some.length} ${kind}, delay changes by ${formatMeanChange(some, 'delayS')} and stops by ${formatMeanChange(some, 'stops')} on average.`
      : [];
  return `${tabulate(changes, {
    Network: ({ network, before }) =>
      network.name + (before.unservedCounts ? ', **overloaded**' : ''),
    'Served for tuning': ({ network }) => describeTuning(network),
    'Existing delay (s)': baselineMean('delayS', 1),
    Delay: change('delayS'),
    Stops: change('stops'),
    'Stranded turns': bothMeans('strandedTurns', 1),
    'Changes that catch a turn': bothMeans('caughtChanges', 1),
    'Collisions at signals': bothMeans('signalCollisions', 1),
    'Drivers in the dilemma zone': bothMeans('dilemmaDrivers', 1),
  })}\n\n${[
    summarise(counted, 'streets that are not overloaded'),
    summarise(heldOut, 'held-out ones among them'),
    describeJams(rows),
  ]
    .flat()
    .join('\n')}`;
};

const formatFailures: Format = (rows) =>
  `${tabulate(compareRows(rows, CORRIDORS), {
    Corridor: (one) => (isBaseline(one) ? formatName(one.network) : ''),
    Failure: ({ after }) => after.control,
    'Delay (s)': interval('after', 'delayS', 1),
    Change: change('delayS'),
    'Stops from end to end': (one) =>
      markRise(one, 'endToEndStops', interval('after', 'endToEndStops', 2)(one)),
    'No leader (s)': longest('leaderlessS'),
    'Flashing (s)': longest('flashingS'),
  })}\n\n${describeJams(rows)}`;

const formatNetworks: Format = (rows) =>
  [
    tabulate(listChanges(rows, PUBLIC_NETWORKS), {
      Network: ({ network }) => network.name,
      ...delayColumns('Existing', 'Adaptive'),
      ...secondDelayColumns(rows, ACTUATED),
      Stops: bothMeans('stops', 2),
      Collisions: bothMeans('collisions', 1),
      ...against(rows, ACTUATED, {
        [`Collisions ${ACTUATED.heading}`]: baselineMean('collisions', 1),
      }),
      'Runs that jam': ({ before, after }) => [before, after].map(countJams).join(' → '),
    }),
    ...summariseSecond(rows, ACTUATED),
  ].join('\n\n');

const formatMaps: Format = (rows) => {
  const groups = Object.entries({ maps: MAPS, 'generated networks, held out': GENERATED_MAPS })
    .map(([name, networks]) => ({ name, changes: sortByDelayChange(listChanges(rows, networks)) }))
    .filter(({ changes }) => changes.length > 0);
  return formatTable(
    [
      'Scenarios',
      'With a kept program',
      'Mean change in delay',
      'Best',
      'Worst',
      'Significant losses',
    ],
    groups.map(({ name, changes }) => [
      `${changes.length} ${name}`,
      `${changes.filter(({ after }) => valuesOf(after, 'keptLights').some(Boolean)).length}`,
      formatMeanChange(changes, 'delayS'),
      ...[...changes.slice(0, 1), ...changes.slice(-1)].map(change('delayS')),
      `${changes.filter((one) => rises(one, 'delayS')).length}`,
    ]),
  );
};

const formatAutomaticRetiming: Format = (rows) =>
  `${tabulate(listChanges(rows, PRETIMED_CORRIDORS), {
    'Corridor (`INTID`)': nameWithSignals,
    ...delayColumns('Unchanged', 'Retimed'),
    'Side streets’ delay (s)': bothMeans('sideDelayS', 0),
    'Longest wait at red (s)': longest('longestRedS'),
  })}\n\n${describeJams(rows)}`;

/** The change in each direction that has trips from end to end. */
const changeByDirection =
  (figure: 'Stops' | 'TripS'): Cell =>
  (one) =>
    [change(`forward${figure}`)(one), change(`backward${figure}`)(one)].filter(Boolean).join('; ');

const formatSynchroRetiming: Format = (rows) =>
  tabulate(
    // A corridor that keeps its timing has only its baseline.
    RETIMED_CORRIDORS.flatMap((corridor) => compareRows(rows, [corridor]).slice(-1)),
    {
      'Corridor (`INTID`)': nameWithSignals,
      'Signals on fixed times': ({ before }) => valuesOf(before, 'fixedTimeSignals').join(),
      'Existing delay (s)': (one) => (isBaseline(one) ? '' : interval('before', 'delayS', 1)(one)),
      Predicted: ({ after }) =>
        valuesOf(after, 'predictedChangePercent')
          .map((percent) => `${formatNumber(percent, 0, '+')} %`)
          .join() || 'Kept',
      Simulated: change('delayS'),
      'Stops in each direction': changeByDirection('Stops'),
    },
  );

/** In the order of measurement. */
export const TABLE_FORMATS: Readonly<Record<TableName, Format>> = {
  'streets-zones': formatStreets,
  'streets-retimed': formatStreets,
  'streets-loops': formatStreets,
  'streets-off-peak': formatStreets,
  failures: formatFailures,
  networks: formatNetworks,
  maps: formatMaps,
  'synchro-retiming': formatSynchroRetiming,
  'automatic-retiming': formatAutomaticRetiming,
};
