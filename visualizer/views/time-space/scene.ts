/**
 * What the time-space diagram shows of a corridor at a moment: strips, bands and their widths, in
 * journal time and metres. `diagram.tsx` draws it. Bands that reach beyond the moment continue in
 * planned greens.
 *
 * A plan is defined in the cluster's time, which the journal reports with each `timekeeper.synced`.
 * Not taken: inferring the plan's time from the changes of stages, because every district would
 * seem to follow its plan.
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

/** The assumed cycle when there is no plan. In seconds. */
const CYCLE_DEFAULT_S = 60;
/** The room after the shown moment when there is no plan. As a part of the cycle. */
const MARGIN = 0.05;

/**
 * When the journal ends longer before the shown moment, lines are still to come, and nothing is
 * known in between. In milliseconds.
 */
const SILENCE_MS_MAX = 2000;

/** The plan in force, in journal time. */
export interface Schedule extends Timetable {
  readonly sinceMs: number;
}

export interface StopScene {
  readonly stop: Stop;
  readonly shown: readonly Interval[];
  readonly planned: readonly Interval[];
}

export interface BandScene extends Span {
  /** Both its beginning and its end are within the shown time. */
  readonly isWhole: boolean;
  /** The last vehicle of the band has passed the last stop line, so the whole band was shown. */
  readonly isPast: boolean;
}

export interface WayScene {
  readonly way: Way;
  readonly stops: readonly StopScene[];
  /** Through how many stop lines the bands lead. */
  readonly reach: number;
  readonly bands: readonly BandScene[];
  /** Undefined when no plan is known. */
  readonly planned: PlannedBand | undefined;
  /** The width of the last complete band through all stop lines. */
  readonly shownMs: number | undefined;
}

export interface Scene {
  readonly span: Span;
  readonly nowMs: number;
  /**
   * Until when the journal reports what was shown: the shown moment, or earlier while lines are
   * still to come.
   */
  readonly shownUntilMs: number;
  readonly schedule: Schedule | undefined;
  /** When the plan's cycles begin. */
  readonly cycleStarts: readonly number[];
  readonly ways: readonly WayScene[];
}

/** The plan, if it is known when its cycles begin. */
export const scheduleOf = (district: DistrictView): Schedule | undefined => {
  const { plan } = district;
  const nodes = [leaderOf(district), ...district.nodes.values()];
  const aheadMs = nodes.find((node) => node?.groupAheadMs !== undefined)?.groupAheadMs;
  return plan && aheadMs !== undefined ? { ...plan, aheadMs } : undefined;
};

/** So many past cycles, and one future cycle if there is a plan. */
export const spanOf = (nowMs: number, cycles: number, plan: Plan | undefined): Span => {
  const cycleMs = (plan?.cycleS ?? CYCLE_DEFAULT_S) * 1000;
  return { fromMs: nowMs - cycles * cycleMs, toMs: nowMs + cycleMs * (plan ? 1 : MARGIN) };
};

/** How far back lamps must be known for the first bands. */
export const recordedFrom = ({ fromMs }: Span, { ways }: Corridor): number =>
  fromMs - Math.max(0, ...ways.map(({ stops }) => stops.at(-1)?.travelMs ?? 0));

export interface Seen {
  readonly corridor: Corridor;
  readonly changes: ReadonlyMap<string, readonly Change[]>;
  readonly district: DistrictView;
  readonly nowMs: number;
  /** The time of the journal's last line. */
  readonly lastMs: number;
  readonly cycles: number;
}

export const sceneOf = (seen: Seen): Scene => {
  const { corridor, changes, district, nowMs, lastMs, cycles } = seen;
  const schedule = scheduleOf(district);
  const span = spanOf(nowMs, cycles, schedule?.plan);
  const known = { fromMs: recordedFrom(span, corridor), toMs: span.toMs };
  const shownUntilMs = nowMs - lastMs > SILENCE_MS_MAX ? lastMs : nowMs;
  const look = { changes, schedule, nowMs, shownUntilMs, known };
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
    // A band that ends with the journal may continue in lines that are still to come.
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

/** What some groups of an intersection showed, and what the plan asks of them. */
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
