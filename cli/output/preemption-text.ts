/** Formats the results of `greenwave preempt`. */

import Table from 'cli-table3';
import { isShared } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { duration } from '../../runtime/durations.ts';
import { type CallOutcome, GREEN_MS_MAX } from '../../runtime/operator/follow-preemption.ts';
import type { ClearedCall, LocalCall } from '../../runtime/operator/preemption.ts';
import { optionalDuration } from './node-times.ts';

/**
 * The outcome of a call as text, with a table of the nodes where several serve the intersection.
 */
export const callText = (call: CallOutcome): string => {
  const { intersection, group, index, commitMs, afterS, nodes } = call;
  const when = afterS > 0 ? ` to begin after ${afterS} s,` : '';
  const line = `${intersection} ${group}: agreed as entry ${index} after ${duration(commitMs)},${when} ${outcomeText(call)}`;
  if (nodes.length < 2) return line;
  const table = new Table({
    head: ['node', 'known after', 'gave way after', 'green after'],
    style: { head: [], border: [] },
  });
  for (const { node, takenMs, gaveMs, litMs } of nodes) {
    table.push([
      node,
      optionalDuration(takenMs),
      optionalDuration(gaveMs),
      optionalDuration(litMs),
    ]);
  }
  return `${line}\n${conflictText(call)}\n${table}`;
};

const outcomeText = ({ greenMs, isCleared, group }: CallOutcome): string => {
  if (isCleared)
    return `and cleared: no node that can light ${group} is there, or somebody ended it`;
  return greenText(greenMs);
};

/** Which nodes had to give way, and whether they answered. */
const conflictText = ({ waitedFor: waited, nodes }: CallOutcome): string => {
  if (waited.length > 0) {
    const whose = waited.length === 1 ? 'its right' : 'their rights';
    return `  ${waited.join(', ')} held green in the way and did not answer: ${whose} of way had to run out`;
  }
  const isWay = nodes.some(({ gaveMs }) => gaveMs !== null);
  return isWay ? '  all who held green in the way answered' : '  nothing was in the way';
};

export const greenText = (greenMs: number | null): string =>
  greenMs === null
    ? `no green within ${GREEN_MS_MAX / 1000} s`
    : `green after ${duration(greenMs)}`;

export const clearedCallText = ({ intersection, group, index, commitMs }: ClearedCall): string =>
  `${intersection} ${group}: cleared as entry ${index} after ${duration(commitMs)}`;

export const localCallText = (
  { intersection, group, greenMs }: LocalCall,
  { district, active }: { district: District; active: boolean },
): string => {
  const outcome = active ? greenText(greenMs) : 'the input is taken back';
  return `${intersection} ${group}: ${outcome}${howText(district, intersection)}`;
};

/** At a shared intersection other nodes must give way, which needs their agreement. */
const howText = ({ intersections }: District, intersection: string): string => {
  const found = intersections.find(({ id }) => id === intersection);
  return found && isShared(found) ? ', asked of the district: several nodes serve it' : '';
};
