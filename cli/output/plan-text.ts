/** Formats the results of `greenwave plan`. */

import { formatUncoordinated } from '../../protocol/district/schedule-status.ts';
import { findUnconfirmed, type PlanResult } from '../../runtime/district/operator/plan-adoption.ts';
import type { PlanReleaseResult } from '../../runtime/district/operator/plan-change.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { formatNodeTimes, formatOptionalDuration } from './node-times.ts';

export const formatPlanCommit = (
  subject: string,
  { index, term, commitMs }: Pick<PlanResult, 'index' | 'term' | 'commitMs'>,
): string => `${subject} as entry ${index} of term ${term}, after ${formatDuration(commitMs)}`;

export const formatPlanRelease = ({ plan }: PlanReleaseResult): string => `Active plan: ${plan}`;

/** Returns a line for an intersection that has confirmed the plan. */
export const formatPlanEffect = (result: PlanResult, id: string): string | undefined => {
  if (findUnconfirmed(result).includes(id)) return undefined;
  const nodes = result.nodes.filter(({ intersection }) => intersection === id);
  const litMs = nodes.flatMap((node) => node.litMs ?? []);
  return litMs.length > 0
    ? `${id}: in effect after ${formatDuration(Math.max(...litMs))}`
    : `${id}: received`;
};

export const formatPlanResult = (result: PlanResult): string => {
  const { plan, nodes, unchanged } = result;
  if (unchanged) {
    return (
      `Nothing was committed, because no intersection runs the common cycle of ${plan}: each runs ` +
      'free, has a cycle of its own or ignores plans. Plans are selected as before.'
    );
  }
  const pending = findUnconfirmed(result);
  const cause = result.replacedBy
    ? `another operator has applied a different plan, ${result.replacedBy}, before this one was confirmed. Check whether it includes your change.`
    : `${pending.join(', ')} did not confirm the plan.`;
  const head = ['node', 'intersection', 'received after', 'in effect after', 'first stage'];
  const rows: TableRow[] = [];
  for (const {
    node,
    intersection,
    takenMs,
    litMs,
    stage,
    onCall,
    ignoresPlan,
    runsFree,
  } of nodes) {
    const reason = ignoresPlan ? 'ignored' : runsFree ? 'runs free' : onCall && 'on call';
    const lit = (litMs === null && reason) || formatOptionalDuration(litMs);
    rows.push([node, intersection, formatOptionalDuration(takenMs), lit, stage ?? '–']);
  }
  return [
    `  received by   ${formatNodeTimes(nodes.map(({ takenMs }) => takenMs))}`,
    `  in effect at  ${formatNodeTimes(nodes.map(({ litMs }) => litMs))}`,
    formatTable(head, rows),
    ...formatUncoordinated(result.uncoordinated),
    ...(pending.length > 0 ? [`Pending: ${cause}`] : []),
  ].join('\n');
};
