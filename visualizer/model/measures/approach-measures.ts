/**
 * Performance measures of an approach: arrivals on green, green duration and delay (Day et al.
 * 2014). An approach's cycle starts at the end of its green.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { EndReason } from './green-ends.ts';
import type { Passage } from './passages.ts';

const MINUTE_MS = 60_000;

/**
 * A cycle runs from the end of one green to the end of the next, or to the end of the available
 * data.
 */
export interface Cycle extends TimeRange {
  /** Start time of the cycle's green. Undefined if the green has not started yet. */
  readonly greenMs: number | undefined;
}

export interface Arrival {
  readonly atMs: number;
  /** The vehicle's arrival time, relative to the start of its signal cycle. */
  readonly inCycleMs: number;
  readonly isOnGreen: boolean;
}

export interface ApproachMeasures {
  readonly cycles: readonly Cycle[];
  /** The arrivals that belong to a cycle. */
  readonly arrivals: readonly Arrival[];
  /**
   * Fraction of vehicles that arrived on green, from 0 to 1. Like the delay, it includes those that
   * arrived before the first cycle. Undefined if there were no arrivals.
   */
  readonly onGreen: number | undefined;
  readonly greens: readonly Green[];
  /**
   * Mean delay for each minute, over the vehicles that arrived in that minute and have since
   * departed.
   */
  readonly delays: readonly { readonly atMs: number; readonly meanS: number }[];
  readonly meanDelayS: number | undefined;
  /** The vehicles that have arrived, but have no delay yet because they have not departed. */
  readonly waitingCount: number;
}

export interface Green extends TimeRange {
  readonly endedBy?: EndReason | undefined;
}

/**
 * Computes the measures of an approach. `greens` lists the green intervals within `span`, in
 * chronological order. No cycle or green is measured across one of the `gaps`.
 */
export const computeApproachMeasures = (
  greens: readonly Green[],
  passages: readonly Passage[],
  span: TimeRange,
  gaps: readonly TimeRange[] = [],
): ApproachMeasures => {
  const cycles = splitIntoCycles(greens, span, gaps);
  const arrivals = passages.flatMap(({ arrivalMs: atMs }): Arrival[] => {
    const cycle = cycles.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
    if (!cycle) return [];
    const isOnGreen = cycle.greenMs !== undefined && atMs >= cycle.greenMs;
    return [{ atMs, inCycleMs: atMs - cycle.fromMs, isOnGreen }];
  });
  const includes = (ranges: readonly TimeRange[], atMs: number) =>
    ranges.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
  const observed = passages.filter(
    ({ arrivalMs }) => includes([span], arrivalMs) && !includes(gaps, arrivalMs),
  );
  const vehicleDelays = passages.flatMap(({ arrivalMs, leftMs }) =>
    leftMs === undefined ? [] : [{ atMs: arrivalMs, s: Math.max(0, leftMs - arrivalMs) / 1000 }],
  );
  const minutes = new Map<number, number[]>();
  for (const { atMs, s } of vehicleDelays) {
    const minute = Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
    minutes.getOrInsert(minute, []).push(s);
  }
  return {
    cycles,
    arrivals,
    greens: greens.filter(({ toMs }) => !gaps.some(({ fromMs }) => fromMs === toMs)),
    onGreen: computeMean(observed.map(({ arrivalMs }) => Number(includes(greens, arrivalMs)))),
    delays: [...minutes].map(([atMs, delaysS]) => ({ atMs, meanS: computeMean(delaysS) ?? 0 })),
    meanDelayS: computeMean(vehicleDelays.map(({ s }) => s)),
    waitingCount: observed.filter(({ leftMs }) => leftMs === undefined).length,
  };
};

/** Lists the periods of `span` in which the lamp of a strip is unknown. */
export const findGaps = (strip: readonly TimeRange[], span: TimeRange): TimeRange[] =>
  [span.fromMs, ...strip.map(({ toMs }) => toMs)]
    .map((fromMs, k) => ({ fromMs, toMs: strip[k]?.fromMs ?? span.toMs }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);

const splitIntoCycles = (
  greens: readonly TimeRange[],
  span: TimeRange,
  gaps: readonly TimeRange[],
): Cycle[] =>
  greens.flatMap(({ toMs: fromMs }, k): Cycle[] => {
    const next = greens[k + 1];
    const endMs = gaps.find((gap) => gap.fromMs >= fromMs)?.fromMs ?? span.toMs;
    if (fromMs >= endMs) return [];
    if (!next || next.fromMs >= endMs) return [{ fromMs, greenMs: undefined, toMs: endMs }];
    return [{ fromMs, greenMs: next.fromMs, toMs: next.toMs }];
  });

export const computeMean = (values: readonly number[]): number | undefined =>
  values.length === 0 ? undefined : sumOf(values) / values.length;
