/**
 * Forecasts when each lamp state of a single-node intersection ends, for SPaT. Receivers rely on two
 * properties: the change occurs between the bounds, and later forecasts never widen them. Only a
 * preemption, a priority request, an operator or a fault may break these.
 *
 * Under `fixed` control the bounds come from simulating the controller, unless calls choose its
 * stages. Every other control depends on sensors or on a plan, which the leader may replace at any
 * time. Its bounds come from what has been sent to the lamp driver and from the timing rules
 * (`rule-bounds.ts`), and the simulation gives only the likely time.
 */

import type { StateForecast } from '../../../protocol/cabinet/state-forecast.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { lampIn } from '../intersection-model/green-times.ts';
import { findContinuingGroups } from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { isSensorDriven } from '../signal-control/adaptive/sensor-control.ts';
import { listCallableGroups } from '../signal-control/plans/omitted-crossings.ts';
import { activePreemption, activePriority } from '../signal-control/stages/preemption-calls.ts';
import type { Change, ForecastInput } from './forecast-types.ts';
import {
  type LampStep,
  scheduleLampSteps,
  selectNearSteps,
  toForecastState,
} from './lamp-steps.ts';
import { simulatePlan } from './planned-changes.ts';
import { createRuleBounds } from './rule-bounds.ts';
import { confidenceOf, predictGreens } from './sensor-changes.ts';
import { findScheduledPreemptionMs, widenForPreemption } from './signal-forecast.ts';

/** Confidence, in percent, in a planned change. A new plan or a vehicle can still move it. */
const PLANNED_CONFIDENCE = 90;

/** The earliest end of a green that lasts for the whole cycle. */
const ENDLESS_MS = 86_400_000;

type StepsByGroup = ReturnType<typeof scheduleLampSteps>;

export const forecastStates = (input: ForecastInput, at: number): StateForecast | undefined => {
  const { intersection, current, next, calls } = input;
  const last = next ?? current;
  if (!last) return undefined;
  const preemption = activePreemption(calls, at);
  const sent = scheduleLampSteps(intersection, [last]);
  const boundByRules = createRuleBounds(input, last, at);
  const isFixed = intersection.control === 'fixed' && !preemption;
  // Calls can combine into a longer cycle than either none or all of them do.
  const hasCalls = listCallableGroups(intersection, input.program).length > 0;
  const isPredictable = isFixed && !hasCalls;
  const rollouts = preemption ? [] : simulateSteps(input, at, isPredictable);
  const callMs = findScheduledPreemptionMs(calls, at);
  const groups = [...timingTableOf(intersection).groups.values()].map((timing) => {
    const forecastEnd = (step: LampStep): Change => {
      const { earliestMs, latestMs } = boundByRules(timing, step);
      const endsMs = rollouts.map((steps) => findEndMs(steps.get(timing.id), step, at));
      const [firstMs, lastMs] = [Math.min(...endsMs), Math.max(...endsMs)];
      const isInAllStages = intersection.stages.every(
        (stage) => lampIn(stage, timing.id) === step.lamp,
      );
      const mayBeEndless = isFixed && isInAllStages && firstMs === Infinity;
      if (mayBeEndless && (isPredictable || survivesAllChanges(intersection, timing.id))) {
        return { earliestMs: at + ENDLESS_MS, latestMs: null, likelyMs: null, confidence: 0 };
      }
      const bounds = isPredictable
        ? {
            earliestMs: Number.isFinite(firstMs) ? firstMs : earliestMs,
            latestMs: Number.isFinite(lastMs) ? lastMs : latestMs,
          }
        : { earliestMs, latestMs };
      const predictedMs = Number.isFinite(step.untilMs) ? step.untilMs : (endsMs[0] ?? Infinity);
      const likelyMs = Math.min(
        Math.max(predictedMs, bounds.earliestMs),
        bounds.latestMs ?? Infinity,
      );
      const isPlanned = Number.isFinite(step.untilMs) || !isSensorDriven(input);
      const edge = step.lamp === 'red' ? 'start' : 'end';
      return {
        ...bounds,
        likelyMs: Number.isFinite(predictedMs) ? likelyMs : null,
        confidence: isPlanned ? PLANNED_CONFIDENCE : confidenceOf(input, edge, likelyMs - at),
      };
    };
    const states = selectNearSteps(sent.get(timing.id) ?? [], at).map((step) => {
      const end = forecastEnd(step);
      return toForecastState(
        step,
        step.lamp === 'amber' ? end : widenForPreemption(end, callMs),
        at,
      );
    });
    return { group: timing.id, states };
  });
  const preempting = preemption?.kind === 'manual' ? 'manual' : 'preemption';
  const call = preemption ? preempting : activePriority(calls, at) && 'priority';
  return { isFixedTime: !isSensorDriven(input), groups, ...(call && { call }) };
};

/** Calls can cause any stage change, including one that interrupts a group of both stages. */
const survivesAllChanges = (intersection: Intersection, group: string): boolean =>
  intersection.stages.every((from) =>
    intersection.stages.every((to) => findContinuingGroups(intersection, { from, to }).has(group)),
  );

/** Simulates the controller. The first result is the likely one, and the others are its extremes. */
const simulateSteps = (
  input: ForecastInput,
  at: number,
  needsExtremes: boolean,
): StepsByGroup[] => {
  const { intersection, current, next } = input;
  const last = next ?? current;
  if (last && isSensorDriven(input)) {
    return [scheduleLampSteps(intersection, [last, ...predictGreens(input, last, at)])];
  }
  const { likely, extremes } = simulatePlan(input, at, 1);
  return [likely, ...(needsExtremes ? extremes() : [])].map((series) =>
    scheduleLampSteps(intersection, series),
  );
};

/** Returns the end that a simulation gives to a step, which is infinite if it gives none. */
const findEndMs = (
  simulated: readonly LampStep[] = [],
  { lamp, fromMs, untilMs }: LampStep,
  at: number,
): number => {
  if (untilMs <= at) return untilMs;
  const sinceMs = Math.max(fromMs, at);
  return (
    simulated.find((step) => step.lamp === lamp && step.untilMs > sinceMs)?.untilMs ?? Infinity
  );
};
