/**
 * Performance measures of an approach: arrivals on green, green duration and delay (Day et al.
 * 2014). An approach's cycle starts at the end of its green.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { appendTo } from '../../../protocol/collections.ts';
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
  readonly arrivals: readonly Arrival[];
  /**
   * Fraction of vehicles that arrived on green, from 0 to 1. Undefined if there were no arrivals.
   */
  readonly onGreen: number | undefined;
  readonly greens: readonly Green[];
  /**
   * Mean delay for each minute, over the vehicles that arrived in that minute and have since
   * departed.
   */
  readonly delays: readonly { readonly atMs: number; readonly meanS: number }[];
  readonly meanDelayS: number | undefined;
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
  const vehicleDelays = passages.flatMap(({ arrivalMs, leftMs }) =>
    leftMs === undefined ? [] : [{ atMs: arrivalMs, s: Math.max(0, leftMs - arrivalMs) / 1000 }],
  );
  const minutes = new Map<number, number[]>();
  for (const { atMs, s } of vehicleDelays) {
    const minute = Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
    appendTo(minutes, minute, s);
  }
  return {
    cycles,
    arrivals,
    greens: greens.filter(({ toMs }) => !gaps.some(({ fromMs }) => fromMs === toMs)),
    onGreen: computeMean(arrivals.map(({ isOnGreen }) => (isOnGreen ? 1 : 0))),
    delays: [...minutes].map(([atMs, delaysS]) => ({ atMs, meanS: computeMean(delaysS) ?? 0 })),
    meanDelayS: computeMean(vehicleDelays.map(({ s }) => s)),
  };
};

/** Lists the periods after the start of a lamp strip in which the lamp is unknown. */
export const findGaps = (strip: readonly TimeRange[], span: TimeRange): TimeRange[] =>
  strip
    .map(({ toMs }, k) => ({ fromMs: toMs, toMs: strip[k + 1]?.fromMs ?? span.toMs }))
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
