/** Formats the result of retiming a Synchro file, for the terminal and as CSV. */
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { describeOutcome } from '../../studies/retime-synchro/output/finding.ts';
import {
  formatCycle,
  formatPair,
  STREET_HEADINGS,
  tabulateStreets,
  tabulateTotals,
} from '../../studies/retime-synchro/output/street-table.ts';
import { mapSides, type UtdfSummary } from '../../studies/retime-synchro/output/summary.ts';
import {
  describeBalance,
  describeCounts,
  describeFileVolumes,
  type FileVolumes,
} from '../../studies/retime-synchro/output/traffic-text.ts';
import { groupWarnings } from '../../studies/retime-synchro/output/warnings.ts';
import type { Verification } from '../../studies/scenario/verification.ts';

const ROWS_MAX = 30;
const ITEMS_MAX = 5;

const formatOmitted = (count: number): string[] =>
  count > 0 ? [`  and ${count} more in the report`] : [];

/** Formats the rows after an empty line. The first row has the headings, if there are any. */
const formatRows = ([first, ...rest]: readonly (readonly string[])[]): string[] =>
  first
    ? [
        '',
        formatTable(first, rest.slice(0, ROWS_MAX), { frameless: { indent: 2, gap: 3 } }),
        ...formatOmitted(rest.length - ROWS_MAX),
      ]
    : [];

export const formatUtdfRetiming = (
  summary: UtdfSummary,
  files: readonly string[],
  verification?: Verification,
  fileVolumes: FileVolumes = 'input',
): string => {
  const rows = [
    ['signal', 'cycle (s)', 'offset (s)', 'delay (s), LOS', 'streets'],
    ...summary.signals.map((signal) => [
      signal.id,
      formatCycle(signal),
      signal.control === 'actuated' ? '–' : formatPair(signal.offsetS),
      signal.performance
        ? formatPair(
            mapSides(signal.performance, (one) => `${one.delayS.toFixed(1)} ${one.levelOfService}`),
          )
        : 'no counts',
      signal.name,
    ]),
  ];
  const directions = tabulateStreets(summary);
  const streets = directions.length > 0 ? [STREET_HEADINGS, ...directions] : [];
  return [
    describeOutcome(summary, verification),
    ...[tabulateTotals(summary), streets, rows].flatMap(formatRows),
    '',
    ...groupWarnings(summary).flatMap(({ topic, note, items }) => [
      note ? `${topic}. ${note}` : `${topic}:`,
      ...items.slice(0, ITEMS_MAX).map((item) => `  ${item}`),
      ...formatOmitted(items.length - ITEMS_MAX),
    ]),
    `Traffic: ${describeCounts(summary)}. ${describeBalance(summary)}`,
    describeFileVolumes(summary, fileVolumes),
    `Method: ${summary.method}. The report lists what it does not model.`,
    `Wrote ${files.join(', ')}`,
  ].join('\n');
};
