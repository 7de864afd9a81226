/** Generates the README's chart of the corridors, and the sentences below it, from their results. */
import { computeMean } from '../../studies/comparison/statistics.ts';
import { type Comparison, estimateChange, rises, valuesOf } from '../bench/control/comparison.ts';
import { CORRIDORS, type Corridor } from '../bench/control/networks.ts';
import type { Row } from '../bench/control/results.ts';
import { drawBarChart } from './bar-chart.ts';

export const DELAY_CHART_FILE = 'docs/pictures/delay.svg';

/** The controls of the results that the chart shows, with their names in its legend. */
const SERIES = [
  { control: 'Existing', name: 'Existing timing' },
  { control: 'Retimed', name: 'Retimed' },
  { control: 'Adaptive', name: 'Adaptive control' },
] as const;

type Control = (typeof SERIES)[number]['control'];

const findRow = (rows: readonly Row[], { name }: Corridor, control: Control): Row => {
  const row = rows.find((one) => one.network === name && one.control === control);
  if (!row) throw new Error(`The results lack the control ${control} on ${name}`);
  return row;
};

const computeDelayS = (rows: readonly Row[], corridor: Corridor, control: Control): number =>
  computeMean(valuesOf(findRow(rows, corridor, control), 'delayS'));

/** Draws the corridors in the order of their existing delay. */
export const drawDelayChart = (rows: readonly Row[]): string =>
  drawBarChart({
    title: 'Mean delay per trip, in seconds (shorter is better)',
    series: SERIES.map(({ name }) => name),
    groups: CORRIDORS.toSorted(
      (a, b) => computeDelayS(rows, a, 'Existing') - computeDelayS(rows, b, 'Existing'),
    ).map((corridor) => ({
      name: corridor.title ?? corridor.name,
      note: corridor.isHeldOut && '(held out)',
      values: SERIES.map(({ control }) => computeDelayS(rows, corridor, control)),
    })),
  });

const formatAlternative = (rows: readonly Row[]): string => {
  const ranges = SERIES.map(({ control }) => {
    const delaysS = CORRIDORS.map((corridor) => computeDelayS(rows, corridor, control));
    const range = [Math.min(...delaysS), Math.max(...delaysS)].map(Math.round).join(' to ');
    return `${control.toLowerCase()} ${range} s`;
  });
  return `Bar chart of each street's delay: ${ranges.join(', ')}`;
};

const compare = (rows: readonly Row[], before: Control, after: Control): Comparison[] =>
  CORRIDORS.map((network) => ({
    network,
    before: findRow(rows, network, before),
    after: findRow(rows, network, after),
  }));

const describeMeanChange = (changes: readonly Comparison[], object: string): string => {
  const percent = computeMean(changes.map((one) => estimateChange(one, 'delayS').mean));
  return `${percent > 0 ? 'raises' : 'lowers'} ${object} by ${Math.abs(percent).toFixed(0)} %`;
};

/** Returns a sentence that names each street with a significant rise in delay, if there is one. */
const describeLosses = (claim: string, changes: readonly Comparison[]): string[] => {
  const streets = changes
    .filter((one) => rises(one, 'delayS'))
    .map((one) => `${one.network.title} (+${estimateChange(one, 'delayS').mean.toFixed(0)} %)`);
  return streets.length > 0 ? [`${claim} on ${new Intl.ListFormat('en-GB').format(streets)}.`] : [];
};

const describeStops = (changes: readonly Comparison[]): string[] => {
  const count = changes.filter((one) => rises(one, 'endToEndStops')).length;
  if (count === 0) return [];
  return [
    `On ${count} of the streets, adaptive control stops through traffic more often than the existing timing does.`,
  ];
};

export const formatHeadline = (rows: readonly Row[]): string => {
  const retimed = compare(rows, 'Existing', 'Retimed');
  const adaptive = compare(rows, 'Existing', 'Adaptive');
  const overRetimed = compare(rows, 'Retimed', 'Adaptive');
  return [
    `![${formatAlternative(rows)}](${DELAY_CHART_FILE})`,
    '',
    `On average, retiming ${describeMeanChange(retimed, 'the existing delay')}, and adaptive control ${describeMeanChange(adaptive, 'it')}.`,
    ...describeLosses('Retiming adds delay', retimed),
    ...describeLosses('Adaptive control adds delay', adaptive),
    ...describeLosses('Adaptive control has more delay than the retimed signals', overRetimed),
    ...describeStops(adaptive),
  ].join('\n');
};
