/** Formats the means of a traffic study as tables. */

import { formatExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import {
  type BaselineComparison,
  type ConfigurationName,
  findReference,
  type StudyMean,
  type StudyRow,
} from '../comparison/means.ts';
import { describeUnservedCounts } from '../comparison/unserved-counts.ts';
import { describeFallbackReasons } from '../drive/fallback-time.ts';

interface Column {
  readonly head: string;
  readonly format: (mean: StudyMean) => string | undefined;
}

export const formatConfiguration = ({ control, sense }: ConfigurationName): string =>
  sense === undefined ? control : `${control} (${sense})`;

const withMargin = (text: string, margin: number | undefined): string =>
  margin === undefined ? text : `${text} ± ${margin.toFixed(1)}`;

const withSign = (value: number): string => `${value > 0 ? '+' : ''}${value.toFixed(1)}`;

const formatChange = ({ changePercent, changeMarginPercent }: StudyMean | BaselineComparison) =>
  changePercent === undefined
    ? undefined
    : withMargin(withSign(changePercent), changeMarginPercent);

/** Returns no line if there is no percentage. The table then gives the reason. */
export const formatSecondChange = (control: string, comparison: BaselineComparison): string[] => {
  const change = formatChange(comparison);
  const caveat = comparison.unservedCounts ? ', but that baseline does not serve its counts' : '';
  return change
    ? [`change of ${control} against ${comparison.baseline.control}: ${change} %${caveat}`]
    : [];
};

const createClassColumn = (vehicleClass: string): Column => ({
  head: `${vehicleClass} (s)`,
  format: ({ classDelaysS }) => classDelaysS[vehicleClass]?.toFixed(1),
});

const COLUMNS: readonly Column[] = [
  { head: 'delay (s)', format: (mean) => withMargin(mean.meanDelayS.toFixed(1), mean.marginS) },
  { head: 'change (%)', format: formatChange },
  {
    head: 'controlled lights',
    format: ({ controlledLightCount, lightCount }) =>
      controlledLightCount === lightCount ? undefined : `${controlledLightCount} of ${lightCount}`,
  },
  {
    head: 'end to end (s, stops)',
    format: ({ endToEnd }) =>
      endToEnd && `${endToEnd.meanTripS.toFixed(1)}, ${endToEnd.meanStops.toFixed(2)}`,
  },
  ...['bus', 'tram', 'emergency'].map(createClassColumn),
  { head: 'pedestrians (s)', format: ({ meanPeopleDelayS }) => meanPeopleDelayS?.toFixed(1) },
  { head: 'fallback (%)', format: ({ fallbackPercent }) => fallbackPercent?.toFixed(0) },
  {
    head: 'longest red (s)',
    format: ({ longestRedS }) => (longestRedS > 0 ? longestRedS.toFixed(0) : undefined),
  },
  { head: 'teleports', format: ({ teleports }) => `${teleports}` },
  { head: 'safety violations', format: ({ unsafe }) => (unsafe > 0 ? `${unsafe}` : undefined) },
];

/** Formats one table for each scenario, and a comparison across them if there are several. */
export const formatStudyTables = (
  means: readonly StudyMean[],
  runs: readonly StudyRow[],
): string => {
  const scenarios = [...new Set(means.map(({ scenario }) => scenario))];
  const reference = findReference(means);
  const seeds = means[0]?.n ?? 0;
  const baseline = reference === 'filed' ? 'the existing program (filed)' : reference;
  const notes = [
    seeds > 1 ? `means over ${seeds} seeds, ± 95 % confidence interval` : 'one seed',
    ...(reference ? [`change against ${baseline}, paired by seed`] : []),
    ...(seeds > 1 ? ['longest red and teleports of the worst seed'] : []),
  ];
  return [
    notes.join('; '),
    ...scenarios.map((name) =>
      formatScenario(
        name,
        means.filter((one) => one.scenario === name),
        runs.filter((one) => one.scenario === name),
      ),
    ),
    ...(reference && scenarios.length > 1 ? formatComparison(means, reference) : []),
  ].join('\n');
};

/** A note names its rows, unless it applies to all rows that have notes. */
const listDetectionNotes = (runs: readonly StudyRow[]): string[] => {
  const notes = runs.flatMap((run) =>
    (run.detectionNotes ?? []).map(({ message }) => ({ message, row: formatConfiguration(run) })),
  );
  const rowCount = new Set(notes.map(({ row }) => row)).size;
  return [...Map.groupBy(notes, ({ message }) => message)].map(([message, own]) => {
    const rows = [...new Set(own.map(({ row }) => row))];
    return rows.length < rowCount ? `${rows.join(', ')}: ${message}` : message;
  });
};

const formatScenario = (
  scenario: string,
  means: readonly StudyMean[],
  runs: readonly StudyRow[],
): string => {
  const columns = COLUMNS.filter(({ format }) => means.some((mean) => format(mean) !== undefined));
  const head = [scenario, ...columns.map(({ head }) => head)];
  const rows: TableRow[] = [];
  for (const mean of means) {
    rows.push([formatConfiguration(mean), ...columns.map(({ format }) => format(mean) ?? '')]);
  }
  const exclusions = means.flatMap(({ notRetimed = [] }) => notRetimed.map(formatExclusion));
  const notes = [...new Set(exclusions)].map((text) => `the leader does not retime ${text}`);
  const refusals = means.flatMap((mean) =>
    mean.notCompared
      ? `${formatConfiguration(mean)} gets no percentage, because ${mean.notCompared}`
      : [],
  );
  const fallbacks = [...Map.groupBy(runs, formatConfiguration)].flatMap(([name, own]) =>
    describeFallbackReasons(own).map((text) => `${name} fell back ${text}`),
  );
  const hints = runs.some(({ keptPrograms = [] }) => keptPrograms.length > 0)
    ? ['drive --lights all also tries the lights that kept their program']
    : [];
  const table = formatTable(head, rows, { align: 'right' });
  return [
    table,
    ...describeUnservedCounts(means.find((mean) => mean.unservedCounts)?.unservedCounts),
    ...refusals,
    ...listDetectionNotes(runs),
    ...fallbacks,
    ...notes,
    ...hints,
  ].join('\n');
};

const formatComparison = (means: readonly StudyMean[], reference: string): string[] => {
  const head = ['all scenarios', `below ${reference}`, 'worst change (%)', 'in'];
  const rows: TableRow[] = [];
  for (const name of new Set(means.map(formatConfiguration))) {
    const own = means.filter((mean) => formatConfiguration(mean) === name);
    const changes = own
      .flatMap(({ scenario, changePercent: percent }) =>
        percent === undefined ? [] : [{ scenario, percent }],
      )
      .sort((a, b) => b.percent - a.percent);
    const [worst] = changes;
    if (!worst) continue;
    const below = changes.filter(({ percent }) => percent < 0).length;
    rows.push([name, `${below} of ${own.length}`, withSign(worst.percent), worst.scenario]);
  }
  const overloaded = new Set(means.flatMap((mean) => (mean.unservedCounts ? mean.scenario : [])));
  const caveats =
    overloaded.size > 0
      ? [`the baseline does not serve its counts in ${[...overloaded].join(', ')}`]
      : [];
  return rows.length > 0 ? [formatTable(head, rows, { align: 'right' }), ...caveats] : [];
};
