/** Formats the results of `greenwave preempt`. */

import Table from 'cli-table3';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatDuration } from '../../runtime/durations.ts';
import type { ClearedCall, LocalCall } from '../../runtime/operator/preemption.ts';
import { type CallOutcome, GREEN_TIMEOUT_MS } from '../../runtime/operator/preemption-tracking.ts';
import { formatOptionalDuration } from './node-times.ts';

/**
 * Formats the outcome of a preemption call. For a shared intersection, adds a table with one row
 * per node.
 */
export const formatPreemptionCall = (call: CallOutcome): string => {
  const { intersection, group, index, commitMs, afterS, nodes } = call;
  const when = afterS > 0 ? ` starts after ${afterS} s,` : '';
  const line =
    `${intersection} ${group}: committed as entry ${index} after ` +
    `${formatDuration(commitMs)},${when} ${formatOutcome(call)}`;
  if (nodes.length < 2) return line;
  const table = new Table({
    head: ['node', 'received after', 'conflicting green ended after', 'green after'],
    style: { head: [], border: [] },
  });
  for (const { node, takenMs, gaveMs, litMs } of nodes) {
    table.push([
      node,
      formatOptionalDuration(takenMs),
      formatOptionalDuration(gaveMs),
      formatOptionalDuration(litMs),
    ]);
  }
  return `${line}\n${formatConflicts(call)}\n${table}`;
};

const formatOutcome = ({ greenMs, isCleared, group }: CallOutcome): string => {
  if (isCleared)
    return `then cleared: no node that controls ${group} is available, or an operator cleared the call`;
  return formatGreenDelay(greenMs);
};

/**
 * Describes whether any node had to end a green that conflicted with the preemption, and whether
 * that node responded.
 */
const formatConflicts = ({ waitedFor: waited, nodes }: CallOutcome): string => {
  if (waited.length > 0) {
    const whose = waited.length === 1 ? 'its right' : 'their rights';
    return (
      `  ${waited.join(', ')} held a conflicting green and did not ` +
      `respond; waited for ${whose} of way to expire`
    );
  }
  const hadConflict = nodes.some(({ gaveMs }) => gaveMs !== null);
  return hadConflict
    ? '  all nodes with a conflicting green responded'
    : '  no node held a conflicting green';
};

export const formatGreenDelay = (greenMs: number | null): string =>
  greenMs === null
    ? `no green within ${GREEN_TIMEOUT_MS / 1000} s`
    : `green after ${formatDuration(greenMs)}`;

export const formatClearedCall = ({ intersection, group, index, commitMs }: ClearedCall): string =>
  `${intersection} ${group}: cleared as entry ${index} after ${formatDuration(commitMs)}`;

export const formatLocalCall = (
  { intersection, group, greenMs }: LocalCall,
  { district, active }: { district: District; active: boolean },
): string => {
  const outcome = active ? formatGreenDelay(greenMs) : 'input released';
  return `${intersection} ${group}: ${outcome}${formatSharedNote(district, intersection)}`;
};

/**
 * Returns a note for `--local` preemption at an intersection that several nodes control. Such a
 * preemption request needs consensus, because the other nodes must end their conflicting greens.
 */
const formatSharedNote = ({ intersections }: District, intersection: string): string => {
  const found = intersections.find(({ id }) => id === intersection);
  return found && isShared(found) ? ' (shared intersection: requested through the district)' : '';
};
