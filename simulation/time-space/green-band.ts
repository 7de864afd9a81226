/**
 * Computes green bands: the departure times from the first intersection for which a vehicle
 * travelling at the link speeds arrives on green at every intersection. Each green interval is
 * shifted back by its travel time, and the overlap of these intervals is the band. The duration of
 * the overlap is the band's width.
 */
import type { Plan } from '../../protocol/district/plan.ts';
import { buildPlannedStrip, findGreenPeriods, type TimeRange } from '../traffic/lamp-strip.ts';
import type { CorridorDirection } from './corridor.ts';

/**
 * Minimum width of a green band. A narrower band is unusable, because one vehicle needs about two
 * seconds of green.
 */
export const BAND_MS_MIN = 1000;

/** The green intervals at a stop line, and the travel time to it from the first stop line. */
export interface StopLineGreens {
  readonly greens: readonly TimeRange[];
  readonly travelMs: number;
}

/**
 * Returns the time intervals in which a vehicle can leave the first stop line and arrive on green
 * at all the others.
 */
export const computeBands = (stopLines: readonly StopLineGreens[]): TimeRange[] => {
  const [first, ...others] = stopLines.map(({ greens, travelMs }) =>
    greens.map(({ fromMs, toMs }) => ({ fromMs: fromMs - travelMs, toMs: toMs - travelMs })),
  );
  const common = others.reduce(intersectSpans, first ?? []);
  return common.filter(({ fromMs, toMs }) => toMs - fromMs >= BAND_MS_MIN);
};

const intersectSpans = (spans: readonly TimeRange[], others: readonly TimeRange[]): TimeRange[] =>
  spans.flatMap((a) =>
    others
      .map((b) => ({ fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) }))
      .filter(({ fromMs, toMs }) => toMs > fromMs),
  );

export interface BandExtent {
  /**
   * Number of stop lines that the green bands pass through. If a band runs through the whole
   * corridor, this is the total number of stop lines.
   */
  readonly stops: number;
  readonly bands: readonly TimeRange[];
}

/**
 * Returns the green bands through all stop lines. If there are none, returns the bands through as
 * many consecutive stop lines as possible, starting from the first.
 */
export const findLongestBands = (stopLines: readonly StopLineGreens[]): BandExtent => {
  for (let stops = stopLines.length; stops > 1; stops -= 1) {
    const bands = computeBands(stopLines.slice(0, stops));
    if (bands.length > 0) return { stops, bands };
  }
  return { stops: 1, bands: [] };
};

export interface PlannedBand {
  /** Number of stop lines that the green band passes through. */
  readonly stops: number;
  /**
   * Width of the widest green band in a cycle, in milliseconds. Zero if no band extends beyond the
   * first stop line.
   */
  readonly widthMs: number;
}

/** Computes the green band that a plan provides in each cycle for one direction of a corridor. */
export const computePlannedBand = (way: CorridorDirection, plan: Plan): PlannedBand => {
  const cycleMs = plan.cycleS * 1000;
  const longestMs = way.stops.at(-1)?.travelMs ?? 0;
  const span = { fromMs: -cycleMs, toMs: 2 * cycleMs + longestMs };
  const stopLines = way.stops.map(({ intersection, groups, travelMs }) => ({
    greens: findGreenPeriods(buildPlannedStrip(intersection, groups, { plan, aheadMs: 0 }, span)),
    travelMs,
  }));
  const { stops, bands } = findLongestBands(stopLines);
  // Limit the width of the green band to one cycle. Otherwise a signal that is always green would
  // produce a band that spans all three cycles that are searched.
  const inCycle = bands.filter(({ fromMs, toMs }) => fromMs < cycleMs && toMs > 0);
  // If an intersection has its own cycle, a band need not occur in every cycle.
  const widths = (inCycle.length > 0 ? inCycle : bands).map(({ fromMs, toMs }) =>
    Math.min(cycleMs, toMs - fromMs),
  );
  return { stops, widthMs: Math.max(0, ...widths) };
};
