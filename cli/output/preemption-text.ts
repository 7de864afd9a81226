/** Formats the results of `greenwave preempt`. */

import { formatAuthor } from '../../protocol/cluster/audit.ts';
import type { Stop } from '../../protocol/district/log/route.ts';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { LocalCall } from '../../runtime/district/operator/cabinet-input.ts';
import type { ClearedCall } from '../../runtime/district/operator/preemption.ts';
import type { CallOutcome } from '../../runtime/district/operator/preemption-tracking.ts';
import { formatDuration } from '../../runtime/durations.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { columnsOf } from '../../runtime/io/fitted-text.ts';
import type { StreamName } from '../../runtime/io/text-layout.ts';
import { formatOptionalDuration } from './node-times.ts';

export const formatCallCommit = (call: CallOutcome): string => {
  const { intersection, group, index, commitMs, afterS, isRenewal } = call;
  const bound = isRenewal ? ' at the latest, because it renews a call' : '';
  const when = afterS > 0 ? `, starts after ${afterS} s${bound}` : '';
  return `${intersection} ${group}: committed as entry ${index} after ${formatDuration(commitMs)}${when}`;
};

export const formatCallsInForce = (calls: readonly CallOutcome[]): string | undefined => {
  const waiting = calls.filter((one) => one.greenMs === null && !one.isCleared && !one.hasExpired);
  if (waiting.length === 0) return undefined;
  return waiting
    .map(({ intersection, group, afterS, forS, isOverdue }) =>
      isOverdue
        ? `The call for ${intersection} ${group} has outlasted its time, but stays in force until the leader clears it.`
        : `The call for ${intersection} ${group} stays in force until ${Math.ceil(afterS + forS)} s after its commit, and is served if that becomes possible.`,
    )
    .join('\n');
};

/**
 * Formats the outcome of a preemption call. For a shared intersection, adds a table with one row
 * per node, which fits the terminal of `stream`.
 */
export const formatPreemptionCall = (call: CallOutcome, stream: StreamName): string => {
  const { intersection, group, nodes } = call;
  const line = `${intersection} ${group}: ${formatOutcome(call)}`;
  if (nodes.length < 2) return line;
  const head = ['node', 'received after', 'conflicting green ended after', 'green after'];
  const rows: TableRow[] = [];
  for (const { node, takenMs, gaveMs, litMs } of nodes) {
    rows.push([
      node,
      formatOptionalDuration(takenMs),
      formatOptionalDuration(gaveMs),
      formatOptionalDuration(litMs),
    ]);
  }
  const table = formatTable(head, rows, { widthMax: columnsOf(stream) });
  return `${line}\n${formatConflicts(call)}\n${table}`;
};

const formatOutcome = ({ greenMs, isCleared, hasExpired, clearedBy }: CallOutcome): string => {
  if (hasExpired) return 'the call expired without a green';
  if (isCleared)
    return `${clearedBy ? formatAuthor(clearedBy) : 'the district'} cleared the call before its green`;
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
  greenMs === null ? 'no green so far' : `green after ${formatDuration(greenMs)}`;

export const formatClearedCalls = (calls: readonly ClearedCall[], route: readonly Stop[]): string =>
  route
    .map(({ intersection, group }) => {
      const call = calls.find((one) => one.intersection === intersection && one.group === group);
      const outcome = call
        ? `cleared as entry ${call.index} after ${formatDuration(call.commitMs)}`
        : 'no active call';
      return `${intersection} ${group}: ${outcome}`;
    })
    .join('\n');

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
