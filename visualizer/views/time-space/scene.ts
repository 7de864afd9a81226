/**
 * Builds the data for the time-space diagram of a corridor at the displayed time: timing strips,
 * green bands and bandwidths, in journal time and metres. `diagram.tsx` renders it. Bands that
 * extend past the displayed time are continued using planned greens.
 *
 * A plan is defined in cluster time, which the journal reports with each `timekeeper.synced`. The
 * plan's timing is deliberately not inferred from stage changes, because every district would then
 * appear to follow its plan.
 */

import type { Plan } from '../../../protocol/district/plan.ts';
import {
  type Change,
  greensOf,
  type Interval,
  plannedStrip,
  type Span,
  shownStrip,
  type Timetable,
} from '../../../simulation/traffic/lamp-strip.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { Corridor, Stop, Way } from '../../model/time-space/corridor.ts';
import { type PlannedBand, plannedBand, reachOf } from '../../model/time-space/green-band.ts';

/** Cycle length to assume if there is no plan. */
const CYCLE_DEFAULT_S = 60;
/** Margin after the displayed time if there is no plan, as a fraction of the cycle. */
const MARGIN = 0.05;

/**
 * If the journal ends more than this long before the displayed time, lines are still outstanding
 * and the lamp states in the gap are unknown.
 */
const SILENCE_MS_MAX = 2000;

/** The active plan and its timing, in journal time. */
export interface Schedule extends Timetable {
  readonly sinceMs: number;
}

export interface StopScene {
  readonly stop: Stop;
  readonly shown: readonly Interval[];
  readonly planned: readonly Interval[];
}

export interface BandScene extends Span {
  /** True if the band both starts and ends within the displayed time range. */
  readonly isWhole: boolean;
  /**
   * True if the band's last vehicle has passed the last stop line, so the band is fully observed.
   */
  readonly isPast: boolean;
}

export interface WayScene {
  readonly way: Way;
  readonly stops: readonly StopScene[];
  /** Number of stop lines that the bands pass through. */
  readonly reach: number;
  readonly bands: readonly BandScene[];
  /** The planned band, or undefined if no plan is known. */
  readonly planned: PlannedBand | undefined;
  /** Bandwidth of the most recent complete band through all stop lines. */
  readonly shownMs: number | undefined;
}

export interface Scene {
  readonly span: Span;
  readonly nowMs: number;
  /**
   * The time up to which actual lamp states are known: the displayed time, or an earlier time if
   * journal lines are still outstanding.
   */
  readonly shownUntilMs: number;
  readonly schedule: Schedule | undefined;
  /** The start times of the plan's cycles. */
  readonly cycleStarts: readonly number[];
  readonly ways: readonly WayScene[];
}

/** Returns the active plan with its timing, or undefined if the plan or cluster time is unknown. */
export const scheduleOf = (district: DistrictView): Schedule | undefined => {
  const { plan } = district;
  const nodes = [leaderOf(district), ...district.nodes.values()];
  const aheadMs = nodes.find((node) => node?.groupAheadMs !== undefined)?.groupAheadMs;
  return plan && aheadMs !== undefined ? { ...plan, aheadMs } : undefined;
};

/**
 * Returns the time range to display: `cycles` past cycles, plus one future cycle if there is a
 * plan.
 */
export const spanOf = (nowMs: number, cycles: number, plan: Plan | undefined): Span => {
  const cycleMs = (plan?.cycleS ?? CYCLE_DEFAULT_S) * 1000;
  return { fromMs: nowMs - cycles * cycleMs, toMs: nowMs + cycleMs * (plan ? 1 : MARGIN) };
};

/** Returns the earliest time for which lamp data is needed to compute the first bands. */
export const recordedFrom = ({ fromMs }: Span, { ways }: Corridor): number =>
  fromMs - Math.max(0, ...ways.map(({ stops }) => stops.at(-1)?.travelMs ?? 0));

export interface Seen {
  readonly corridor: Corridor;
  readonly changes: ReadonlyMap<string, readonly Change[]>;
  readonly district: DistrictView;
  readonly nowMs: number;
  /** The time of the last journal line. */
  readonly lastMs: number;
  readonly cycles: number;
}

export const sceneOf = (seen: Seen): Scene => {
  const { corridor, changes, district, nowMs, lastMs, cycles } = seen;
  const schedule = scheduleOf(district);
  const span = spanOf(nowMs, cycles, schedule?.plan);
  const known = { fromMs: recordedFrom(span, corridor), toMs: span.toMs };
  const shownUntilMs = nowMs - lastMs > SILENCE_MS_MAX ? lastMs : nowMs;
  const look: Look = { changes, schedule, nowMs, shownUntilMs, known };
  return {
    span,
    nowMs,
    shownUntilMs,
    schedule,
    cycleStarts: schedule ? startsOf(schedule, span) : [],
    ways: corridor.ways.map((way) => wayScene(way, look, district.plan?.plan)),
  };
};

interface Look {
  readonly changes: Seen['changes'];
  readonly schedule: Schedule | undefined;
  readonly nowMs: number;
  readonly shownUntilMs: number;
  readonly known: Span;
}

const wayScene = (way: Way, look: Look, plan: Plan | undefined): WayScene => {
  const { known, nowMs, shownUntilMs } = look;
  const stops = way.stops.map((stop): StopScene => ({ stop, ...stripsOf(stop, look) }));
  const { stops: reach, bands } = reachOf(
    stops.map(({ stop, shown, planned }) => ({
      travelMs: stop.travelMs,
      greens: greensOf([...shown, ...planned.flatMap((one) => later(one, nowMs))]),
    })),
  );
  const reached = way.stops.slice(0, reach);
  const lastMs = reached.at(-1)?.travelMs ?? 0;
  const scenes = bands.map((band) => ({
    ...band,
    isWhole: band.fromMs > known.fromMs && band.toMs + lastMs < known.toMs,
    // A band that ends where the journal ends may continue in lines that have not arrived yet.
    isPast: band.toMs + lastMs < shownUntilMs,
  }));
  const last = scenes.findLast(({ isWhole, isPast }) => isWhole && isPast);
  return {
    way,
    stops,
    reach,
    bands: scenes,
    planned: plan && plannedBand(way, plan),
    shownMs: last && reach === way.stops.length ? last.toMs - last.fromMs : undefined,
  };
};

/** Returns the actual and planned timing strips for the given signal groups of an intersection. */
export const stripsOf = (
  { intersection, groups }: Pick<Stop, 'intersection' | 'groups'>,
  { changes, schedule, shownUntilMs, known }: Omit<Look, 'nowMs'>,
) => {
  const past = { fromMs: known.fromMs, toMs: shownUntilMs };
  const shown = shownStrip(changes.get(intersection.id) ?? [], groups, past);
  if (!schedule) return { shown, planned: [] };
  const inForce = { fromMs: Math.max(known.fromMs, schedule.sinceMs), toMs: known.toMs };
  return { shown, planned: plannedStrip(intersection, groups, schedule, inForce) };
};

const later = (one: Interval, nowMs: number): Interval[] =>
  one.toMs > nowMs ? [{ ...one, fromMs: Math.max(one.fromMs, nowMs) }] : [];

const startsOf = ({ plan, aheadMs }: Schedule, { fromMs, toMs }: Span): number[] => {
  const cycleMs = plan.cycleS * 1000;
  const first = Math.ceil((fromMs + aheadMs) / cycleMs);
  const count = Math.floor((toMs + aheadMs) / cycleMs) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, k) => (first + k) * cycleMs - aheadMs);
};
