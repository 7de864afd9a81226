/**
 * Collects the green intervals of each signal group, from a series of stages or from a sequence
 * that was sent to the lamp driver.
 */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { GreenTime } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';

/** One green interval of a signal group. Timestamps are in milliseconds on the node's clock. */
export interface GreenInterval {
  readonly fromMs: number;
  /** Infinite while the end is unknown. */
  readonly untilMs: number;
}

/** The green intervals of each signal group, in time order. */
export type GreenIntervals = ReadonlyMap<string, readonly GreenInterval[]>;

/**
 * Collects the greens of each signal group from a series of stages. Each stage repeats the recent
 * greens, and its times replace those of the stages before it.
 */
export const mergeGreenTimes = (series: readonly Pick<Green, 'times'>[]) => {
  const all = new Map<string, readonly GreenTime[]>();
  for (const { times } of series) {
    for (const [group, greens] of Object.entries(times)) {
      const sinceMs = greens[0]?.fromMs ?? Number.NEGATIVE_INFINITY;
      const earlier = all.get(group)?.filter(({ fromMs }) => fromMs < sinceMs) ?? [];
      all.set(group, [...earlier, ...greens]);
    }
  }
  return all;
};

/** Computes the green intervals of each signal group from a series of stages. */
export const computeGreenIntervals = (series: readonly Pick<Green, 'times'>[]): GreenIntervals =>
  new Map([...mergeGreenTimes(series)].map(([group, greens]) => [group, mergeTouching(greens)]));

/** Extracts the green intervals from the timed signal states that were sent to a lamp driver. */
export const extractGreenIntervals = (timelines: ShowLampsRequest['timelines']): GreenIntervals =>
  new Map(
    Object.entries(timelines).map(([group, steps]) => {
      const greens = steps.flatMap(({ lamp, untilMs }, k) =>
        isGreen(lamp)
          ? [{ fromMs: steps[k - 1]?.untilMs ?? Number.NEGATIVE_INFINITY, untilMs }]
          : [],
      );
      return [group, mergeTouching(greens)];
    }),
  );

/** Merges the parts of one green, such as a protected and a permissive part. */
const mergeTouching = (
  parts: readonly Pick<GreenTime, 'fromMs' | 'untilMs'>[],
): GreenInterval[] => {
  const greens: GreenInterval[] = [];
  for (const part of parts) {
    const previous = greens.at(-1);
    const isTouching = previous !== undefined && part.fromMs <= previous.untilMs;
    const fromMs = isTouching ? previous.fromMs : part.fromMs;
    greens[greens.length - (isTouching ? 1 : 0)] = {
      fromMs,
      untilMs: part.untilMs ?? Number.POSITIVE_INFINITY,
    };
  }
  return greens;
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
        untilMs: greens.find(({ untilMs }) => untilMs > at && Number.isFinite(untilMs))?.untilMs,
      },
    ]),
  );
