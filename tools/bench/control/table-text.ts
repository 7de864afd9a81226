/** Formats the rows of each traffic table as Markdown. A significant rise is bold. */

import { sumOf } from '../../../protocol/arithmetic.ts';
import { nameMovement } from '../../../studies/comparison/movement-losses.ts';
import {
  RISK_KEYS,
  RISK_MEASURES,
  type RiskKey,
  type RiskMeasure,
} from '../../../studies/comparison/risk-measures.ts';
import {
  comparePaired,
  computeMean,
  type Estimate,
  estimateMean,
} from '../../../studies/comparison/statistics.ts';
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
  valuesOf,
} from './comparison.ts';
import { compareControls, compareCounted, selectCountedStreets } from './corridor-results.ts';
import {
  ADVANCE_LOOP_CORRIDORS,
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

const summariseDelays = (changes: readonly Comparison[]): string =>
  `the mean change in delay is ${formatMeanChange(changes, 'delayS')}. ` +
  `Delay falls significantly on ${count(changes, falls, 'delayS')} of the ${changes.length} ` +
  `streets, and rises significantly on ${count(changes, rises, 'delayS')}.`;

const summariseStops = (changes: readonly Comparison[]): string =>
  `Stops from end to end fall on ${count(changes, falls, 'endToEndStops')}, and rise on ${count(changes, rises, 'endToEndStops')}.`;

const AGAINST_EXISTING = { before: 'Existing', after: 'Adaptive' };
const AGAINST_RETIMED = { before: 'Retimed', after: 'Adaptive' };

const summariseCorridors = (rows: readonly Row[]): string[] => {
  const changes = compareCounted(rows, AGAINST_EXISTING);
  if (changes.length === 0) return [];
  const heldOut = changes.filter(({ network }) => network.isHeldOut);
  const overRetimed = compareCounted(rows, AGAINST_RETIMED);
  const [allExisting, allRetimed] = [AGAINST_EXISTING, AGAINST_RETIMED].map((controls) =>
    formatMeanChange(compareControls(rows, controls), 'delayS'),
  );
  return [
    [
      `Without the overloaded streets, ${summariseDelays(changes)}`,
      summariseStops(changes),
      ...(heldOut.length > 0
        ? [`On the held-out streets, the mean change is ${formatMeanChange(heldOut, 'delayS')}.`]
        : []),
      `Against the retimed signals, ${summariseDelays(overRetimed)}`,
      summariseStops(overRetimed),
      `With the overloaded streets, the two means would be ${allExisting} and ${allRetimed}.`,
      describeJams(rows),
    ].join('\n'),
  ];
};

/** The mean of the baseline, and the paired change with its interval. A significant loss is bold. */
const riskChange =
  (key: RiskKey): Cell =>
  (one) => {
    const { digits, isMoreBetter }: RiskMeasure = RISK_MEASURES[key];
    const comparison = comparePaired(valuesOf(one.before, key), valuesOf(one.after, key));
    if (!comparison) return '';
    const text = formatPairedChange(comparison.before.mean, comparison.change, digits);
    return (isMoreBetter ? falls : rises)(one, key) ? `**${text}**` : text;
  };

const formatPairedChange = (
  before: number,
  { mean, margin }: Omit<Estimate, 'n'>,
  digits: number,
): string =>
  `${before.toFixed(digits)} → ${(before + mean).toFixed(digits)} ` +
  `(${formatNumber(mean, digits, '+')}${margin === undefined ? '' : ` ± ${margin.toFixed(digits)}`})`;

const worstMovement: Cell = ({ after: { worstMovement: worst } }) =>
  worst
    ? `${nameMovement(worst)}: ${formatPairedChange(worst.before, { mean: worst.change, margin: worst.changeMargin }, 1)}`
    : 'None';

const tabulateRisks = (changes: readonly Comparison[]): string => {
  const columns = RISK_KEYS.map((key) => {
    const { name, unit } = RISK_MEASURES[key];
    return [`${name.replace(/^./, (c) => c.toUpperCase())} (${unit})`, riskChange(key)];
  });
  return tabulate(changes, {
    Corridor: ({ network }) => network.name,
    ...Object.fromEntries(columns),
    'Movement that loses most (s)': worstMovement,
  });
};

const summariseRisks = (changes: readonly Comparison[]): string => {
  const total = (figure: Figure) =>
    (['before', 'after'] as const)
      .map((side) => sumOf(changes.map((one) => computeMean(valuesOf(one[side], figure)))))
      .map((sum) => sum.toFixed(0))
      .join(' to ');
  return (
    `In an hour on all streets together, stranded turns go from ${total('strandedTurns')}, ` +
    `changes that catch a turn from ${total('caughtChanges')}, ` +
    `and collisions at signals from ${total('signalCollisions')}.`
  );
};

const formatCorridors: Format = (rows) => {
  const changes = compareControls(rows, AGAINST_EXISTING);
  return [
    tabulate(changes, {
      'Corridor (`INTID`)': nameWithSignals,
      ...delayColumns('Existing', 'Adaptive'),
      ...against(
        rows,
        { control: 'Retimed' },
        {
          'Retimed delay (s)': interval('before', 'delayS', 1),
          'Adaptive against that': change('delayS'),
        },
      ),
      'Stops from end to end': bothMeans('endToEndStops', 2),
    }),
    ...summariseCorridors(rows),
    tabulateRisks(changes),
    summariseRisks(changes),
  ].join('\n\n');
};

const formatAdvanceLoops: Format = (rows) => {
  const changes = listChanges(rows, ADVANCE_LOOP_CORRIDORS);
  const overZones = listChanges(rows, ADVANCE_LOOP_CORRIDORS, 'Adaptive');
  return [
    tabulate(changes, {
      Corridor: ({ network }) => network.name,
      'Delay against the existing timing': change('delayS'),
      ...against(rows, { control: 'Adaptive' }, { 'Against the zones alone': change('delayS') }),
      'Stops from end to end': bothMeans('endToEndStops', 2),
      'Changes that catch a turn': bothMeans('caughtChanges', 1),
      'In the dilemma zone (%)': bothMeans('dilemmaZonePercent', 1),
    }),
    `Against the existing timing, ${summariseDelays(changes)}\n` +
      `Against the zones alone, ${summariseDelays(overZones)} ${describeJams(rows)}`,
  ].join('\n\n');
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
  corridors: formatCorridors,
  'advance-loops': formatAdvanceLoops,
  failures: formatFailures,
  networks: formatNetworks,
  maps: formatMaps,
  'synchro-retiming': formatSynchroRetiming,
  'automatic-retiming': formatAutomaticRetiming,
};
