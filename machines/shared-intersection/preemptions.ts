/**
 * Finds the preemptions at one shared intersection, and the nodes whose greens conflict with them.
 * Pure helper functions for `holder.ts` and `schedule.ts`. Preemption calls are timed and
 * prioritised as at any other intersection (`active-calls.ts`).
 *
 * All nodes receive a preemption through the log and end their conflicting greens early. The leader
 * then schedules the preemption's green. An unresponsive node keeps its right-of-way leases, so the
 * preemption's green is delayed until they expire.
 */
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { lookUp } from '../collections/immutable-map.ts';
import {
  preemptionPeriod,
  sortByServiceOrder,
  type TimedCall,
} from '../intersection-model/active-calls.ts';
import {
  computeClearTimeMs,
  createOverlapCheck,
  rightOf,
} from '../replicated-state/right-of-way.ts';

/**
 * Maps each preemption id to the time at which this node received the preemption, on the node's own
 * clock.
 */
export type ReceivedTimes = Readonly<Record<string, number>>;

/**
 * Returns the time at which this node received each preemption in `state`. The time of a known
 * preemption changes only if `command` renews that preemption.
 */
export const updateReceivedTimes = (
  { preemptions = [] }: State,
  before: ReceivedTimes,
  { now, command }: { readonly now: number; readonly command?: Command },
): ReceivedTimes => {
  if (preemptions.length === 0 && Object.keys(before).length === 0) return before;
  const renewedId = command?.kind === 'preempt.call' ? command.id : null;
  const receivedAtOf = (id: string) => (id === renewedId ? now : (lookUp(before, id) ?? now));
  return Object.fromEntries(preemptions.map(({ id }) => [id, receivedAtOf(id)]));
};

/** Returns the preemption calls at `intersection`, in the order in which they are served. */
export const listPreemptionCalls = (
  { preemptions = [] }: State,
  receivedAt: ReceivedTimes,
  { intersection, now }: { readonly intersection: string; readonly now: number },
): TimedCall[] => {
  const intersectionCalls = preemptions.filter((call) => call.intersection === intersection);
  return sortByServiceOrder(intersectionCalls, ({ isLocal = false }) => isLocal).map((call) => ({
    id: call.id,
    group: call.group,
    ...preemptionPeriod(call, lookUp(receivedAt, call.id) ?? now),
  }));
};

/**
 * Returns the sorted ids of the nodes that still have a conflicting green at `nowMs`, a time on the
 * latest leader's clock. The leader gives these nodes a limited time to end their greens early.
 * After that, it waits until the greens expire.
 */
export const findBlockingNodes = (
  state: State,
  intersection: Intersection,
  { id, group, nowMs }: { readonly id: string; readonly group: string; readonly nowMs: number },
): string[] => {
  const mayOverlap = createOverlapCheck(intersection);
  const blocking = (rightOf(state, intersection.id)?.intervals ?? []).filter(
    (interval) =>
      !interval.released &&
      interval.call !== id &&
      computeClearTimeMs(state, interval) > nowMs &&
      !mayOverlap(interval, { group, permissive: false }),
  );
  return [...new Set(blocking.map(({ node }) => node))].sort();
};
