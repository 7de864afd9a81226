/** Formats the findings of `greenwave conform`. */

import Table from 'cli-table3';
import pc from 'picocolors';
import type { ConformanceReport } from '../../simulation/conformance/conformance-run.ts';
import type { RequirementResult } from '../../simulation/conformance/requirement-results.ts';
import type { Address } from '../../transport/transport.ts';

export const formatMissingNode = (
  { ended, others }: ConformanceReport,
  { host, port }: Address,
): string => {
  const othersText =
    others.length > 0
      ? `; other nodes detected: ${others.join(', ')}`
      : '; no other node was detected';
  return (
    `${host}:${port}: ${ended}${othersText}. Check that the node is ` +
    'running with this district file and on this interface.'
  );
};

const colours = {
  passed: pc.green,
  failed: pc.red,
  'not reached': pc.yellow,
  'not asked': pc.dim,
} as const;

export const formatFindings = ({ node, verdicts, ended, pauseMs }: ConformanceReport): string => {
  const table = new Table({
    head: ['', 'protocol.md', 'requirement', 'count'],
    colWidths: [13, 24, 74, 7],
    wordWrap: true,
    style: { head: [], border: [] },
  });
  for (const { verdict, place: section, sentence, times, detail } of verdicts) {
    const detailText =
      detail === undefined ? '' : `\n${verdict === 'failed' ? detail : pc.dim(detail)}`;
    table.push([colours[verdict](verdict), section, `${sentence}${detailText}`, times]);
  }
  const count = (of: RequirementResult['verdict']) =>
    verdicts.filter(({ verdict }) => verdict === of).length;
  const totals = (['passed', 'failed', 'not reached', 'not asked'] as const)
    .map((of) => `${count(of)} ${of}`)
    .join(', ');
  const end = ended === undefined ? '' : `. The test ended early: ${ended}`;
  const busyHostNote =
    pauseMs === undefined
      ? ''
      : `\nHeartbeats were up to ${pauseMs} ms apart, which ` +
        'suggests a busy host and may explain the failures.';
  return `${table}\n${node}: ${totals}${end}${busyHostNote}\n`;
};
