/**
 * Converts a node's right-of-way leases at a shared intersection into a timed sequence for its lamp
 * driver. Pure helper functions for `holder.ts`. A lease is a time interval in which a signal group
 * may show green, measured on the clock of the leader that granted it. The node uses a lease only
 * while its estimate of that clock is within the allowed error. The signal group turns green at the
 * start of the lease, and completes its amber and red clearance while the lease is still usable.
 * Adjacent leases are merged into one green, even if different leaders granted them. If the node
 * loses clock synchronisation, the affected greens end as soon as the lamp driver allows.
 */

import type { Timing } from '../../../protocol/cluster/timing.ts';
import { maxDriftMs } from '../../../protocol/cluster/timing.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Interval } from '../../../protocol/district/log/right-of-way.ts';
import { boundAt, type Estimate } from '../../cluster/consensus/clock-estimate.ts';
import { createOverlapCheck, rightOf } from '../../district/commands/right-of-way.ts';
import type { TimedCall } from '../../district/orders/active-calls.ts';
import { TAIL_RED_MS } from '../intersection-model/stage-sequence.ts';
import { flashingMs, LATE_MS, MIN_LEAD_TIME_MS, oncomingOf, tailMs } from './grant.ts';
import type { LitSpan } from './lamp-timeline.ts';
import { buildNodeTimelines } from './node-timelines.ts';
import { findInterruptedLeases } from './preemptions.ts';

/** A lamp sequence is resent if any of its times has shifted by more than this tolerance. */
export const RESEND_TOLERANCE_MS = 20;
/**
 * Right-of-way leases that are separated by at most this gap are merged. Such leases come from
 * different leaders but belong to the same green.
 */
const MERGE_GAP_MS = 50;
/**
 * Step size, in milliseconds, by which a right-of-way lease is shortened until the clock error at
 * its end time is within the allowed maximum.
 */
const TRUNCATION_STEP_MS = 1_000;

type Timelines = ShowLampsRequest['timelines'];

/**
 * A right-of-way lease that this node has released early. The corresponding log entry may not be
 * committed yet.
 */
export interface Release {
  readonly group: string;
  readonly term: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface LeaseholderView {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection;
  readonly state: State;
  readonly estimates: readonly Estimate[];
  /** The maximum error of the lamp driver's clock relative to the node's clock. */
  readonly lampBoundMs: number;
  readonly pendingReleases: readonly Release[];
}

/** Returns the signal groups that this node controls. */
export const ownGroupsOf = ({
  id,
  intersection,
}: Pick<LeaseholderView, 'id' | 'intersection'>): Group[] =>
  intersection.groups.filter((group) => intersection.nodes?.[group.id] === id);

/**
 * Returns the right-of-way leases that this node must release early for a preemption. The node
 * releases all future greens, because the preemption interrupts the stage sequence, and cuts any
 * interrupted green to its minimum duration. A permissive turn waits for the oncoming green. The
 * node keeps the leases that were granted for the preemption itself. The leader cannot revoke a
 * lease, because its message to the node could be lost.
 */
export const computePreemptionReleases = (
  view: LeaseholderView,
  call: Pick<TimedCall, 'id' | 'group'>,
  nowMs: number,
): Release[] => {
  const { state, intersection, pendingReleases } = view;
  const intervals = rightOf(state, intersection.id)?.intervals ?? [];
  const leases = intervals.flatMap((interval) => {
    const group = intersection.groups.find(({ id }) => id === interval.group);
    const clock = estimateTimescale(view, interval.term);
    if (!group || !clock || interval.byOrder || interval.call === call.id) return [];
    const { offsetMs } = clock;
    const startMs = interval.fromMs - offsetMs;
    const minEndMs = startMs + ((group.redAmberS ?? 0) + group.minGreenS) * 1000 + LATE_MS;
    const earliestEndMs = Math.max(minEndMs, nowMs + MIN_LEAD_TIME_MS + flashingMs(group));
    const hasBegun = startMs <= nowMs + MIN_LEAD_TIME_MS;
    return [{ interval, group, offsetMs, earliestEndMs, hasBegun }];
  });
  const current = leases.filter(
    ({ interval, hasBegun, offsetMs }) => hasBegun && interval.untilMs - offsetMs > nowMs,
  );
  const interrupted = findInterruptedLeases(
    intersection,
    current.map(({ interval }) => interval),
    call.group,
  );
  const mayOverlap = createOverlapCheck(intersection);
  return leases.flatMap(({ interval, group, offsetMs, earliestEndMs, hasBegun }): Release[] => {
    const { term, fromMs, released } = interval;
    const isPending = pendingReleases.some((release) => matchesInterval(release, interval));
    if (intersection.nodes?.[group.id] !== view.id || released || isPending) return [];
    if (!hasBegun) return [{ group: group.id, term, fromMs, untilMs: fromMs }];
    const isConflicting = !mayOverlap(interval, { group: call.group, permissive: false });
    if (!isConflicting && !interrupted.includes(interval)) return [];
    const oncoming = current.filter((one) =>
      oncomingOf(intersection, interval).includes(one.group.id),
    );
    const endMs = Math.max(earliestEndMs, ...oncoming.map((one) => one.earliestEndMs));
    const untilMs = Math.min(endMs + tailMs(group) + offsetMs, interval.untilMs);
    return [{ group: group.id, term, fromMs, untilMs }];
  });
};

export const matchesInterval = ({ group, term, fromMs }: Release, interval: Interval): boolean =>
  group === interval.group && term === interval.term && fromMs === interval.fromMs;

/**
 * Returns the right-of-way leases that this node has released locally but that the log does not yet
 * record as released.
 */
export const filterUncommittedReleases = (
  pendingReleases: readonly Release[],
  state: State,
  intersection: string,
): readonly Release[] => {
  if (pendingReleases.length === 0) return pendingReleases;
  const intervals = rightOf(state, intersection)?.intervals ?? [];
  return pendingReleases.filter((release) =>
    intervals.some((one) => !one.released && matchesInterval(release, one)),
  );
};

const effectiveEndMs = ({ pendingReleases }: LeaseholderView, interval: Interval): number =>
  pendingReleases
    .filter((release) => matchesInterval(release, interval))
    .reduce((until, release) => Math.min(until, release.untilMs), interval.untilMs);

/**
 * Estimates the clock of the leader of `term`. Returns its offset from the local clock, and a
 * function that computes the estimate's maximum error at a given time. If this node has no
 * measurement of that clock, for example after a restart, the estimate is derived from a later
 * leader's clock. That leader recorded the maximum difference between the two clocks in the log.
 */
const estimateTimescale = ({ estimates, state, timing }: LeaseholderView, term: number) => {
  const direct = estimates.find((estimate) => estimate.term === term);
  if (direct) {
    return { offsetMs: direct.offsetMs, boundMs: (atMs: number) => boundAt(direct, atMs, timing) };
  }
  for (const estimate of estimates.toReversed()) {
    const timescale = state.timescales?.find((one) => one.term === estimate.term);
    const relation = timescale?.related.find((one) => one.term === term);
    if (!timescale || !relation) continue;
    const { offsetMs } = estimate;
    const openedMs = timescale.startMs - offsetMs;
    const boundMs = (atMs: number) =>
      boundAt(estimate, atMs, timing) +
      relation.boundMs +
      maxDriftMs(atMs - openedMs, timing.clockDriftPpmMax);
    return { offsetMs, boundMs };
  }
  return undefined;
};

/**
 * Returns a predicate that checks whether the total clock error at a given local time is within the
 * maximum that the leader of `term` recorded in the log.
 */
const createBoundCheck = (
  { state, lampBoundMs }: LeaseholderView,
  term: number,
  { boundMs }: NonNullable<ReturnType<typeof estimateTimescale>>,
) => {
  const allowedMs = state.timescales?.find((one) => one.term === term)?.clockBoundMs ?? 0;
  return (atMs: number) => boundMs(atMs) + lampBoundMs + RESEND_TOLERANCE_MS <= allowedMs;
};

/**
 * Converts a right-of-way lease to the node's clock, and truncates it to the period in which the
 * clock error is within its limit. Returns null if there is no such period.
 */
export const toLocalSpan = (view: LeaseholderView, interval: Interval): LitSpan | null => {
  const clock = estimateTimescale(view, interval.term);
  if (!clock) return null;
  const isWithinBound = createBoundCheck(view, interval.term, clock);
  const untilMs = effectiveEndMs(view, interval) - clock.offsetMs;
  const fromMs = interval.fromMs - clock.offsetMs;
  const { permissive } = interval;
  if (isWithinBound(untilMs)) return { permissive, fromMs, untilMs };
  // If the clock error would exceed its limit before the lease ends, use only the earlier part of
  // the lease. If the whole lease were discarded, extending a lease could cancel a green that was
  // valid before.
  let usableUntilMs = untilMs;
  while (usableUntilMs > fromMs && !isWithinBound(usableUntilMs))
    usableUntilMs -= TRUNCATION_STEP_MS;
  return usableUntilMs > fromMs ? { permissive, fromMs, untilMs: usableUntilMs } : null;
};

/**
 * Computes the end time of each right-of-way lease that this node is releasing early. The lease
 * ends when the signal group's red clearance ends in `timelines`. This can be later than planned,
 * because a green that started late must still last for the minimum green time. Omits a lease if
 * the node's clock error would exceed its limit by that end time.
 */
export const computeActualReleases = (view: LeaseholderView, timelines: Timelines): Release[] =>
  view.pendingReleases.flatMap((release): Release[] => {
    const group = ownGroupsOf(view).find(({ id }) => id === release.group);
    const clock = estimateTimescale(view, release.term);
    if (!group || !clock) return [];
    const litMs = findLitEndMs(timelines[release.group] ?? [], release.untilMs - clock.offsetMs);
    if (litMs === undefined) return [release];
    const clearMs = litMs + group.redClearanceS * 1000 + LATE_MS;
    if (!createBoundCheck(view, release.term, clock)(clearMs)) return [];
    return [{ ...release, untilMs: Math.max(release.untilMs, clearMs + clock.offsetMs) }];
  });

/**
 * Returns the time at which the signal group turns red after its last green that starts before
 * `beforeMs`.
 */
const findLitEndMs = (steps: Timelines[string], beforeMs: number): number | undefined => {
  let fromMs = Number.NEGATIVE_INFINITY;
  let litMs: number | undefined;
  for (const { lamp, untilMs } of steps) {
    if (lamp === 'red') fromMs = untilMs;
    else if (fromMs < beforeMs) litMs = untilMs;
  }
  return litMs;
};

/** Sorts intervals by start time and merges adjacent ones. */
const mergeSpans = (spans: readonly LitSpan[]): LitSpan[] => {
  const result: LitSpan[] = [];
  for (const span of [...spans].sort((a, b) => a.fromMs - b.fromMs)) {
    const last = result.at(-1);
    if (last && last.permissive === span.permissive && span.fromMs <= last.untilMs + MERGE_GAP_MS) {
      result[result.length - 1] = { ...last, untilMs: Math.max(last.untilMs, span.untilMs) };
    } else result.push(span);
  }
  return result;
};

/**
 * The lamp sequence that is currently running, and the time after which all sequences sent so far
 * show only red.
 */
export interface PreviousLamps {
  readonly accepted: Timelines | null;
  readonly litMs: number;
}

/**
 * Builds the lamp sequence for all signal groups of this node. Returns null if all right-of-way
 * leases have expired and no previously sent green needs to be cancelled.
 */
export const buildGrantedSequence = (
  view: LeaseholderView,
  nowMs: number,
  { accepted, litMs }: PreviousLamps,
): Pick<ShowLampsRequest, 'timelines' | 'notAfterMs'> | null => {
  const { state, intersection, timing } = view;
  const intervals = rightOf(state, intersection.id)?.intervals ?? [];
  const ends = intervals.flatMap((interval) => toLocalSpan(view, interval)?.untilMs ?? []);
  const lastMs = Math.max(litMs, ...ends);
  if (lastMs <= nowMs) return null;
  const inputs = ownGroupsOf(view).map((group) => {
    const own = intervals.filter((interval) => interval.group === group.id && !interval.byOrder);
    const spans = mergeSpans(own.flatMap((interval) => toLocalSpan(view, interval) ?? []));
    const upcoming = spans.filter(({ untilMs }) => untilMs > nowMs);
    return { group, spans: upcoming, previousSteps: accepted?.[group.id], nowMs };
  });
  const timelines: Timelines = {};
  for (const [group, steps] of Object.entries(buildNodeTimelines(intersection, inputs))) {
    const endMs = Math.max(lastMs, steps.at(-1)?.untilMs ?? 0) + TAIL_RED_MS;
    timelines[group] = [...steps, { lamp: 'red', untilMs: endMs }];
  }
  return { timelines, notAfterMs: nowMs + timing.heartbeatTimeoutMs };
};

/**
 * Returns the time at which the last lamp of a sequence changes to red, or 0 if the sequence is all
 * red.
 */
export const computeLitUntilMs = (timelines: Timelines): number =>
  Math.max(
    0,
    ...Object.values(timelines).flatMap((steps) =>
      steps.filter(({ lamp }) => lamp !== 'red').map(({ untilMs }) => untilMs),
    ),
  );

/**
 * True if two lamp sequences are equal apart from small time shifts caused by clock corrections.
 */
export const isSameSequence = (a: Timelines, b: Timelines): boolean =>
  Object.entries(a).every(([group, steps]) => {
    const others = b[group];
    return (
      others?.length === steps.length &&
      steps.every(({ lamp, untilMs }, k) => {
        const other = others[k] as Timelines[string][number];
        return other.lamp === lamp && Math.abs(other.untilMs - untilMs) <= RESEND_TOLERANCE_MS;
      })
    );
  });
