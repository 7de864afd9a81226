/**
 * Keeps the waiting limit (`maxWaitS`) at a shared intersection. Pure helper functions for
 * `schedule.ts` and `next-grant.ts`.
 *
 * A shared intersection has no vehicle detection, so a signal group counts as waiting from the end
 * of its green, and an `onCall` group from its call. The stages keep their order. A stage ends
 * early if a later one would otherwise start too late, even with minimum greens in between.
 *
 * The times are not in the log, because that would change its format. A new leader therefore counts
 * from the leases that are still in the replicated state, or else from its election.
 */
import { stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { lookUp } from '../../collections/immutable-map.ts';
import { newestTimescaleOf, rightOf } from '../../district/commands/right-of-way.ts';
import { limitMsOf } from '../signal-control/stages/waiting-limit.ts';
import { findLatestLease, LATE_MS, type ScheduleView, tailMs } from './grant.ts';
import { type Cycle, type CycleStep, computeChangeMs } from './stage-cycle.ts';

/** Allows for the change to an omitted stage, so that it need not shorten the planned greens. */
const OMITTED_STAGE_MARGIN_MS = 20_000;

/** For each waiting signal group, the time on the leader's clock by which it must get green. */
export type Deadlines = Readonly<Record<string, number>>;

export const updateDeadlines = (
  { state, nowMs, timing }: Pick<ScheduleView, 'state' | 'nowMs' | 'timing'>,
  intersection: Intersection,
  { before, walks }: { readonly before: Deadlines; readonly walks: readonly string[] },
): Deadlines => {
  const timescale = newestTimescaleOf(state);
  const right = rightOf(state, intersection.id);
  const plan = state.plan ?? null;
  const limitMs = limitMsOf({ intersection, plan, offsetMs: 0, current: null, calls: [], walks });
  return Object.fromEntries(
    intersection.groups.flatMap((group) => {
      const { id, onCall } = group;
      if (onCall && !walks.includes(id)) return [];
      const lease = timescale && findLatestLease({ right, timescale }, id);
      // A call reaches the leader up to one retry late.
      const knownMs = lookUp(before, id) ?? nowMs - timing.retryMs + limitMs;
      if (!lease) return [[id, knownMs]];
      const servedMs = lease.untilMs - tailMs(group) + limitMs;
      return [[id, onCall ? Math.max(knownMs, servedMs) : servedMs]];
    }),
  );
};

/** Returns the earliest deadline of the signal groups of a step, apart from those in `served`. */
const findDeadlineMs = (deadlines: Deadlines, { stage }: CycleStep, served: readonly string[]) =>
  Math.min(
    ...greenGroupsOf(stage).flatMap((id) =>
      served.includes(id) ? [] : (lookUp(deadlines, id) ?? []),
    ),
  );

/** True if a stage that the plan omits cannot wait for another cycle after `atMs`. */
export const isOmittedStageDue = ([first, ...rest]: Cycle, deadlines: Deadlines, atMs: number) => {
  const planned = rest.filter(({ isOmitted }) => !isOmitted);
  const served = planned.flatMap(({ stage }) => greenGroupsOf(stage));
  const cycleMs = planned.reduce((sum, { splitMs }) => sum + (splitMs ?? 0), 0);
  return findDeadlineMs(deadlines, first, served) < atMs + cycleMs + OMITTED_STAGE_MARGIN_MS;
};

/**
 * Returns the latest end of a cycle's first stage that keeps the deadlines. `served` lists the
 * signal groups that have green in that stage.
 */
export const computeLatestStageEndMs = (
  { view, intersection }: { readonly view: ScheduleView; readonly intersection: Intersection },
  cycle: Cycle,
  { deadlines, served }: { readonly deadlines: Deadlines; readonly served: readonly string[] },
): number => {
  const startDelaysS = intersection.groups.map(
    ({ redAmberS = 0, leadingIntervalS = 0 }) => redAmberS + leadingIntervalS,
  );
  const marginMs = 2 * (view.timing.clockBoundMsMax + LATE_MS) + Math.max(...startDelaysS) * 1000;
  const [first, ...rest] = cycle;
  let elapsedMs = computeChangeMs(intersection, cycle) + marginMs;
  let latestMs = Number.POSITIVE_INFINITY;
  const reached = [...served];
  for (const step of [...rest, first]) {
    latestMs = Math.min(latestMs, findDeadlineMs(deadlines, step, reached) - elapsedMs);
    reached.push(...greenGroupsOf(step.stage));
    const minMs = stageSecondsMin(intersection, step.stage) * 1000;
    elapsedMs += Math.min(minMs, step.splitMs || minMs) + marginMs;
  }
  return latestMs;
};
