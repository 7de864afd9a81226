/** Formats the results of `greenwave plan`. */

import Table from 'cli-table3';
import { duration } from '../../runtime/durations.ts';
import type { PlanResult } from '../../runtime/operator/plan-adoption.ts';
import type { Released } from '../../runtime/operator/plan-change.ts';
import { nodeTimesText, optionalDuration } from './node-times.ts';

export const releasedText = ({ released, index, term, commitMs, plan }: Released): string =>
  `${released} released as entry ${index} of term ${term}, ` +
  `after ${duration(commitMs)}. Active plan: ${plan}`;

export const planText = ({ plan, index, term, commitMs, nodes }: PlanResult): string => {
  const table = new Table({
    head: ['node', 'intersection', 'received after', 'in effect after', 'first stage'],
    style: { head: [], border: [] },
  });
  for (const { node, intersection, takenMs, litMs, stage, onCall } of nodes) {
    const lit = litMs === null && onCall ? 'on call' : optionalDuration(litMs);
    table.push([node, intersection, optionalDuration(takenMs), lit, stage ?? '–']);
  }
  return [
    `plan ${plan} committed as entry ${index} of term ${term}, after ${duration(commitMs)}`,
    `  received by   ${nodeTimesText(nodes.map(({ takenMs }) => takenMs))}`,
    `  in effect at  ${nodeTimesText(nodes.map(({ litMs }) => litMs))}`,
    String(table),
  ].join('\n');
};
