/**
 * Forecasts the signals of an intersection whose stages depend on sensors. Changes that were
 * already sent to the lamp driver occur as sent. After them any stage may follow, so the earliest
 * time of a change follows from the timing rules alone, and the latest time from the waiting limit.
 */
import type { Group } from '../../../protocol/district/district.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { type GroupTiming, timingTableOf } from '../intersection-model/timing-table.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/stages/clearance-hold.ts';
import { activePreemption } from '../signal-control/stages/preemption-calls.ts';
import { COMMAND_LEAD_MS } from '../signal-control/stages/stage-change.ts';
import {
  blockingGroupsOf,
  computeEarliestEndMs,
  computeEarliestStartMs,
} from './earliest-changes.ts';
import type { Change, Changes, ForecastInput } from './forecast-types.ts';
import { computeGreenIntervals, nextGreens } from './green-intervals.ts';
import { computeLatestStarts } from './latest-starts.ts';
import { rollOutPlan } from './planned-rollout.ts';
import { rollOutSensorControl } from './sensor-rollout.ts';

/**
 * Probability, in percent, that a change occurs within two seconds of the likely time, by
 * forecast horizon. It depends on the street, so no value for `adaptive` or `actuated` exceeds the
 * lowest share that was measured on SUMO's scenarios cologne8, acosta and pasubio. Actuated
 * coordination was measured on the bundled arterial.
 */
const CONFIDENCES = {
  adaptive: [
    { withinS: 6, start: 53, end: 61 },
    { withinS: 10, start: 71, end: 44 },
    { withinS: 15, start: 48, end: 34 },
    { withinS: 25, start: 30, end: 21 },
    { withinS: Number.POSITIVE_INFINITY, start: 15, end: 10 },
  ],
  actuated: [
    { withinS: 6, start: 22, end: 48 },
    { withinS: 10, start: 43, end: 41 },
    { withinS: 15, start: 35, end: 40 },
    { withinS: 25, start: 25, end: 16 },
    { withinS: Number.POSITIVE_INFINITY, start: 5, end: 3 },
  ],
  coordinated: [
    { withinS: 6, start: 85, end: 85 },
    { withinS: 10, start: 85, end: 78 },
    { withinS: 15, start: 60, end: 70 },
    { withinS: 25, start: 45, end: 65 },
    { withinS: Number.POSITIVE_INFINITY, start: 25, end: 55 },
  ],
} as const;

/** Returns the confidence in a change that is likely to occur in `aheadMs`. */
export const confidenceOf = (
  input: ForecastInput,
  edge: 'start' | 'end',
  aheadMs: number,
): number => {
  const control = input.sensorMode ?? (input.keepsCycle ? 'adaptive' : 'coordinated');
  return CONFIDENCES[control].find(({ withinS }) => aheadMs <= withinS * 1000)?.[edge] ?? 0;
};

/** Returns the most likely greens after `last`, which is the last green that was sent. */
export const predictGreens = (input: ForecastInput, last: Green, at: number) => {
  if (input.sensorMode) return rollOutSensorControl(input, last, at);
  // Under actuated coordination, assume that every green runs until its force-off.
  const current = { ...last, untilMs: Math.max(at + COMMAND_LEAD_MS, last.fromMs) };
  const assumptions = {
    atMs: at,
    heldUntilMs: () => at,
    length: 'planned',
    delayMs: 0,
    recalled: [],
  } as const;
  const count = 2 * input.intersection.stages.length;
  return rollOutPlan({ ...input, current, next: null, expected: null }, assumptions, count);
};

export const forecastSensorChanges = (
  input: ForecastInput,
  at: number,
): ((group: Group) => Changes) => {
  const { intersection, current, next } = input;
  const last = next ?? current;
  if (!last) return () => ({ start: null, end: null });
  const outlook = {
    intersection,
    times: last.times,
    atMs: Math.min(at + COMMAND_LEAD_MS, last.untilMs),
  };
  const intervals = computeGreenIntervals([last]);
  const sent = nextGreens(intervals, at);
  // Sensors have no effect during a preemption.
  const isPreempted = activePreemption(input.calls, at) !== undefined;
  const rollout = isPreempted ? [] : predictGreens(input, last, at);
  const likely = nextGreens(computeGreenIntervals([last, ...rollout]), at);
  const latest = isPreempted ? new Map<string, number>() : computeLatestStarts(input, last, at);
  const estimate = (
    edge: 'start' | 'end',
    earliestMs: number,
    latestMs: number | null,
    likelyMs?: number,
  ): Change => ({
    earliestMs,
    latestMs,
    likelyMs:
      likelyMs === undefined
        ? null
        : Math.min(Math.max(likelyMs, earliestMs), latestMs ?? Infinity),
    confidence: confidenceOf(input, edge, (likelyMs ?? 0) - at),
  });
  const forecastStart = (timing: GroupTiming): Change => {
    const { id, isCrossing, redAmberMs } = timing;
    const fromMs = sent.get(id)?.fromMs;
    if (fromMs === undefined) {
      const earliestMs = computeEarliestStartMs(outlook, timing);
      return estimate('start', earliestMs, latest.get(id) ?? null, likely.get(id)?.fromMs);
    }
    // Vehicles inside the intersection can postpone a green until its red-amber begins.
    const canBePostponed = next !== null && !isCrossing && fromMs - redAmberMs > at;
    const postponedMs = last.fromMs + GREEN_DELAY_MS_MAX - (last.postponedMs ?? 0);
    const latestMs = canBePostponed ? Math.max(fromMs, postponedMs) : fromMs;
    return { earliestMs: fromMs, latestMs, likelyMs: fromMs, confidence: 100 };
  };
  const forecastEnd = (timing: GroupTiming, start: Change): Change => {
    const { id, isCrossing, minGreenMs } = timing;
    const untilMs = sent.get(id)?.untilMs;
    const lastEndMs = intervals.get(id)?.at(-1)?.untilMs ?? at;
    const likelyMs = likely.get(id)?.untilMs;
    if (lastEndMs <= at) return estimate('end', start.earliestMs + minGreenMs, null, likelyMs);
    const earliestMs = Math.min(computeEarliestEndMs(outlook, timing), untilMs ?? Infinity);
    if (untilMs !== undefined) {
      return {
        earliestMs: isCrossing ? earliestMs : untilMs,
        latestMs: untilMs,
        likelyMs: untilMs,
        confidence: 100,
      };
    }
    const blockedMs = Math.min(
      ...(blockingGroupsOf(intersection).get(id) ?? []).flatMap(
        (other) => latest.get(other.id) ?? [],
      ),
    );
    return estimate('end', earliestMs, Number.isFinite(blockedMs) ? blockedMs : null, likelyMs);
  };
  return ({ id }) => {
    const timing = timingTableOf(intersection).groups.get(id);
    if (!timing) return { start: null, end: null };
    const start = forecastStart(timing);
    return { start, end: forecastEnd(timing, start) };
  };
};
