/**
 * Forecasts the signal changes of one node at a shared intersection from the greens that the leader
 * has scheduled for the node. The leader cannot revoke a green, so each one occurs as scheduled.
 * The last scheduled stage may still be extended, and the stage after it has not been decided yet.
 */

import { rightOf } from '../replicated-state/right-of-way.ts';
import { tailMs } from '../shared-intersection/grant.ts';
import type { Context as Holder } from '../shared-intersection/holder.ts';
import type { Change, Changes } from './forecast-types.ts';
import { extractGreenIntervals, type NextGreen, nextGreens } from './green-intervals.ts';

/**
 * Tolerance in milliseconds for treating two end times as the end of the same stage. It allows for
 * clock estimation errors.
 */
const END_TOLERANCE_MS = 1000;
/** Probability, in percent, that the most recently scheduled stage ends as planned. */
const PLANNED_CONFIDENCE = 90;

type HolderState = Pick<Holder, 'state' | 'estimates' | 'intersection' | 'sentTimelines'>;

/** Returns the forecast signal changes of each signal group that this node controls. */
export const forecastGrantedChanges = (
  { state, estimates, intersection, sentTimelines }: HolderState,
  at: number,
): ReadonlyMap<string, Changes> => {
  const right = rightOf(state, intersection?.id ?? '');
  const clock = estimates.find(({ term }) => term === right?.last.term);
  if (!right || !clock || !sentTimelines) return new Map();
  const { greenUntilMs, plannedMs, call } = right.last;
  // During a preemption, other nodes give up their scheduled greens, so the preemption's green can
  // start at any time.
  const isPreempted = state.preemptions?.some((call) => call.intersection === intersection?.id);
  const last = {
    endMs: greenUntilMs - clock.offsetMs,
    plannedMs: plannedMs - clock.offsetMs,
    nextMs: isPreempted ? at : greenUntilMs - clock.offsetMs,
    isCalled: call !== undefined,
  };
  const greens = nextGreens(extractGreenIntervals(sentTimelines), at);
  return new Map(
    (intersection?.groups ?? []).flatMap((group): [string, Changes][] => {
      const green = greens.get(group.id);
      return green ? [[group.id, forecastGroup(green, tailMs(group), last)]] : [];
    }),
  );
};

interface LastStage {
  readonly endMs: number;
  readonly plannedMs: number;
  /** True if the stage serves a call and may therefore be extended beyond its planned end. */
  readonly isCalled: boolean;
  /** Earliest start time of a green that the leader has not scheduled yet. */
  readonly nextMs: number;
}

const forecastGroup = (
  { fromMs, untilMs }: NextGreen,
  clearanceMs: number,
  last: LastStage,
): Changes => {
  // A green can be extended for as long as its lease reaches the end of the last stage.
  const isLast = untilMs !== undefined && untilMs + clearanceMs >= last.endMs - END_TOLERANCE_MS;
  // A green that ends before its stage, such as a walk, has already reached its planned end.
  const plannedMs = (untilMs ?? 0) < last.endMs - END_TOLERANCE_MS ? 0 : last.plannedMs;
  const unknown = { latestMs: null, likelyMs: null, confidence: 0 };
  return {
    start: fromMs === undefined ? { earliestMs: last.nextMs, ...unknown } : exactChange(fromMs),
    end:
      untilMs === undefined
        ? null
        : isLast
          ? {
              earliestMs: untilMs,
              latestMs: null,
              likelyMs: last.isCalled ? null : Math.max(untilMs, plannedMs),
              confidence: PLANNED_CONFIDENCE,
            }
          : exactChange(untilMs),
  };
};

const exactChange = (atMs: number): Change => ({
  earliestMs: atMs,
  latestMs: atMs,
  likelyMs: atMs,
  confidence: 100,
});
