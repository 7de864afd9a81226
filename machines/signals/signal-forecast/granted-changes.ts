/**
 * Forecasts the signal changes of one node at a shared intersection from the greens that the leader
 * has scheduled for the node. The leader cannot revoke a green, so each one occurs as scheduled.
 * The last scheduled stage may still be extended, and the stage after it has not been decided yet.
 */

import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { StateForecast } from '../../../protocol/cabinet/state-forecast.ts';
import type { Group } from '../../../protocol/district/district.ts';
import { rightOf } from '../../district/commands/right-of-way.ts';
import { tailMs } from '../shared-intersection/grant.ts';
import type { Context as Leaseholder } from '../shared-intersection/holder.ts';
import type { Change, Changes } from './forecast-types.ts';
import { extractGreenIntervals, nextGreens } from './green-intervals.ts';
import { type LampStep, selectNearSteps, toForecastState, toLampSteps } from './lamp-steps.ts';

/**
 * Tolerance in milliseconds for treating two end times as the end of the same stage. It allows for
 * clock estimation errors.
 */
const END_TOLERANCE_MS = 1000;
/** Probability, in percent, that the most recently scheduled stage ends as planned. */
const PLANNED_CONFIDENCE = 90;

type LeaseholderState = Pick<Leaseholder, 'state' | 'estimates' | 'intersection' | 'sentTimelines'>;

/** Returns the last stage that the leader has scheduled, on the node's clock. */
const findLastStage = (
  { state, estimates, intersection }: LeaseholderState,
  at: number,
): LastStage | undefined => {
  const right = rightOf(state, intersection?.id ?? '');
  const clock = estimates.find(({ term }) => term === right?.last.term);
  if (!right || !clock) return undefined;
  const { greenUntilMs, plannedMs, call } = right.last;
  // During a preemption, other nodes give up their scheduled greens, so the preemption's green can
  // start at any time.
  const isPreempted = state.preemptions?.some((call) => call.intersection === intersection?.id);
  return {
    endMs: greenUntilMs - clock.offsetMs,
    plannedMs: plannedMs - clock.offsetMs,
    nextMs: isPreempted ? at : greenUntilMs - clock.offsetMs,
    isCalled: call !== undefined,
    isPreempted: isPreempted === true,
  };
};

/** Forecasts when the current lamp state of each of the node's signal groups ends. */
export const forecastGrantedStates = (
  leaseholder: LeaseholderState,
  at: number,
): StateForecast | undefined => {
  const { intersection, sentTimelines } = leaseholder;
  const last = findLastStage(leaseholder, at);
  if (!last || !sentTimelines) return undefined;
  const groups = (intersection?.groups ?? []).flatMap((group) => {
    const timeline = sentTimelines[group.id];
    if (!timeline) return [];
    const forecastEnd = ({ lamp, untilMs }: LampStep): Change => {
      if (isGreen(lamp)) return forecastGreenEnd(untilMs, tailMs(group), last);
      return Number.isFinite(untilMs)
        ? exactChange(untilMs)
        : forecastUnscheduledStart(group, last, at);
    };
    const steps = selectNearSteps(toLampSteps(timeline), at);
    return {
      group: group.id,
      states: steps.map((step) => toForecastState(step, forecastEnd(step), at)),
    };
  });
  return { isFixedTime: true, groups, ...(last.isPreempted && { call: 'preemption' as const }) };
};

/** Returns the forecast signal changes of each signal group that this node controls. */
export const forecastGrantedChanges = (
  leaseholder: LeaseholderState,
  at: number,
): ReadonlyMap<string, Changes> => {
  const { intersection, sentTimelines } = leaseholder;
  const last = findLastStage(leaseholder, at);
  if (!last || !sentTimelines) return new Map();
  const greens = nextGreens(extractGreenIntervals(sentTimelines), at);
  return new Map(
    (intersection?.groups ?? []).flatMap((group): [string, Changes][] => {
      const green = greens.get(group.id);
      if (!green) return [];
      const { fromMs, untilMs } = green;
      const start =
        fromMs === undefined ? forecastUnscheduledStart(group, last, at) : exactChange(fromMs);
      const end = untilMs === undefined ? null : forecastGreenEnd(untilMs, tailMs(group), last);
      return [[group.id, { start, end }]];
    }),
  );
};

interface LastStage {
  readonly endMs: number;
  readonly plannedMs: number;
  /** True if the stage serves a call and may therefore be extended beyond its planned end. */
  readonly isCalled: boolean;
  readonly isPreempted: boolean;
  /** Earliest start time of a green that the leader has not scheduled yet. */
  readonly nextMs: number;
}

/** A crossing on call can still join a stage that has been scheduled. */
const forecastUnscheduledStart = ({ onCall }: Group, last: LastStage, at: number): Change => ({
  earliestMs: onCall ? at : last.nextMs,
  latestMs: null,
  likelyMs: null,
  confidence: 0,
});

const forecastGreenEnd = (untilMs: number, clearanceMs: number, last: LastStage): Change => {
  // A green can be extended for as long as its lease reaches the end of the last stage.
  if (untilMs + clearanceMs < last.endMs - END_TOLERANCE_MS) return exactChange(untilMs);
  // A green that ends before its stage, such as a walk, has already reached its planned end.
  const plannedMs = untilMs < last.endMs - END_TOLERANCE_MS ? 0 : last.plannedMs;
  return {
    earliestMs: untilMs,
    latestMs: null,
    likelyMs: last.isCalled ? null : Math.max(untilMs, plannedMs),
    confidence: PLANNED_CONFIDENCE,
  };
};

const exactChange = (atMs: number): Change => ({
  earliestMs: atMs,
  latestMs: atMs,
  likelyMs: atMs,
  confidence: 100,
});
