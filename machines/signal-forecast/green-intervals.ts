/**
 * Computes the green intervals of each signal group over a series of stages. The intervals are
 * derived from the sequences that the lamp driver would receive, so the rules for stage changes are
 * not duplicated here.
 */
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { ShowLampsRequest } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { buildSequence, type Green } from '../intersection-model/stage-sequence.ts';

/** A green and its successor. `current` is null if the next green starts from all-red. */
export interface Transition {
  readonly current: Green | null;
  readonly next: Green;
}

/** One green interval of a signal group. Timestamps are in milliseconds on the node's clock. */
export interface GreenInterval {
  readonly fromMs: number;
  readonly untilMs: number;
  /** True if the green may continue after `untilMs`, because the following stage is unknown. */
  readonly isOpen?: boolean;
}

/** The green intervals of each signal group, in time order. */
export type GreenIntervals = ReadonlyMap<string, readonly GreenInterval[]>;

/**
 * Computes the green intervals of each signal group from a series of stage changes. Most greens
 * appear twice: as the incoming green (`next`) of one change, and as the outgoing green (`current`)
 * of the following change. If the two end times differ, the end time of the outgoing green applies.
 */
export const computeGreenIntervals = (
  intersection: Intersection,
  transitions: readonly Transition[],
): GreenIntervals => {
  const intervals = new Map<string, GreenInterval[]>(intersection.groups.map(({ id }) => [id, []]));
  transitions.forEach(({ current, next }, k) => {
    const last = transitions[k + 1]?.current ?? next;
    const window = {
      fromMs: k === 0 ? Number.NEGATIVE_INFINITY : (current?.untilMs ?? next.fromMs),
    };
    const { timelines } = buildSequence(intersection, { current, next: last });
    for (const [group, steps] of Object.entries(timelines)) {
      const found = intervals.get(group);
      if (found) addGreens(found, steps, { ...window, untilMs: last.untilMs });
    }
  });
  const endMs = transitions.at(-1)?.next.untilMs;
  for (const greens of intervals.values()) {
    const last = greens.at(-1);
    if (last && last.untilMs === endMs) greens[greens.length - 1] = { ...last, isOpen: true };
  }
  return intervals;
};

/** Extracts the green intervals from the timed signal states that were sent to a lamp driver. */
export const extractGreenIntervals = (timelines: ShowLampsRequest['timelines']): GreenIntervals =>
  new Map(
    Object.entries(timelines).map(([group, steps]) => {
      const greens: GreenInterval[] = [];
      addGreens(greens, steps, { fromMs: Number.NEGATIVE_INFINITY, untilMs: Infinity });
      return [group, greens];
    }),
  );

const addGreens = (
  greens: GreenInterval[],
  steps: ShowLampsRequest['timelines'][string],
  window: GreenInterval,
): void => {
  let beginMs = Number.NEGATIVE_INFINITY;
  for (const { lamp, untilMs: endMs } of steps) {
    const fromMs = Math.max(beginMs, window.fromMs);
    const untilMs = Math.min(endMs, window.untilMs);
    beginMs = Math.max(beginMs, endMs);
    if (!isGreen(lamp) || untilMs <= fromMs) continue;
    const last = greens.at(-1);
    if (last && fromMs <= last.untilMs) greens[greens.length - 1] = { ...last, untilMs };
    else greens.push({ fromMs, untilMs });
  }
};

/** The next start and the next end of a signal group's green. */
export interface NextGreen {
  readonly fromMs: number | undefined;
  readonly untilMs: number | undefined;
}

/**
 * Returns the next start and end of green after time `at` for each signal group. A start or end
 * that cannot be derived from the known green intervals is undefined.
 */
export const nextGreens = (intervals: GreenIntervals, at: number): ReadonlyMap<string, NextGreen> =>
  new Map(
    [...intervals].map(([group, greens]) => [
      group,
      {
        fromMs: greens.find(({ fromMs }) => fromMs > at)?.fromMs,
        untilMs: greens.find(({ untilMs, isOpen }) => untilMs > at && !isOpen)?.untilMs,
      },
    ]),
  );
