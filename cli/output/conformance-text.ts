/** Formats the findings of `greenwave conform`. */

import Table from 'cli-table3';
import pc from 'picocolors';
import type { Findings } from '../../simulation/conformance/trial.ts';
import type { Verdict } from '../../simulation/conformance/verdicts.ts';
import type { Address } from '../../transport/transport.ts';

export const missingNodeText = ({ ended, others }: Findings, { host, port }: Address): string => {
  const heard =
    others.length > 0
      ? `; other nodes detected: ${others.join(', ')}`
      : '; no other node was detected';
  return (
    `${host}:${port}: ${ended}${heard}. Check that the node is ` +
    'running with this district file and on this interface.'
  );
};

const colours = {
  passed: pc.green,
  failed: pc.red,
  'not reached': pc.yellow,
  'not asked': pc.dim,
} as const;

export const findingsText = ({ node, verdicts, ended, pauseMs }: Findings): string => {
  const table = new Table({
    head: ['', 'protocol.md', 'requirement', 'count'],
    colWidths: [13, 24, 74, 7],
    wordWrap: true,
    style: { head: [], border: [] },
  });
  for (const { verdict, place, sentence, times, detail } of verdicts) {
    const more = detail === undefined ? '' : `\n${verdict === 'failed' ? detail : pc.dim(detail)}`;
    table.push([colours[verdict](verdict), place, `${sentence}${more}`, times]);
  }
  const count = (of: Verdict['verdict']) => verdicts.filter(({ verdict }) => verdict === of).length;
  const sum = (['passed', 'failed', 'not reached', 'not asked'] as const)
    .map((of) => `${count(of)} ${of}`)
    .join(', ');
  const end = ended === undefined ? '' : `. The test ended early: ${ended}`;
  const busy =
    pauseMs === undefined
      ? ''
      : `\nHeartbeats were up to ${pauseMs} ms apart, which ` +
        'suggests a busy host and may explain the failures.';
  return `${table}\n${node}: ${sum}${end}${busy}\n`;
};
