/** Formats the findings of `greenwave conform`. */

import { styleText } from 'node:util';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { columnsOf } from '../../runtime/io/fitted-text.ts';
import type { ConformanceReport } from '../../simulation/conformance/conformance-run.ts';
import type { RequirementResult } from '../../simulation/conformance/requirement-results.ts';
import type { Address } from '../../transport/transport.ts';

export const formatMissingNode = (
  { ended, others }: ConformanceReport,
  { host, port }: Address,
  district: string,
): string => {
  const othersText =
    others.length > 0
      ? `; other nodes detected: ${others.join(', ')}`
      : '; no other node was detected';
  return (
    `${host}:${port}: ${ended}${othersText}. Check that the node is ` +
    `running in district ${JSON.stringify(district)} and on this interface.`
  );
};

/** Requirements are whole sentences, so they are wrapped in a pipe too. */
const TABLE_WIDTH_MAX = 123;

const colours = {
  passed: 'green',
  failed: 'red',
  'not reached': 'yellow',
  'not asked': 'dim',
} as const;

export const formatFindings = ({ node, verdicts, ended, pauseMs }: ConformanceReport): string => {
  const head = ['', 'protocol.md', 'requirement', 'checks'];
  const rows: TableRow[] = [];
  for (const { verdict, place: section, sentence, times, detail } of verdicts) {
    const detailText =
      detail === undefined ? '' : `\n${verdict === 'failed' ? detail : styleText('dim', detail)}`;
    rows.push([styleText(colours[verdict], verdict), section, `${sentence}${detailText}`, times]);
  }
  const count = (of: RequirementResult['verdict']) =>
    verdicts.filter(({ verdict }) => verdict === of).length;
  const totals = (['passed', 'failed', 'not reached', 'not asked'] as const)
    .map((of) => `${count(of)} ${of}`)
    .join(', ');
  const end = ended === undefined ? '' : `. The test ended early: ${ended}`;
  const busyHostNote =
    pauseMs === undefined || count('failed') === 0
      ? ''
      : `\nHeartbeats were up to ${pauseMs} ms apart, which suggests a busy host and may ` +
        'explain the failures. Raise `acceptablePauseMs` and `leaderSilenceMs` in the district ' +
        "file's `timing`, and run the test again.";
  const widthMax = Math.min(columnsOf('stdout'), TABLE_WIDTH_MAX);
  return `${formatTable(head, rows, { widthMax })}\n${node}: ${totals}${end}${busyHostNote}\n`;
};
