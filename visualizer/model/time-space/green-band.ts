/**
 * Green bands: the departure times at the first intersection at which a vehicle that drives at the
 * speed of the links meets green at every intersection. Each green is moved back by the travel
 * time, and their intersection is the band. Its duration is the band's width.
 */
import type { Plan } from '../../../protocol/district/plan.ts';
import { greensOf, plannedStrip, type Span } from '../../../simulation/traffic/lamp-strip.ts';
import type { Way } from './corridor.ts';

/** Narrower bands carry no vehicle, which takes about two seconds of green. In milliseconds. */
export const BAND_MS_MIN = 1000;

/** A stop line for a band: its greens, and the travel time to it. */
export interface Passage {
  readonly greens: readonly Span[];
  readonly travelMs: number;
}

/** Departures that meet green everywhere. */
export const bandsOf = (passages: readonly Passage[], leastMs = BAND_MS_MIN): Span[] => {
  const [first, ...others] = passages.map(({ greens, travelMs }) =>
    greens.map(({ fromMs, toMs }) => ({ fromMs: fromMs - travelMs, toMs: toMs - travelMs })),
  );
  const common = others.reduce(overlaps, first ?? []);
  return common.filter(({ fromMs, toMs }) => toMs - fromMs >= leastMs);
};

const overlaps = (some: readonly Span[], others: readonly Span[]): Span[] =>
  some.flatMap((a) =>
    others
      .map((b) => ({ fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) }))
      .filter(({ fromMs, toMs }) => toMs > fromMs),
  );

export interface Reach {
  /** Through how many stop lines the bands lead. All of them, if there is a band at all. */
  readonly stops: number;
  readonly bands: readonly Span[];
}

/**
 * The bands through all stop lines. Where there are none, those through the first ones that have a
 * common band.
 */
export const reachOf = (passages: readonly Passage[]): Reach => {
  for (let stops = passages.length; stops > 1; stops -= 1) {
    const bands = bandsOf(passages.slice(0, stops));
    if (bands.length > 0) return { stops, bands };
  }
  return { stops: 1, bands: [] };
};

export interface PlannedBand {
  /** Through how many stop lines the band leads. */
  readonly stops: number;
  /** The widest band in a cycle; 0 where it leads through one stop line only. In milliseconds. */
  readonly widthMs: number;
}

/** The band that a plan gives a direction in each cycle. */
export const plannedBand = (way: Way, plan: Plan): PlannedBand => {
  const cycleMs = plan.cycleS * 1000;
  const longestMs = way.stops.at(-1)?.travelMs ?? 0;
  const span = { fromMs: -cycleMs, toMs: 2 * cycleMs + longestMs };
  const passages = way.stops.map(({ intersection, groups, travelMs }) => ({
    greens: greensOf(plannedStrip(intersection, groups, { plan, aheadMs: 0 }, span)),
    travelMs,
  }));
  const { stops, bands } = reachOf(passages);
  // A group that is always green has a band of one cycle, not of the three that were examined.
  const widths = bands
    .filter(({ fromMs, toMs }) => fromMs < cycleMs && toMs > 0)
    .map(({ fromMs, toMs }) => Math.min(cycleMs, toMs - fromMs));
  return { stops, widthMs: Math.max(0, ...widths) };
};
