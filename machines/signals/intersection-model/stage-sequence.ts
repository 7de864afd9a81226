/**
 * A stage as the controller runs it, and the timed sequence that the lamp driver receives for it.
 * Every sequence ends in red, so the lamps reach a safe state on their own if the node crashes.
 * Timestamps are in milliseconds on the node's clock.
 *
 * Rejected alternative: a list of states for the whole intersection instead of one timeline per
 * signal group. It does not work when several nodes share one intersection.
 */

import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findEndingGroups } from './ending-groups.ts';
import {
  createGreenTimes,
  type GreenTimes,
  lampIn,
  lastGreenOf,
  mapGreenTimes,
  withLast,
} from './green-times.ts';
import { buildTimelines } from './timelines.ts';
import { type GroupTiming, timingAfter, timingTableOf } from './timing-table.ts';
import { ALL_RED, transition } from './transition.ts';

/**
 * Duration of the red interval after the last stage of a lamp sequence. If no new sequence arrives
 * before this interval ends, the lamps start flashing.
 */
export const TAIL_RED_MS = 3000;

/**
 * A sequence repeats the lamp changes of this period before the current green. The lamp driver may
 * be late with such a change, and needs its scheduled time to make up for the delay.
 */
const HISTORY_MS = 2000;

/** A start of green so long ago that every minimum green has elapsed. */
const LONG_AGO_MS = -3_600_000;

const timingsOf = (intersection: Intersection, stage: Stage): GroupTiming[] =>
  [...timingTableOf(intersection).groups.values()].filter(({ id }) => lampIn(stage, id));

const longestMs = (groups: readonly GroupTiming[], msOf: (group: GroupTiming) => number) =>
  Math.max(0, ...groups.map(msOf));

/** True if `to` directly follows `from` in the intersection's list of stages. */
export const isConfiguredChange = ({ stages }: Intersection, from: Stage, to: Stage): boolean => {
  const index = stages.findIndex(({ id }) => id === from.id);
  return index >= 0 && stages[(index + 1) % stages.length]?.id === to.id;
};

/** A change from one stage to the next. */
export interface Change {
  readonly from: Stage;
  readonly to: Stage;
  /**
   * True if the change keeps the accepted yellow traps, as a plan does. Default: true if `to`
   * directly follows `from` in the intersection's list of stages.
   */
  readonly keepsAcceptedTraps?: boolean;
}

const optionsOf = (intersection: Intersection, { from, to, keepsAcceptedTraps }: Change) => ({
  atMs: 0,
  keepsAcceptedTraps: keepsAcceptedTraps ?? isConfiguredChange(intersection, from, to),
});

/** Returns the signal groups that stay green through a stage change without interruption. */
export const findContinuingGroups = (intersection: Intersection, change: Change): Set<string> => {
  const { from, to } = change;
  const times = createGreenTimes(intersection, from, LONG_AGO_MS);
  const ending = findEndingGroups(intersection, times, to, optionsOf(intersection, change));
  return new Set(greenGroupsOf(to).filter((id) => lampIn(from, id) && !ending.has(id)));
};

/**
 * Returns the time from the end of the vehicle greens of a stage to the start of the next stage.
 * Pedestrian clearances run during those greens, so they count only if no vehicle green ends.
 */
export const changeDurationMs = (intersection: Intersection, change: Change): number => {
  const { from, to } = change;
  const options = optionsOf(intersection, change);
  const lit = createGreenTimes(intersection, from, LONG_AGO_MS);
  const ending = findEndingGroups(intersection, lit, to, options);
  const ended = timingsOf(intersection, from).filter(({ id }) => ending.has(id));
  const cleared = ended.every(({ isCrossing }) => isCrossing)
    ? []
    : ended.flatMap(({ id, isCrossing }) => (isCrossing ? [id] : []));
  const times = mapGreenTimes(lit, (greens, id) => (cleared.includes(id) ? [] : greens));
  return transition(intersection, times, to, options).startMs;
};

const changeCache = new WeakMap<Intersection, WeakMap<Stage, WeakMap<Stage, number>>>();

/** Returns `changeDurationMs` for two stages. */
export const changeMs = (intersection: Intersection, from: Stage, to: Stage): number => {
  const byFrom = changeCache.get(intersection) ?? new WeakMap<Stage, WeakMap<Stage, number>>();
  const byTo = byFrom.get(from) ?? new WeakMap<Stage, number>();
  const ms = byTo.get(to) ?? changeDurationMs(intersection, { from, to });
  changeCache.set(intersection, byFrom.set(from, byTo.set(to, ms)));
  return ms;
};

/** Returns the longest minimum green (for pedestrians, walk) of the signal groups of a stage. */
export const minGreenMs = (intersection: Intersection, stage: Stage): number =>
  longestMs(timingsOf(intersection, stage), ({ minGreenMs: ms }) => ms);

/**
 * Returns the shortest time from the start of `from` to the start of its change to `to`, if all
 * signal groups of `from` start together. It includes leading intervals, and the pedestrian
 * clearances that run during the green.
 */
export const shortestGreenMs = (intersection: Intersection, change: Change): number => {
  const { from, to } = change;
  const start = { atMs: LONG_AGO_MS, startMs: 0 };
  const { times } = transition(intersection, createGreenTimes(intersection), from, start);
  const { startMs } = transition(intersection, times, to, optionsOf(intersection, change));
  return Math.max(minGreenMs(intersection, from), startMs - changeDurationMs(intersection, change));
};

export const maxGreenMs = (intersection: Intersection, stage: Stage): number =>
  Math.max(
    minGreenMs(intersection, stage),
    Math.min(...timingsOf(intersection, stage).map(({ group }) => group.maxGreenS * 1000)),
  );

/** Returns an all-red time that is long enough to clear the intersection after any stage. */
export const clearanceMs = (intersection: Intersection): number => {
  const { groups, intergreensS = {} } = intersection;
  const statedS = Object.values(intergreensS).flatMap((row) => Object.values(row));
  const defaultsS = groups.map(
    ({ amberS, permissiveAmberS = amberS, redClearanceS }) => permissiveAmberS + redClearanceS,
  );
  return Math.max(0, ...statedS, ...defaultsS) * 1000;
};

/** The rule that keeps a stage green. */
export interface GreenHold {
  readonly rule: string;
  /** The signal groups that the rule applies to. Default: those of the stage. */
  readonly groups?: string[];
  /** True if the rule has set the green's `untilMs`, rather than leaving its end to the sensors. */
  readonly setsEnd?: true;
}

/** One run of a stage. */
export interface Green {
  readonly stage: Stage;
  /** Time at which the last signal group of the stage turns green. */
  readonly fromMs: number;
  /** Time at which the change to the following stage begins. */
  readonly untilMs: number;
  /** The greens of each signal group, up to and including the change to this stage. */
  readonly times: GreenTimes;
  /**
   * End of a transit priority extension. Actuated or adaptive control does not end the green before
   * this time.
   */
  readonly extendedUntilMs?: number;
  /** Time by which the green has been extended for vehicles in a dilemma zone. */
  readonly dilemmaMs?: number;
  /** Time by which the start was postponed for vehicles inside the intersection. */
  readonly postponedMs?: number;
  /** Id of the plan that determined the end of this green. */
  readonly plan?: string;
  /** Why the green goes on. */
  readonly hold?: GreenHold;
  /** Id of the call that this green serves. */
  readonly call?: string;
  /** When operators were last notified that this green serves `call`, if not at its start. */
  readonly reportedMs?: number;
  /**
   * Set only on a stage that runs out of sequence. Holds the id of the configured stage whose
   * position in the cycle it takes.
   */
  readonly cyclePosition?: string;
  /**
   * Index of the current interval in the intersection's fixed-time program, if that program runs
   * with its exact timings.
   */
  readonly step?: number;
  /** True if cycle time was still unknown when the end of this green was decided. */
  readonly isUnsynchronised?: true;
}

/**
 * Returns a green whose signal groups were lit late, at `litMs`. Their minimum greens then count
 * from that time, as they do in the lamp driver.
 */
export const withLateStart = (green: Green, groups: readonly string[], litMs: number): Green => ({
  ...green,
  fromMs: Math.max(green.fromMs, litMs),
  times: mapGreenTimes(green.times, (greens, id) => {
    const sinceMs = lastGreenOf(green.times, id)?.sinceMs ?? litMs;
    return groups.includes(id) && sinceMs < litMs ? withLast(greens, { sinceMs: litMs }) : greens;
  }),
});

/** Returns the end of the last amber in the change to a green. */
export const lastAmberEndMs = (intersection: Intersection, { times }: Green): number =>
  Math.max(
    ...[...timingTableOf(intersection).groups.values()].flatMap((timing) =>
      (times[timing.id] ?? []).flatMap(({ untilMs }, k, greens) =>
        untilMs === null || greens[k + 1]?.fromMs === untilMs
          ? []
          : [untilMs + timingAfter(timing, greens[k]).amberMs],
      ),
    ),
  );

/** Returns the times with which a sequence ends if no further one follows. */
export const endAllGreens = (intersection: Intersection, { times, untilMs }: Green): GreenTimes =>
  transition(intersection, times, ALL_RED, { atMs: untilMs }).times;

/**
 * Builds a lamp sequence that completes the current green (if any), shows the next green, and ends
 * with all signal groups red.
 */
export const buildSequence = (
  intersection: Intersection,
  { current, next }: { current: Green | null; next: Green },
): Pick<ShowLampsRequest, 'timelines' | 'notAfterMs'> => {
  const times = endAllGreens(intersection, next);
  const endsMs = Object.values(times).flatMap((greens) => greens.at(-1)?.untilMs ?? []);
  const timelines = buildTimelines(intersection, times, {
    fromMs: (current?.fromMs ?? Number.NEGATIVE_INFINITY) - HISTORY_MS,
    untilMs: Math.max(next.untilMs, ...endsMs) + longestAmberMs(intersection, times) + TAIL_RED_MS,
  });
  return { timelines, notAfterMs: current ? current.untilMs : next.fromMs };
};

/** Returns the clearance time of an intersection, or a longer amber of its green intervals. */
const longestAmberMs = (intersection: Intersection, times: GreenTimes): number =>
  Math.max(
    clearanceMs(intersection),
    ...Object.values(times).map((greens) => greens.at(-1)?.amberMs ?? 0),
  );
