/** Formats the findings of `greenwave conform`. */

import Table from 'cli-table3';
import pc from 'picocolors';
import type { Findings } from '../../simulation/conformance/trial.ts';
import type { Verdict } from '../../simulation/conformance/verdicts.ts';
import type { Address } from '../../transport/transport.ts';

export const missingNodeText = ({ ended, others }: Findings, { host, port }: Address): string => {
  const heard = others.length > 0 ? `; heard: ${others.join(', ')}` : '; nobody else was heard';
  return `${host}:${port}: ${ended}${heard}. Does it run under this district file, on this interface?`;
};

const colours = {
  passed: pc.green,
  failed: pc.red,
  'not reached': pc.yellow,
  'not asked': pc.dim,
} as const;

export const findingsText = ({ node, verdicts, ended, pauseMs }: Findings): string => {
  const table = new Table({
    head: ['', 'protocol.md', 'sentence', 'tried'],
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
  const end = ended === undefined ? '' : `. It ended early: ${ended}`;
  const busy =
    pauseMs === undefined
      ? ''
      : `\nBeats were up to ${pauseMs} ms apart, as on a busy host: what failed may be due to that.`;
  return `${table}\n${node}: ${sum}${end}${busy}\n`;
};
