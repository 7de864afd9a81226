/**
 * Finds the preemptions at one shared intersection, and the nodes whose greens conflict with them.
 * Pure helper functions for `holder.ts` and `schedule.ts`. Preemption calls are timed and
 * prioritised as at any other intersection (`active-calls.ts`).
 *
 * All nodes receive a preemption through the log and end their conflicting greens early. The leader
 * then schedules the preemption's green. An unresponsive node keeps its right-of-way leases, so the
 * preemption's green is delayed until they expire.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import type { Preemption, State } from '../../../protocol/district/log/log-commands.ts';
import type { Interval } from '../../../protocol/district/log/right-of-way.ts';
import { lookUp } from '../../collections/immutable-map.ts';
import {
  computeClearTimeMs,
  createOverlapCheck,
  rightOf,
} from '../../district/commands/right-of-way.ts';
import {
  type CallTiming,
  computeCallPeriod,
  firstActiveCall,
  isCallActive,
  isSameTarget,
  type Period,
  preemptionRankOf,
  type TimedCall,
} from '../../district/orders/active-calls.ts';
import { findProtectedStage, oncomingOf } from './grant.ts';

/**
 * Maps each preemption id to the times from which its delay and its duration run, on the node's own
 * clock. They differ for a call that has been renewed. Null stands for a call that has not started.
 */
export type ReceivedTimes = Readonly<
  Record<string, { readonly firstMs: number; readonly lastMs: number } | null>
>;

interface PreemptionContext extends CallTiming {
  readonly state: State;
  readonly preemptionsReceivedAt: ReceivedTimes;
}

/**
 * Returns the times of the preemptions in `state`, which results from `event`. The times of a known
 * preemption change only if the event starts or renews that preemption.
 */
export const updateReceivedTimes = (
  context: PreemptionContext,
  { preemptions = [] }: State,
  event: FactOf<'replica.committed' | 'replica.restored' | 'calls.started'>,
): ReceivedTimes => {
  const { preemptionsReceivedAt: before, awaitsCallStart } = context;
  if (preemptions.length === 0 && Object.keys(before).length === 0) return before;
  const command = event.type === 'replica.restored' ? undefined : event.command;
  const calledId = command?.kind === 'preempt.call' ? command.id : null;
  const sinceMs = event.type === 'calls.started' ? event.at - event.ageMs : event.at;
  const timing = { sinceMs, fromMs: event.type === 'calls.started' ? event.fromMs : undefined };
  return Object.fromEntries(
    preemptions.map((call) => {
      const { id, isLocal, afterS = 0 } = call;
      const known = lookUp(before, id);
      if (known !== undefined && id !== calledId) return [id, known];
      // A cabinet's input has no end, even if its renewal is late.
      if (isLocal) return [id, { firstMs: known?.firstMs ?? sinceMs, lastMs: sinceMs }];
      const previous = context.state.preemptions?.find((one) => one.id === id);
      const former =
        known && previous && isSameTarget(previous, call) ? toPeriod(previous, known) : undefined;
      // A renewal must not interrupt the green while the node confirms its age.
      const isWaiting = awaitsCallStart && event.type !== 'calls.started';
      if (isWaiting && !(former && event.at < former.untilMs)) return [id, null];
      const { fromMs } = computeCallPeriod(call, timing, former);
      return [id, { firstMs: fromMs - afterS * 1000, lastMs: sinceMs }];
    }),
  );
};

const toPeriod = (
  call: Preemption,
  { firstMs, lastMs }: NonNullable<ReceivedTimes[string]>,
): Period => ({
  fromMs: computeCallPeriod(call, { sinceMs: firstMs }).fromMs,
  untilMs: computeCallPeriod(call, { sinceMs: lastMs }).untilMs,
});

interface CallQuery {
  readonly intersection: Intersection;
  readonly now: number;
}

/** Returns the preemption calls at `intersection` that have started, in log order. */
export const listPreemptionCalls = (
  { preemptions = [] }: State,
  receivedAt: ReceivedTimes,
  { intersection, now }: CallQuery,
): TimedCall[] =>
  preemptions
    .filter((call) => call.intersection === intersection.id && lookUp(receivedAt, call.id) !== null)
    .map((call) => {
      const { firstMs = now, lastMs = now } = lookUp(receivedAt, call.id) ?? {};
      return {
        id: call.id,
        group: call.group,
        rank: preemptionRankOf(intersection, call),
        ...toPeriod(call, { firstMs, lastMs }),
      };
    });

/**
 * Returns the call to serve. Nodes time calls on their own clocks, so they can disagree on the
 * order of arrival. Among calls of equal rank, they all keep the one that the log shows as being
 * served.
 */
export const selectPreemption = (
  state: State,
  calls: readonly TimedCall[],
  { intersection, now }: CallQuery,
): TimedCall | undefined => {
  const first = firstActiveCall(calls, now);
  const served = calls.find(({ id }) => id === rightOf(state, intersection.id)?.last.call);
  return served && served.rank === first?.rank && isCallActive(served, now) ? served : first;
};

/**
 * Returns the current leases that a preemption for `group` interrupts: those that conflict with it,
 * permitted turns that cannot continue in its stage, and the oncoming greens of interrupted turns.
 * An oncoming green that continued would form a yellow trap, even if it is the requested green.
 */
export const findInterruptedLeases = (
  intersection: Intersection,
  current: readonly Interval[],
  group: string,
): Interval[] => {
  const mayOverlap = createOverlapCheck(intersection);
  const { green = [], permissive = [] } = findProtectedStage(intersection, group) ?? {};
  const isEndingTurn = (lease: Interval) =>
    oncomingOf(intersection, lease).length > 0 &&
    (lease.released || !(lease.permissive ? permissive : [...green, group]).includes(lease.group));
  const interrupted = new Set(
    current.filter(
      (lease) => !mayOverlap(lease, { group, permissive: false }) || isEndingTurn(lease),
    ),
  );
  // The iteration also visits the leases that it adds.
  for (const turn of interrupted) {
    for (const lease of current) {
      if (oncomingOf(intersection, turn).includes(lease.group)) interrupted.add(lease);
    }
  }
  return [...interrupted];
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
