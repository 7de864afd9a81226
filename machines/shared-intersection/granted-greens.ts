/**
 * Converts a node's rights of way at a shared intersection into a timed sequence for its lamp
 * driver. Pure helper functions for `holder.ts`.
 *
 * A right is used only while the node's estimate of the right's timescale is within the clock
 * bound. The signal group is green from the start of the right, and its amber and red clearance end
 * within the usable part. Adjacent rights are merged into one green, even across timescales. If the
 * node loses clock synchronisation, greens that are no longer covered end as soon as the lamp
 * driver allows.
 */

import type { Show } from '../../protocol/cluster/event.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { Interval } from '../../protocol/cluster/right-of-way.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { boundAt, type Estimate } from '../consensus/clock-estimate.ts';
import { TAIL_RED_MS } from '../intersection-model/stage-sequence.ts';
import type { StandingCall } from '../intersection-model/standing-calls.ts';
import { driftMs, isCompatible, rightOf } from '../replicated-state/right-of-way.ts';
import { AT_ONCE_MS, LATE_MS, tailMs } from './grant.ts';
import { type Span, timelineOf } from './lamp-timeline.ts';

/** A lamp sequence is resent if any of its times has shifted by more than this tolerance. */
export const MOVED_MS = 20;
/**
 * Rights separated by at most this gap are merged, because they are one green on different
 * timescales.
 */
const TOUCH_MS = 50;
/** Step size for truncating a right to the part in which the clock error is within the bound. */
const SHORTER_MS = 1_000;

type Timelines = Show['timelines'];

/** A right that this node has released locally. The release may not be committed yet. */
export interface Release {
  readonly group: string;
  readonly term: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface HolderView {
  readonly id: string;
  readonly timing: Timing;
  readonly intersection: Intersection;
  readonly state: State;
  readonly estimates: readonly Estimate[];
  /** The maximum error of the lamp driver's clock relative to the node's clock. */
  readonly lampBoundMs: number;
  readonly given: readonly Release[];
}

/** Returns the signal groups that this node controls. */
export const ownGroups = ({ id, intersection }: Pick<HolderView, 'id' | 'intersection'>): Group[] =>
  intersection.groups.filter((group) => intersection.nodes?.[group.id] === id);

/**
 * Returns the releases that this node makes for a preemption. It releases greens that have not
 * started, because the stage order is interrupted, and the part of a conflicting green beyond its
 * minimum. Rights granted for the preemption itself are retained. The leader cannot revoke the
 * rights instead, because its message to the holder could be lost.
 */
export const releasesFor = (
  holding: HolderView,
  called: Pick<StandingCall, 'id' | 'group'>,
  nowMs: number,
): Release[] => {
  const { state, intersection, given } = holding;
  const isTogether = isCompatible(intersection);
  const own = new Map(ownGroups(holding).map((group) => [group.id, group]));
  return (rightOf(state, intersection.id)?.intervals ?? []).flatMap((interval): Release[] => {
    const { group: id, term, fromMs, released } = interval;
    const group = own.get(id);
    const clock = clockOf(holding, term);
    const isGiven = given.some((gave) => isOf(gave, interval));
    const isOther = released || isGiven || interval.byOrder || interval.call === called.id;
    if (!group || !clock || isOther) return [];
    const startMs = fromMs - clock.offsetMs;
    if (startMs > nowMs + AT_ONCE_MS) return [{ group: id, term, fromMs, untilMs: fromMs }];
    if (isTogether(interval, { group: called.group, permissive: false })) return [];
    const { redAmberS = 0, minGreenS } = group;
    const leastMs = startMs + (redAmberS + minGreenS) * 1000 + LATE_MS;
    const endMs = Math.max(leastMs, nowMs + AT_ONCE_MS) + tailMs(group) + clock.offsetMs;
    return [{ group: id, term, fromMs, untilMs: Math.min(endMs, interval.untilMs) }];
  });
};

const isOf = ({ group, term, fromMs }: Release, interval: Interval): boolean =>
  group === interval.group && term === interval.term && fromMs === interval.fromMs;

/** Returns the local releases that are not committed to the log yet. */
export const unconfirmedReleases = (
  given: readonly Release[],
  state: State,
  intersection: string,
): readonly Release[] => {
  if (given.length === 0) return given;
  const intervals = rightOf(state, intersection)?.intervals ?? [];
  return given.filter((gave) => intervals.some((one) => !one.released && isOf(gave, one)));
};

const untilOf = ({ given }: HolderView, interval: Interval): number =>
  given
    .filter((gave) => isOf(gave, interval))
    .reduce((until, gave) => Math.min(until, gave.untilMs), interval.untilMs);

/**
 * Returns a timescale's estimated offset from the node's clock, and a function for the error bound
 * at a given time. For a timescale that ended before this incarnation started, uses the relation
 * that a later leader recorded.
 */
const clockOf = ({ estimates, state, timing }: HolderView, term: number) => {
  const direct = estimates.find((known) => known.term === term);
  if (direct) {
    return { offsetMs: direct.offsetMs, boundMs: (atMs: number) => boundAt(direct, atMs, timing) };
  }
  for (const known of estimates.toReversed()) {
    const scale = state.timescales?.find((one) => one.term === known.term);
    const relation = scale?.related.find((one) => one.term === term);
    if (!scale || !relation) continue;
    const { offsetMs } = known;
    const openedMs = scale.startMs - offsetMs;
    const boundMs = (atMs: number) =>
      boundAt(known, atMs, timing) +
      relation.boundMs +
      driftMs(atMs - openedMs, timing.clockDriftPpmMax);
    return { offsetMs, boundMs };
  }
  return undefined;
};

/**
 * Returns a predicate that checks whether, at a time on the node's clock, the total timing error is
 * within the timescale's clock bound.
 */
const isKnownAt = (
  { state, lampBoundMs }: HolderView,
  term: number,
  { boundMs }: NonNullable<ReturnType<typeof clockOf>>,
) => {
  const allowedMs = state.timescales?.find((one) => one.term === term)?.clockBoundMs ?? 0;
  return (atMs: number) => boundMs(atMs) + lampBoundMs + MOVED_MS <= allowedMs;
};

/**
 * Converts a right to the node's clock, truncated to the part in which the clock error is within
 * the bound. Returns null if no such part exists.
 */
export const spanOf = (holding: HolderView, interval: Interval): Span | null => {
  const clock = clockOf(holding, interval.term);
  if (!clock) return null;
  const isKnown = isKnownAt(holding, interval.term, clock);
  const untilMs = untilOf(holding, interval) - clock.offsetMs;
  const fromMs = interval.fromMs - clock.offsetMs;
  const { permissive } = interval;
  if (isKnown(untilMs)) return { permissive, fromMs, untilMs };
  // Truncate the right instead of discarding it, so that an extension cannot make its earlier part
  // unusable.
  let knownMs = untilMs;
  while (knownMs > fromMs && !isKnown(knownMs)) knownMs -= SHORTER_MS;
  return knownMs > fromMs ? { permissive, fromMs, untilMs: knownMs } : null;
};

/**
 * Returns the local releases, each with the time at which lamps that follow `timelines` are
 * actually clear. A green that started late is still held for its minimum time, so it ends later
 * than intended. A release is omitted if the clock error at that time exceeds the bound.
 */
export const releasesInTime = (holding: HolderView, timelines: Timelines): Release[] =>
  holding.given.flatMap((gave): Release[] => {
    const group = ownGroups(holding).find(({ id }) => id === gave.group);
    const clock = clockOf(holding, gave.term);
    if (!group || !clock) return [];
    const litMs = litBefore(timelines[gave.group] ?? [], gave.untilMs - clock.offsetMs);
    if (litMs === undefined) return [gave];
    const clearMs = litMs + group.redClearanceS * 1000 + LATE_MS;
    if (!isKnownAt(holding, gave.term, clock)(clearMs)) return [];
    return [{ ...gave, untilMs: Math.max(gave.untilMs, clearMs + clock.offsetMs) }];
  });

/** Returns the time at which the last lit period that starts before `beforeMs` changes to red. */
const litBefore = (steps: Timelines[string], beforeMs: number): number | undefined => {
  let fromMs = Number.NEGATIVE_INFINITY;
  let litMs: number | undefined;
  for (const { lamp, untilMs } of steps) {
    if (lamp === 'red') fromMs = untilMs;
    else if (fromMs < beforeMs) litMs = untilMs;
  }
  return litMs;
};

/** Sorts spans by start time and merges adjacent spans. */
const joined = (spans: readonly Span[]): Span[] => {
  const result: Span[] = [];
  for (const span of [...spans].sort((a, b) => a.fromMs - b.fromMs)) {
    const last = result.at(-1);
    if (last && last.permissive === span.permissive && span.fromMs <= last.untilMs + TOUCH_MS) {
      result[result.length - 1] = { ...last, untilMs: Math.max(last.untilMs, span.untilMs) };
    } else result.push(span);
  }
  return result;
};

/**
 * The sequence that the lamps currently follow, and the latest time at which any sequence sent so
 * far lights a lamp.
 */
export interface LampsBefore {
  readonly told: Timelines | null;
  readonly litMs: number;
}

/**
 * Builds the lamp sequence for all signal groups of this node. Returns null if all rights have
 * ended and no previously sent green needs to be cancelled.
 */
export const grantedSequence = (
  holding: HolderView,
  nowMs: number,
  { told, litMs }: LampsBefore,
): Pick<Show, 'timelines' | 'notAfterMs'> | null => {
  const { state, intersection, timing } = holding;
  const intervals = rightOf(state, intersection.id)?.intervals ?? [];
  const ends = intervals.flatMap((interval) => spanOf(holding, interval)?.untilMs ?? []);
  const lastMs = Math.max(litMs, ...ends);
  if (lastMs <= nowMs) return null;
  const timelines: Timelines = {};
  for (const group of ownGroups(holding)) {
    const own = intervals.filter((interval) => interval.group === group.id && !interval.byOrder);
    const spans = joined(own.flatMap((interval) => spanOf(holding, interval) ?? []));
    const coming = spans.filter(({ untilMs }) => untilMs > nowMs);
    const steps = timelineOf({ group, spans: coming, told: told?.[group.id], nowMs });
    const endMs = Math.max(lastMs, steps.at(-1)?.untilMs ?? 0) + TAIL_RED_MS;
    timelines[group.id] = [...steps, { lamp: 'red', untilMs: endMs }];
  }
  return { timelines, notAfterMs: nowMs + timing.heartbeatTimeoutMs };
};

/**
 * Returns the time at which the last lamp of a sequence changes to red, or 0 if the sequence is all
 * red.
 */
export const litUntilOf = (timelines: Timelines): number =>
  Math.max(
    0,
    ...Object.values(timelines).flatMap((steps) =>
      steps.filter(({ lamp }) => lamp !== 'red').map(({ untilMs }) => untilMs),
    ),
  );

/** True if two lamp sequences are equal apart from small clock corrections. */
export const isSameSequence = (a: Timelines, b: Timelines): boolean =>
  Object.entries(a).every(([group, steps]) => {
    const others = b[group];
    return (
      others?.length === steps.length &&
      steps.every(({ lamp, untilMs }, k) => {
        const other = others[k] as Timelines[string][number];
        return other.lamp === lamp && Math.abs(other.untilMs - untilMs) <= MOVED_MS;
      })
    );
  });
