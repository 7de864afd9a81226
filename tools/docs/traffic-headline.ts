/** Generates the README's chart of the corridors, and the sentences below it, from their results. */
import { computeMean } from '../../studies/comparison/statistics.ts';
import {
  type Comparison,
  estimateChange,
  falls,
  rises,
  valuesOf,
} from '../bench/control/comparison.ts';
import {
  ADAPTIVE_CONTROLS,
  type AdaptiveControl,
  compareCounted,
  findRow,
  listCountedCorridors,
  listMeasuredCorridors,
} from '../bench/control/corridor-results.ts';
import type { Corridor } from '../bench/control/networks.ts';
import type { Row } from '../bench/control/results.ts';
import { drawBarChart } from './bar-chart.ts';

export const DELAY_CHART_FILE = 'docs/pictures/delay.svg';

/** The controls that the chart shows, with their names in its legend. */
const SERIES = [
  { control: 'Existing', name: 'Existing timing' },
  { control: 'Retimed', name: 'Retimed' },
  ...ADAPTIVE_CONTROLS.map(({ control, legend }) => ({ control, name: `Adaptive, ${legend}` })),
];

const computeDelayS = (rows: readonly Row[], corridor: Corridor, control: string): number =>
  computeMean(valuesOf(findRow(rows, corridor, control), 'delayS'));

/** Draws the corridors that count towards the means, in the order of their existing delay. */
export const drawDelayChart = (rows: readonly Row[]): string =>
  drawBarChart({
    title: 'Mean delay per trip, in seconds (shorter is better)',
    series: SERIES.map(({ name }) => name),
    groups: listCountedCorridors(rows)
      .toSorted((a, b) => computeDelayS(rows, a, 'Existing') - computeDelayS(rows, b, 'Existing'))
      .map((corridor) => ({
        name: corridor.title ?? corridor.name,
        note: corridor.isHeldOut && '(held out)',
        values: SERIES.map(({ control }) => computeDelayS(rows, corridor, control)),
      })),
  });

const formatAlternative = (rows: readonly Row[]): string => {
  const ranges = SERIES.map(({ control, name }) => {
    const delaysS = listCountedCorridors(rows).map((one) => computeDelayS(rows, one, control));
    const range = [Math.min(...delaysS), Math.max(...delaysS)].map(Math.round).join(' to ');
    return `${name.toLowerCase()} ${range} s`;
  });
  return `Bar chart of each street's delay: ${ranges.join('; ')}`;
};

const formatStreets = (names: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(names);

const describeMeanChange = (changes: readonly Comparison[], object: string): string => {
  const percent = computeMean(changes.map((one) => estimateChange(one, 'delayS').mean));
  return `${percent > 0 ? 'raises' : 'lowers'} ${object} by ${Math.abs(percent).toFixed(0)} %`;
};

/** Returns a sentence that names each street with a significant rise in delay, if there is one. */
const describeLosses = (claim: string, changes: readonly Comparison[]): string[] => {
  const streets = changes
    .filter((one) => rises(one, 'delayS'))
    .map((one) => `${one.network.title} (+${estimateChange(one, 'delayS').mean.toFixed(0)} %)`);
  return streets.length > 0 ? [`${claim} on ${formatStreets(streets)}.`] : [];
};

const describeStops = (
  overExisting: readonly Comparison[],
  overRetimed: readonly Comparison[],
): string[] => {
  const [existing, retimed] = [overExisting, overRetimed].map(
    (changes) => changes.filter((one) => rises(one, 'endToEndStops')).length,
  );
  if (!existing && !retimed) return [];
  return [
    `Through traffic stops more often than under the existing timing on ${existing || 'none'} of the streets, and than under the retimed one on ${retimed || 'none'}.`,
  ];
};

const describeAdaptive = (
  rows: readonly Row[],
  { control, detection }: AdaptiveControl,
): string => {
  const overExisting = compareCounted(rows, { before: 'Existing', after: control });
  const overRetimed = compareCounted(rows, { before: 'Retimed', after: control });
  return [
    `With ${detection}, adaptive control ${describeMeanChange(overExisting, 'the existing delay')}, and ${describeMeanChange(overRetimed, 'that of the retimed signals')}.`,
    ...describeLosses('It adds delay', overExisting),
    ...describeLosses('It has more delay than the retimed signals', overRetimed),
    ...describeStops(overExisting, overRetimed),
  ].join(' ');
};

const describeOverloads = (rows: readonly Row[]): string[] => {
  const [counted, all] = [listCountedCorridors(rows).length, listMeasuredCorridors(rows).length];
  if (counted === all) return [];
  return [
    '',
    `These figures are for ${counted} of the ${all} streets. On the others, the existing timing does not serve the counted traffic in SUMO.`,
  ];
};

export const formatHeadline = (rows: readonly Row[]): string => {
  const retimed = compareCounted(rows, { before: 'Existing', after: 'Retimed' });
  const gainCount = retimed.filter((one) => falls(one, 'delayS')).length;
  const items = [
    [
      `On average, retiming ${describeMeanChange(retimed, 'the existing delay')}. The gain is significant on ${gainCount || 'none'} of the streets.`,
      ...describeLosses('It adds delay', retimed),
    ].join(' '),
    ...ADAPTIVE_CONTROLS.map((one) => describeAdaptive(rows, one)),
  ];
  return [
    `![${formatAlternative(rows)}](${DELAY_CHART_FILE})`,
    '',
    ...items.map((item) => `- ${item}`),
    ...describeOverloads(rows),
  ].join('\n');
};
