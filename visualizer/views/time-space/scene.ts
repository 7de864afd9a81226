/**
 * Builds the data for the time-space diagram of a corridor at the displayed time: signal state
 * bars, green bands and bandwidths. Times use the journal's clock, and distances are in metres.
 * `diagram.tsx` renders the data. Bands that extend past the displayed time are continued using
 * planned greens.
 *
 * A plan's cycles count in the time that the journal reports with each `timeBase` line, or
 * in a journal of an earlier release with each `timekeeper.synced`. The plan's timing is deliberately
 * not inferred from stage changes, because every district would then appear to follow its plan.
 */

import { hasCycle, type Plan } from '../../../protocol/district/plan.ts';
import type { Corridor, CorridorDirection, Stop } from '../../../simulation/time-space/corridor.ts';
import {
  computePlannedBand,
  findLongestBands,
  type PlannedBand,
} from '../../../simulation/time-space/green-band.ts';
import {
  buildPlannedStrip,
  buildShownStrip,
  findGreenPeriods,
  type LampChange,
  type LampInterval,
  type TimedPlan,
  type TimeRange,
} from '../../../simulation/traffic/lamp-strip.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';

/** Cycle length to assume if there is no plan, or a free one. */
const DEFAULT_CYCLE_S = 60;
/**
 * If no signal plan is known, the diagram extends past the displayed time by this fraction of a
 * cycle.
 */
const MARGIN_RATIO = 0.05;

/**
 * If the last journal line is more than this long before the displayed time, newer lines must
 * still be in transit. The lamp states after that last line are then treated as unknown.
 */
const MAX_JOURNAL_GAP_MS = 2000;

/** The active signal plan, with its cycle timing converted to journal timestamps. */
export interface Schedule extends TimedPlan {
  readonly sinceMs: number;
}

export interface StopScene {
  readonly stop: Stop;
  readonly shown: readonly LampInterval[];
  readonly planned: readonly LampInterval[];
}

export interface BandScene extends TimeRange {
  /** True if the green band both starts and ends within the displayed time range. */
  readonly isWhole: boolean;
  /**
   * True if a vehicle at the trailing edge of the green band has passed the last stop line, so the
   * band is fully observed.
   */
  readonly isPast: boolean;
}

export interface WayScene {
  readonly way: CorridorDirection;
  readonly stops: readonly StopScene[];
  /** Number of consecutive stop lines that the green bands pass through. */
  readonly reach: number;
  readonly bands: readonly BandScene[];
  /** The green band that the signal plan provides, or undefined if no plan is known. */
  readonly planned: PlannedBand | undefined;
  /**
   * Measured width of the most recent complete green band through all stop lines, in milliseconds.
   */
  readonly measuredMs: number | undefined;
}

export interface TimeSpaceScene {
  readonly span: TimeRange;
  readonly nowMs: number;
  /**
   * The time up to which actual lamp states are known: the displayed time, or an earlier time if
   * the latest journal lines have not arrived yet.
   */
  readonly observedUntilMs: number;
  readonly schedule: Schedule | undefined;
  /** The start times of the plan's cycles. */
  readonly cycleStarts: readonly number[];
  readonly ways: readonly WayScene[];
}

/**
 * Returns the active signal plan with its cycle timing. Returns undefined if the plan or the
 * time in which it counts is unknown.
 */
export const findSchedule = (district: DistrictView): Schedule | undefined => {
  const { plan } = district;
  const nodes = [leaderOf(district), ...district.nodes.values()];
  const aheadMs =
    nodes.map((node) => node?.planAheadMs ?? node?.groupAheadMs).find((ms) => ms !== undefined) ??
    district.observedPlanAheadMs;
  return plan && aheadMs !== undefined ? { ...plan, aheadMs } : undefined;
};

/**
 * Returns the time range to display: `cycles` past cycles, plus one future cycle if a plan has
 * one. The range does not begin before `firstMs`, so a young journal shows more of the plan.
 */
export const computeDisplaySpan = (
  nowMs: number,
  cycles: number,
  plan: Plan | undefined,
  firstMs = Number.NEGATIVE_INFINITY,
): TimeRange => {
  const isCycling = plan !== undefined && hasCycle(plan);
  const cycleMs = (isCycling ? plan.cycleS : DEFAULT_CYCLE_S) * 1000;
  const fromMs = Math.max(nowMs - cycles * cycleMs, Math.min(firstMs, nowMs));
  return { fromMs, toMs: fromMs + cycleMs * (cycles + (isCycling ? 1 : MARGIN_RATIO)) };
};

/**
 * Returns the earliest time from which lamp states must be loaded. The green bands at the start of
 * the displayed range depend on earlier lamp states.
 */
export const computeRecordingStartMs = ({ fromMs }: TimeRange, corridor: Corridor): number =>
  fromMs - computeTravelMs(corridor);

const computeTravelMs = ({ ways }: Corridor): number =>
  Math.max(0, ...ways.map(({ stops }) => stops.at(-1)?.travelMs ?? 0));

export interface SceneInput {
  readonly corridor: Corridor;
  readonly changes: ReadonlyMap<string, readonly LampChange[]>;
  readonly district: DistrictView;
  readonly nowMs: number;
  /** The times of the first and the last journal line. */
  readonly firstMs?: number;
  readonly lastMs: number;
  readonly cycles: number;
}

export const buildTimeSpaceScene = (input: SceneInput): TimeSpaceScene => {
  const { corridor, changes, district, nowMs, firstMs, lastMs, cycles } = input;
  const schedule = findSchedule(district);
  const span = computeDisplaySpan(nowMs, cycles, schedule?.plan, firstMs);
  // A band that begins in the displayed range reaches the last intersection after that range.
  const toMs = span.toMs + computeTravelMs(corridor);
  const dataSpan = { fromMs: computeRecordingStartMs(span, corridor), toMs };
  const observedUntilMs = nowMs - lastMs > MAX_JOURNAL_GAP_MS ? lastMs : nowMs;
  const context: StripContext = { changes, schedule, nowMs, observedUntilMs, dataSpan };
  return {
    span,
    nowMs,
    observedUntilMs,
    schedule,
    cycleStarts: schedule ? listCycleStarts(schedule, span) : [],
    ways: corridor.ways.map((way) => buildWayScene(way, context, district.plan?.plan)),
  };
};

/** Number of cycles in the drawing of a plan alone. */
const PLANNED_CYCLES = 2;

/** Builds the scene of a plan alone, from the start of its cycle. Its bars are the planned lamps. */
export const buildPlannedScene = (corridor: Corridor, plan: Plan): TimeSpaceScene => {
  const span = { fromMs: 0, toMs: PLANNED_CYCLES * plan.cycleS * 1000 };
  const marginMs = computeTravelMs(corridor) + plan.cycleS * 1000;
  const dataSpan = { fromMs: -marginMs, toMs: span.toMs + marginMs };
  const schedule = { plan, aheadMs: 0, sinceMs: dataSpan.fromMs };
  const times = { nowMs: dataSpan.fromMs, observedUntilMs: dataSpan.fromMs };
  const context = { changes: new Map(), schedule, dataSpan, ...times };
  const ways = corridor.ways.map((way) => {
    const scene = buildWayScene(way, context, plan);
    const stops = scene.stops.map(({ stop, planned }) => ({ stop, shown: planned, planned: [] }));
    return { ...scene, stops };
  });
  return { span, ...times, schedule, cycleStarts: listCycleStarts(schedule, span), ways };
};

interface StripContext {
  readonly changes: SceneInput['changes'];
  readonly schedule: Schedule | undefined;
  readonly nowMs: number;
  readonly observedUntilMs: number;
  readonly dataSpan: TimeRange;
}

const buildWayScene = (
  way: CorridorDirection,
  context: StripContext,
  plan: Plan | undefined,
): WayScene => {
  const { dataSpan, nowMs, observedUntilMs } = context;
  const stops = way.stops.map((stop): StopScene => ({ stop, ...buildStrips(stop, context) }));
  const { stops: reach, bands } = findLongestBands(
    stops.map(({ stop, shown, planned }) => ({
      travelMs: stop.travelMs,
      greens: findGreenPeriods([
        ...shown,
        ...planned.flatMap((interval) => clipToFuture(interval, nowMs)),
      ]),
    })),
  );
  const reached = way.stops.slice(0, reach);
  const lastMs = reached.at(-1)?.travelMs ?? 0;
  const scenes = bands.map((band) => ({
    ...band,
    isWhole: band.fromMs > dataSpan.fromMs && band.toMs + lastMs < dataSpan.toMs,
    // A green band that reaches the end of the journal may be incomplete, because later journal
    // lines have not arrived yet.
    isPast: band.toMs + lastMs < observedUntilMs,
  }));
  const last = scenes.findLast(({ isWhole, isPast }) => isWhole && isPast);
  return {
    way,
    stops,
    reach,
    bands: scenes,
    planned: plan && computePlannedBand(way, plan),
    measuredMs: last && reach === way.stops.length ? last.toMs - last.fromMs : undefined,
  };
};

/**
 * Returns the actual and planned signal state bars for the given signal groups of an intersection.
 */
export const buildStrips = (
  { intersection, groups }: Pick<Stop, 'intersection' | 'groups'>,
  { changes, schedule, observedUntilMs, dataSpan }: Omit<StripContext, 'nowMs'>,
) => {
  const past = { fromMs: dataSpan.fromMs, toMs: observedUntilMs };
  const shown = buildShownStrip(changes.get(intersection.id) ?? [], groups, past);
  if (!schedule) return { shown, planned: [] };
  const planSpan = { fromMs: Math.max(dataSpan.fromMs, schedule.sinceMs), toMs: dataSpan.toMs };
  return { shown, planned: buildPlannedStrip(intersection, groups, schedule, planSpan) };
};

const clipToFuture = (interval: LampInterval, nowMs: number): LampInterval[] =>
  interval.toMs > nowMs ? [{ ...interval, fromMs: Math.max(interval.fromMs, nowMs) }] : [];

const listCycleStarts = ({ plan, aheadMs }: Schedule, { fromMs, toMs }: TimeRange): number[] => {
  if (!hasCycle(plan)) return [];
  const cycleMs = plan.cycleS * 1000;
  const first = Math.ceil((fromMs + aheadMs) / cycleMs);
  const count = Math.floor((toMs + aheadMs) / cycleMs) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, k) => (first + k) * cycleMs - aheadMs);
};
