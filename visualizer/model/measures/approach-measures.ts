/**
 * What traffic engineers judge an approach by: arrivals on green, the length of the greens, and delay
 * (Day et al. 2014). A cycle of an approach begins when its green ends.
 */
import type { Span } from '../../../simulation/traffic/lamp-strip.ts';
import type { EndReason } from './green-ends.ts';
import type { Passage } from './passages.ts';

const MINUTE_MS = 60_000;

/** From the end of a green to the end of the next, or to the end of what is known. */
export interface Cycle extends Span {
  /** When the green began, if it has. */
  readonly greenMs: number | undefined;
}

export interface Arrival {
  readonly atMs: number;
  /** Since the beginning of its cycle. */
  readonly inCycleMs: number;
  readonly isOnGreen: boolean;
}

export interface ApproachMeasures {
  readonly cycles: readonly Cycle[];
  readonly arrivals: readonly Arrival[];
  /** Of all arrivals, from 0 to 1; undefined without any. */
  readonly onGreen: number | undefined;
  readonly greens: readonly Green[];
  /** By minute of the time of day: the mean of those who arrived in it and have left. */
  readonly delays: readonly { readonly atMs: number; readonly meanS: number }[];
  readonly meanDelayS: number | undefined;
}

export interface Green extends Span {
  readonly endedBy?: EndReason | undefined;
}

/** `greens`: those that were shown within the span, in their order. */
export const measuresOf = (
  greens: readonly Green[],
  passages: readonly Passage[],
  span: Span,
): ApproachMeasures => {
  const cycles = cyclesOf(greens, span);
  const arrivals = passages.flatMap(({ arrivalMs: atMs }): Arrival[] => {
    const cycle = cycles.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
    if (!cycle) return [];
    const isOnGreen = cycle.greenMs !== undefined && atMs >= cycle.greenMs;
    return [{ atMs, inCycleMs: atMs - cycle.fromMs, isOnGreen }];
  });
  const waits = passages.flatMap(({ arrivalMs, leftMs }) =>
    leftMs === undefined ? [] : [{ atMs: arrivalMs, s: Math.max(0, leftMs - arrivalMs) / 1000 }],
  );
  const minutes = new Map<number, number[]>();
  for (const { atMs, s } of waits) {
    const minute = Math.floor(atMs / MINUTE_MS) * MINUTE_MS;
    minutes.set(minute, [...(minutes.get(minute) ?? []), s]);
  }
  return {
    cycles,
    arrivals,
    greens,
    onGreen: meanOf(arrivals.map(({ isOnGreen }) => (isOnGreen ? 1 : 0))),
    delays: [...minutes].map(([atMs, some]) => ({ atMs, meanS: meanOf(some) ?? 0 })),
    meanDelayS: meanOf(waits.map(({ s }) => s)),
  };
};

const cyclesOf = (greens: readonly Span[], { toMs: endMs }: Span): Cycle[] =>
  greens.flatMap(({ toMs: fromMs }, k): Cycle[] => {
    const next = greens[k + 1];
    if (fromMs >= endMs) return [];
    return [{ fromMs, greenMs: next?.fromMs, toMs: next?.toMs ?? endMs }];
  });

export const meanOf = (values: readonly number[]): number | undefined =>
  values.length === 0 ? undefined : values.reduce((sum, one) => sum + one, 0) / values.length;
