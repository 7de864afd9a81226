/**
 * Converts stages into timed sequences for the lamp driver, with one timeline of signal states per
 * signal group. Every sequence ends in red, so the lamps reach a safe state on their own if the
 * node crashes. Timestamps are in milliseconds on the node's clock.
 *
 * Rejected alternative: a list of states for the whole intersection. It does not work when several
 * nodes share one intersection.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Show } from '../../protocol/cluster/event.ts';
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { litBy, losingProtection } from '../../protocol/district/queries.ts';

/**
 * Duration of the red after the last stage of a sequence. If no new sequence has arrived by its
 * end, the lamps start flashing.
 */
export const TAIL_RED_MS = 3000;

/**
 * Red revert: the minimum red of a signal group that returns to green in the next stage, regardless
 * of its red clearance.
 */
export const BACK_RED_MS = 1000;

type Timelines = Show['timelines'];
type Step = Timelines[string][number];

const greenOf = (stage: Stage, group: string): Lamp | undefined =>
  stage.green.includes(group)
    ? 'green'
    : stage.permissive?.includes(group)
      ? 'greenPermissive'
      : undefined;

const groupsOf = (intersection: Intersection, stage: Stage): Group[] => {
  const lit = new Set(litBy(stage));
  return intersection.groups.filter(({ id }) => lit.has(id));
};

const longestMs = (groups: readonly Group[], of: (group: Group) => number) =>
  Math.max(0, ...groups.map((group) => of(group) * 1000));

/**
 * A change from one stage to the next. `ended` lists the signal groups of `from` that already show
 * amber.
 */
export interface Change {
  readonly from: Stage;
  readonly to: Stage;
  readonly ended?: readonly string[];
}

/**
 * Returns the signal groups that stay green through a stage change. Excludes groups that already
 * show amber and groups that lose their protection in the change.
 */
export const keptBy = (
  intersection: Pick<Intersection, 'yields'>,
  { from, to, ended = [] }: Change,
): Set<string> => {
  const had = new Set(litBy(from));
  const cut = new Set([...ended, ...losingProtection(intersection, from, to)]);
  return new Set(litBy(to).filter((id) => had.has(id) && !cut.has(id)));
};

/**
 * Returns the intergreen time from the end of green in `from` to the start of green in `to`: amber,
 * red clearance and red-amber.
 */
export const changeMs = (intersection: Intersection, from: Stage, to: Stage): number =>
  changeDurationMs(intersection, { from, to });

export const changeDurationMs = (intersection: Intersection, change: Change): number => {
  const { from, to } = change;
  const kept = keptBy(intersection, change);
  const ending = groupsOf(intersection, from).filter(({ id }) => !kept.has(id));
  const starting = groupsOf(intersection, to).filter(({ id }) => !kept.has(id));
  const back = new Set(losingProtection(intersection, from, to));
  const redMs = ({ id, redClearanceS }: Group) =>
    Math.max(redClearanceS * 1000, back.has(id) ? BACK_RED_MS : 0);
  return (
    Math.max(0, ...ending.map((group) => group.amberS * 1000 + redMs(group))) +
    longestMs(starting, ({ redAmberS = 0 }) => redAmberS)
  );
};

/** Returns the duration of the amber interval of a stage change. */
export const amberMs = (intersection: Intersection, change: Change): number => {
  const kept = keptBy(intersection, change);
  const ending = groupsOf(intersection, change.from).filter(({ id }) => !kept.has(id));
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
   * End of a transit priority extension. Sensor control does not end the green before this time.
   */
  readonly extendedUntilMs?: number;
  /** Signal groups that already show amber and therefore cannot stay green into the next stage. */
  readonly ended?: readonly string[];
  /** Id of the plan that determined the end of this green. */
  readonly plan?: string;
  /** Reason why sensor control terminated the previous green. */
  readonly endedBy?: 'gapOut' | 'maxOut';
  /** Id of the call that this green serves. */
  readonly call?: string;
  /**
   * For an ad hoc stage created for a call: the id of the stage whose position in the cycle it
   * takes.
   */
  readonly cyclePosition?: string;
  /**
   * Index of the step in the intersection's own program, if that program is run exactly as timed.
   */
  readonly step?: number;
  /** True if cluster time was still unknown when the end of this green was decided. */
  readonly isUnsynchronised?: true;
  /**
   * Timeline of each signal group between the previous green and this one, if it differs from the
   * standard stage change. Times are relative to the end of the previous green.
   */
  readonly change?: Timelines;
  /**
   * Extra time that the green needs beyond `untilMs` to satisfy the minimum greens of its signal
   * groups if no stage follows.
   */
  readonly minGreenDeficitMs?: number;
}

/** Returns the end time of a green that no other stage follows. */
const lastMs = ({ untilMs, minGreenDeficitMs = 0 }: Green): number => untilMs + minGreenDeficitMs;

/**
 * Builds a sequence that runs `current` (if any) to its end, then runs `next`, and ends with all
 * signal groups red.
 */
export const sequenceOf = (
  intersection: Intersection,
  { now, next }: { now: Green | null; next: Green },
): Pick<Show, 'timelines' | 'notAfterMs'> => {
  const endMs = lastMs(next) + clearanceMs(intersection) + TAIL_RED_MS;
  const timelines: Timelines = {};
  const change = now && { from: now.stage, to: next.stage, ended: now.ended ?? [] };
  const kept = change ? keptBy(intersection, change) : new Set<string>();
  for (const group of intersection.groups) {
    timelines[group.id] = timelineOf(group, { now, next, endMs, isKept: kept.has(group.id) });
  }
  return { timelines, notAfterMs: now ? now.untilMs : next.fromMs };
};

/**
 * Builds a sequence that runs the active `green` to its end, which may have been extended. The lamp
 * driver must receive the sequence before `beforeMs`.
 */
export const extendedSequence = (
  intersection: Intersection,
  green: Green,
  beforeMs: number,
): Pick<Show, 'timelines' | 'notAfterMs'> => ({
  ...sequenceOf(intersection, { now: null, next: green }),
  notAfterMs: beforeMs,
});

interface Course {
  readonly now: Green | null;
  readonly next: Green;
  readonly endMs: number;
  /** True if the signal group stays green from `current` into `next`. */
  readonly isKept: boolean;
}

const timelineOf = (
  { id, amberS, redAmberS = 0 }: Group,
  { now, next, endMs, isKept }: Course,
): Step[] => {
  const steps: Step[] = [];
  const first = now && greenOf(now.stage, id);
  const second = greenOf(next.stage, id);
  if (now && next.change) {
    const change = next.change[id] ?? [];
    steps.push({ lamp: first ?? 'red', untilMs: now.untilMs });
    steps.push(...change.map(({ lamp, untilMs }) => ({ lamp, untilMs: now.untilMs + untilMs })));
  } else if (now && first) {
    // A protected green that becomes permissive must yield as soon as the stage ends.
    const goesOn = isKept && (second === 'green' || first !== 'green');
    steps.push({ lamp: first, untilMs: goesOn ? next.fromMs : now.untilMs });
    if (!isKept) steps.push({ lamp: 'amber', untilMs: now.untilMs + amberS * 1000 });
  }
  if (second) {
    if (!isKept && !(now && next.change)) {
      steps.push({ lamp: 'red', untilMs: next.fromMs - redAmberS * 1000 });
      if (redAmberS > 0) steps.push({ lamp: 'redAmber', untilMs: next.fromMs });
    }
    steps.push({ lamp: second, untilMs: lastMs(next) });
    steps.push({ lamp: 'amber', untilMs: lastMs(next) + amberS * 1000 });
  }
  steps.push({ lamp: 'red', untilMs: endMs });
  return steps;
};
