/** Set operations on lists of time intervals. Time starts at 0. */
import type { Interval } from './rules-oracle.ts';

export const ALWAYS: Interval = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY };

export const lengthOf = ({ fromMs, untilMs }: Interval): number => untilMs - fromMs;

export const findAt = (intervals: readonly Interval[], atMs: number): Interval | undefined =>
  intervals.find(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs);

/** Returns the parts of the intervals that lie within `period`. */
export const clip = (intervals: readonly Interval[], period: Interval): Interval[] =>
  intervals
    .map(({ fromMs, untilMs }) => ({
      fromMs: Math.max(fromMs, period.fromMs),
      untilMs: Math.min(untilMs, period.untilMs),
    }))
    .filter(({ fromMs, untilMs }) => fromMs < untilMs);

export const overlaps = (intervals: readonly Interval[], period: Interval): boolean =>
  clip(intervals, period).length > 0;

/** Returns the times that none of the intervals covers, in order. */
export const invert = (intervals: readonly Interval[]): Interval[] => {
  const gaps: Interval[] = [];
  let fromMs = 0;
  for (const one of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (one.fromMs > fromMs) gaps.push({ fromMs, untilMs: one.fromMs });
    fromMs = Math.max(fromMs, one.untilMs);
  }
  return Number.isFinite(fromMs) ? [...gaps, { ...ALWAYS, fromMs }] : gaps;
};

/** Joins the intervals that touch, and sorts them. */
export const unite = (intervals: readonly Interval[]): Interval[] => invert(invert(intervals));

export const subtract = (from: readonly Interval[], removed: readonly Interval[]): Interval[] =>
  invert([...invert(from), ...removed]);

export const intersect = (some: readonly Interval[], others: readonly Interval[]): Interval[] =>
  subtract(some, invert(others));

/** Moves the end of each interval later. */
export const prolong = (intervals: readonly Interval[], byMs: number): Interval[] =>
  unite(intervals.map(({ fromMs, untilMs }) => ({ fromMs, untilMs: untilMs + byMs })));

/** Returns the parts of the intervals that come after their first `byMs`. */
export const delay = (intervals: readonly Interval[], byMs: number): Interval[] =>
  intervals.flatMap((one) => clip([one], { ...ALWAYS, fromMs: one.fromMs + byMs }));
