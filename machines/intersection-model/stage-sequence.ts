/**
 * Converts stages into timed sequences for the lamp driver, with one timeline of signal states per
 * signal group. Every sequence ends in red, so the lamps reach a safe state on their own if the
 * node crashes. Timestamps are in milliseconds on the node's clock.
 *
 * Rejected alternative: a list of states for the whole intersection. It does not work when several
 * nodes share one intersection.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { ShowLampsRequest } from '../../protocol/cluster/event.ts';
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { findGroupsLosingProtection, greenGroupsOf } from '../../protocol/district/queries.ts';

/**
 * Duration of the red interval after the last stage of a lamp sequence. If no new sequence arrives
 * before this interval ends, the lamps start flashing.
 */
export const TAIL_RED_MS = 3000;

/**
 * Red revert: the minimum red of a signal group that returns to green in the next stage, regardless
 * of its red clearance.
 */
export const RED_REVERT_MS = 1000;

type Timelines = ShowLampsRequest['timelines'];
type Step = Timelines[string][number];

const greenOf = (stage: Stage, group: string): Lamp | undefined =>
  stage.green.includes(group)
    ? 'green'
    : stage.permissive?.includes(group)
      ? 'greenPermissive'
      : undefined;

const groupsOf = (intersection: Intersection, stage: Stage): Group[] => {
  const lit = new Set(greenGroupsOf(stage));
  return intersection.groups.filter(({ id }) => lit.has(id));
};

const longestMs = (groups: readonly Group[], secondsOf: (group: Group) => number) =>
  Math.max(0, ...groups.map((group) => secondsOf(group) * 1000));

/**
 * A change from one stage to the next, including the signal groups of the old stage that already
 * show amber.
 */
export interface Change {
  readonly from: Stage;
  readonly to: Stage;
  readonly ended?: readonly string[];
}

/**
 * Returns the signal groups that stay green through a stage change. Excludes those that already
 * show amber and those that change from protected to permissive green.
 */
export const findContinuingGroups = (
  intersection: Pick<Intersection, 'yields'>,
  { from, to, ended = [] }: Change,
): Set<string> => {
  const previouslyGreen = new Set(greenGroupsOf(from));
  const interrupted = new Set([...ended, ...findGroupsLosingProtection(intersection, from, to)]);
  return new Set(greenGroupsOf(to).filter((id) => previouslyGreen.has(id) && !interrupted.has(id)));
};

/**
 * Returns the intergreen time from the end of green in `from` to the start of green in `to`: amber,
 * red clearance and red-amber.
 */
export const changeMs = (intersection: Intersection, from: Stage, to: Stage): number =>
  changeDurationMs(intersection, { from, to });

export const changeDurationMs = (intersection: Intersection, change: Change): number => {
  const { from, to } = change;
  const continuing = findContinuingGroups(intersection, change);
  const ending = groupsOf(intersection, from).filter(({ id }) => !continuing.has(id));
  const starting = groupsOf(intersection, to).filter(({ id }) => !continuing.has(id));
  const reverting = new Set(findGroupsLosingProtection(intersection, from, to));
  const redMs = ({ id, redClearanceS }: Group) =>
    Math.max(redClearanceS * 1000, reverting.has(id) ? RED_REVERT_MS : 0);
  return (
    Math.max(0, ...ending.map((group) => group.amberS * 1000 + redMs(group))) +
    longestMs(starting, ({ redAmberS = 0 }) => redAmberS)
  );
};

/** Returns the duration of the amber interval of a stage change. */
export const amberMs = (intersection: Intersection, change: Change): number => {
  const continuing = findContinuingGroups(intersection, change);
  const ending = groupsOf(intersection, change.from).filter(({ id }) => !continuing.has(id));
  return longestMs(ending, ({ amberS }) => amberS);
};

/** Returns the minimum green of a stage, measured from the start of the stage. */
export const minGreenMs = (intersection: Intersection, stage: Stage): number =>
  longestMs(groupsOf(intersection, stage), ({ minGreenS }) => minGreenS);

export const maxGreenMs = (intersection: Intersection, stage: Stage): number =>
  Math.max(
    minGreenMs(intersection, stage),
    Math.min(...groupsOf(intersection, stage).map(({ maxGreenS }) => maxGreenS * 1000)),
  );

/** Returns an all-red time that is long enough to clear the intersection after any stage. */
export const clearanceMs = ({ groups }: Intersection): number =>
  longestMs(groups, ({ amberS, redClearanceS }) => amberS + redClearanceS);

export interface Green {
  readonly stage: Stage;
  /** Time at which the signal groups of the stage turn green. */
  readonly fromMs: number;
  /** Time at which the signal groups that do not stay green turn amber. */
  readonly untilMs: number;
  /**
   * End of a transit priority extension. Actuated or adaptive control does not end the green before
   * this time.
   */
  readonly extendedUntilMs?: number;
  /** Signal groups that already show amber and therefore cannot stay green into the next stage. */
  readonly ended?: readonly string[];
  /** Id of the plan that determined the end of this green. */
  readonly plan?: string;
  /** Reason why actuated or adaptive control terminated the previous green. */
  readonly endedBy?: 'gapOut' | 'maxOut';
  /** Id of the call that this green serves. */
  readonly call?: string;
  /**
   * Set only on a temporary stage that was created to serve a preemption call. Holds the id of the
   * configured stage whose position in the cycle the temporary stage takes.
   */
  readonly cyclePosition?: string;
  /**
   * Index of the current interval in the intersection's fixed-time program, if that program runs
   * with its exact timings.
   */
  readonly step?: number;
  /** True if cluster time was still unknown when the end of this green was decided. */
  readonly isUnsynchronised?: true;
  /**
   * The timed signal states of each signal group between the previous green and this one, if they
   * differ from the usual amber and red clearance. Times are relative to the end of the previous
   * green.
   */
  readonly change?: Timelines;
  /**
   * Additional time after `untilMs` for which the signal groups must stay green to complete their
   * minimum green. Applies only if no stage follows.
   */
  readonly minGreenDeficitMs?: number;
}

/**
 * Returns the time at which a green interval ends if no further stage follows it in the lamp
 * sequence.
 */
const finalEndMs = ({ untilMs, minGreenDeficitMs = 0 }: Green): number =>
  untilMs + minGreenDeficitMs;

/**
 * Builds a lamp sequence that completes the current green (if any), shows the next green, and ends
 * with all signal groups red.
 */
export const buildSequence = (
  intersection: Intersection,
  { current, next }: { current: Green | null; next: Green },
): Pick<ShowLampsRequest, 'timelines' | 'notAfterMs'> => {
  const endMs = finalEndMs(next) + clearanceMs(intersection) + TAIL_RED_MS;
  const timelines: Timelines = {};
  const change = current && { from: current.stage, to: next.stage, ended: current.ended ?? [] };
  const continuing = change ? findContinuingGroups(intersection, change) : new Set<string>();
  for (const group of intersection.groups) {
    timelines[group.id] = buildTimeline(group, {
      current,
      next,
      endMs,
      isContinuing: continuing.has(group.id),
    });
  }
  return { timelines, notAfterMs: current ? current.untilMs : next.fromMs };
};

/**
 * Builds a lamp sequence that continues the active green until its end time, including any
 * extension. The lamp driver must receive the sequence before `beforeMs`.
 */
export const buildExtendedSequence = (
  intersection: Intersection,
  green: Green,
  beforeMs: number,
): Pick<ShowLampsRequest, 'timelines' | 'notAfterMs'> => ({
  ...buildSequence(intersection, { current: null, next: green }),
  notAfterMs: beforeMs,
});

interface TimelineInput {
  readonly current: Green | null;
  readonly next: Green;
  readonly endMs: number;
  /** True if the signal group stays green from `current` into `next`. */
  readonly isContinuing: boolean;
}

const buildTimeline = (
  { id, amberS, redAmberS = 0 }: Group,
  { current, next, endMs, isContinuing }: TimelineInput,
): Step[] => {
  const steps: Step[] = [];
  const first = current && greenOf(current.stage, id);
  const second = greenOf(next.stage, id);
  if (current && next.change) {
    const change = next.change[id] ?? [];
    steps.push({ lamp: first ?? 'red', untilMs: current.untilMs });
    steps.push(
      ...change.map(({ lamp, untilMs }) => ({ lamp, untilMs: current.untilMs + untilMs })),
    );
  } else if (current && first) {
    // If a signal group changes from protected to permissive green, its traffic must yield as soon
    // as the old stage ends.
    const keepsState = isContinuing && (second === 'green' || first !== 'green');
    steps.push({ lamp: first, untilMs: keepsState ? next.fromMs : current.untilMs });
    if (!isContinuing) steps.push({ lamp: 'amber', untilMs: current.untilMs + amberS * 1000 });
  }
  if (second) {
    if (!isContinuing && !(current && next.change)) {
      steps.push({ lamp: 'red', untilMs: next.fromMs - redAmberS * 1000 });
      if (redAmberS > 0) steps.push({ lamp: 'redAmber', untilMs: next.fromMs });
    }
    steps.push({ lamp: second, untilMs: finalEndMs(next) });
    steps.push({ lamp: 'amber', untilMs: finalEndMs(next) + amberS * 1000 });
  }
  steps.push({ lamp: 'red', untilMs: endMs });
  return steps;
};
