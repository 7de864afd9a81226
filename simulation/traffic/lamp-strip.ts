/**
 * Computes the bars of a signal timing diagram. A bar shows either the actual lamp states of a set
 * of signal groups over a period, or the states that the plan prescribes. Planned bars use the same
 * timing calculation as the nodes. All times use the same clock as the journal's timestamps.
 */
import { isGreen, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { buildPlannedTimelines } from './planned-timelines.ts';

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface LampInterval extends TimeRange {
  readonly lamp: Lamp;
}

/**
 * The lamp states of an intersection from `atMs` onwards. `lamps` is undefined if no state was
 * reported.
 */
export interface LampChange {
  readonly atMs: number;
  readonly lamps: Lamps | undefined;
}

/**
 * Lamp states from most to least permissive. A timing diagram bar for several signal groups shows
 * the most permissive state among them.
 */
const MOST_PERMISSIVE_FIRST: readonly Lamp[] = [
  ...(['green', 'greenPermissive', 'flashingGreen', 'amber', 'redAmber'] as const),
  ...(['flashingAmber', 'flashingRed', 'red', 'dark'] as const),
];

const mostPermissive = (lamps: readonly (Lamp | undefined)[]): Lamp | undefined =>
  MOST_PERMISSIVE_FIRST.find((lamp) => lamps.includes(lamp));

/**
 * Builds the sequence of lamp states that were actually shown, from a chronological list of lamp
 * changes.
 */
export const buildShownStrip = (
  changes: readonly LampChange[],
  groups: readonly string[],
  { fromMs, toMs }: TimeRange,
): LampInterval[] =>
  mergeIntervals(
    changes.flatMap(({ atMs, lamps }, k): LampInterval[] => {
      const lamp = mostPermissive(groups.map((id) => lamps?.[id]));
      const untilMs = Math.min(changes[k + 1]?.atMs ?? toMs, toMs);
      return lamp ? [{ fromMs: Math.max(atMs, fromMs), toMs: untilMs, lamp }] : [];
    }),
  );

/** Returns the lamp state at a time, or undefined if the strip has a gap there. */
export const findLampAt = (strip: readonly LampInterval[], atMs: number): Lamp | undefined =>
  strip.findLast(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs)?.lamp;

export interface TimedPlan {
  readonly plan: Plan;
  /** The offset in milliseconds by which cluster time is ahead of the journal's timestamps. */
  readonly aheadMs: number;
}

/**
 * Computes the sequence of lamp states that the plan prescribes. Returns an empty sequence if the
 * plan does not include the intersection, or lets it run free.
 */
export const buildPlannedStrip = (
  intersection: Intersection,
  groups: readonly string[],
  { plan, aheadMs }: TimedPlan,
  { fromMs, toMs }: TimeRange,
): LampInterval[] => {
  const timing = plan.intersections.find(({ id }) => id === intersection.id);
  if (!timing || timing.free || !(toMs > fromMs)) return [];
  const cycleMs = (timing.cycleS ?? plan.cycleS) * 1000;
  const timelines = buildPlannedTimelines(intersection, timing);
  const cycles = groups
    .filter((id) => Object.hasOwn(timelines, id))
    .map((id) => timelines[id] ?? []);
  const switchTimes = cycles.flat().map(({ untilMs }) => untilMs);
  const boundaries = [...switchTimes, 0, cycleMs].filter((ms) => ms >= 0 && ms <= cycleMs);
  const sorted = [...new Set(boundaries)].sort((a, b) => a - b);
  const cycle = sorted.slice(1).flatMap((untilMs, k): LampInterval[] => {
    const beginMs = sorted[k] as number;
    const lamp = mostPermissive(cycles.map((steps) => lampAt(steps, beginMs)));
    return lamp ? [{ fromMs: beginMs, toMs: untilMs, lamp }] : [];
  });
  const zeroMs = timing.offsetS * 1000 - aheadMs;
  const first = Math.floor((fromMs - zeroMs) / cycleMs);
  const last = Math.floor((toMs - zeroMs) / cycleMs);
  const unrolled = Array.from(
    { length: last - first + 1 },
    (_, k) => zeroMs + (first + k) * cycleMs,
  )
    .flatMap((startMs) =>
      cycle.map((interval) => ({
        ...interval,
        fromMs: startMs + interval.fromMs,
        toMs: startMs + interval.toMs,
      })),
    )
    .map((interval) => ({
      ...interval,
      fromMs: Math.max(interval.fromMs, fromMs),
      toMs: Math.min(interval.toMs, toMs),
    }));
  return mergeIntervals(unrolled);
};

const lampAt = (steps: readonly { lamp: Lamp; untilMs: number }[], atMs: number): Lamp =>
  steps.find(({ untilMs }) => atMs < untilMs)?.lamp ?? 'red';

/** Removes empty intervals and merges adjacent intervals that have the same lamp state. */
const mergeIntervals = (intervals: readonly LampInterval[]): LampInterval[] => {
  const result: LampInterval[] = [];
  for (const interval of intervals) {
    if (!(interval.toMs > interval.fromMs)) continue;
    const last = result.at(-1);
    if (last && last.lamp === interval.lamp && interval.fromMs - last.toMs < 1e-6) {
      result[result.length - 1] = { ...last, toMs: interval.toMs };
    } else result.push(interval);
  }
  return result;
};

/** Returns the periods of protected or permissive green in a sequence of lamp states. */
export const findGreenPeriods = (strip: readonly LampInterval[]): TimeRange[] => {
  const greens = strip.filter(({ lamp }) => isGreen(lamp));
  return mergeIntervals(greens.map((interval) => ({ ...interval, lamp: 'green' as const }))).map(
    ({ fromMs, toMs }) => ({ fromMs, toMs }),
  );
};
