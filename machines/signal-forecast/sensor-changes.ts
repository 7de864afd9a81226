/**
 * Forecasts the signals of an intersection under sensor control. Changes that were already sent to
 * the lamp driver occur as sent. After them any stage may follow. The earliest time of a change
 * therefore follows from minimum greens, ambers and red clearances, and a latest time is known only
 * for signal groups with waiting traffic.
 */
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import {
  findContinuingGroups,
  minGreenMs,
  RED_REVERT_MS,
} from '../intersection-model/stage-sequence.ts';
import { buildStageTable, type StageTable, stageTableOf } from '../signal-control/planner-input.ts';
import { activePreemption } from '../signal-control/preemption-calls.ts';
import { isServedBy } from '../signal-control/preemption-stage.ts';
import {
  GREEN_DELAY_MS_MAX,
  sensorControlMode,
  TIMER_SLACK_MS,
} from '../signal-control/sensor-control.ts';
import { COMMAND_LEAD_MS } from '../signal-control/stage-change.ts';
import type { Change, Changes, ForecastInput } from './forecast-types.ts';
import { computeGreenIntervals, nextGreens } from './green-intervals.ts';
import { computeLatestStarts } from './latest-starts.ts';
import { rollOutSensorControl } from './sensor-rollout.ts';

/**
 * Probability, in percent, that a change occurs within two seconds of the planner's prediction, by
 * forecast horizon. Measured on the bundled arterial and on SUMO's cologne8 scenario.
 */
const CONFIDENCES = {
  adaptive: [
    { withinS: 6, start: 85, end: 80 },
    { withinS: 10, start: 80, end: 70 },
    { withinS: 15, start: 65, end: 50 },
    { withinS: 25, start: 40, end: 30 },
    { withinS: Number.POSITIVE_INFINITY, start: 15, end: 10 },
  ],
  actuated: [
    { withinS: 6, start: 78, end: 80 },
    { withinS: 10, start: 74, end: 65 },
    { withinS: 15, start: 60, end: 42 },
    { withinS: 25, start: 25, end: 16 },
    { withinS: Number.POSITIVE_INFINITY, start: 5, end: 3 },
  ],
} as const;

export const forecastSensorChanges = (
  input: ForecastInput,
  at: number,
): ((group: Group) => Changes) => {
  const { intersection, current, next } = input;
  const last = next ?? current;
  if (!last) return () => ({ start: null, end: null });
  const table = tableWith(intersection, last.stage);
  const stageIndex = table.stages.indexOf(last.stage);
  const endMs = earliestEndMs(input, at);
  const lit = new Set(greenGroupsOf(last.stage));
  const sent = nextGreens(
    computeGreenIntervals(
      intersection,
      next ? [{ current, next }] : [{ current: null, next: last }],
    ),
    at,
  );
  // Actuated and adaptive control are suspended during a preemption.
  const isPreempted = activePreemption(input.calls, at) !== undefined;
  const rollout = isPreempted ? [] : rollOutSensorControl(input, at, endMs);
  const likely = nextGreens(computeGreenIntervals(intersection, rollout), at);
  const latest = isPreempted ? new Map<string, number>() : computeLatestStarts(input, at, table);
  const confidences = CONFIDENCES[sensorControlMode(input) ?? 'adaptive'];
  const estimate = (edge: 'start' | 'end', likelyMs: number | undefined) => ({
    likelyMs: likelyMs ?? null,
    confidence:
      confidences.find(({ withinS }) => (likelyMs ?? 0) - at <= withinS * 1000)?.[edge] ?? 0,
  });
  return (group) => {
    const { id, minGreenS } = group;
    const sentGreen = sent.get(id);
    const isStartSent = next !== null && sentGreen?.fromMs !== undefined;
    const isLit = lit.has(id) && !isStartSent;
    const startMs = endMs + minTimeToGreenMs({ intersection, table, stageIndex }, group, isLit);
    const start: Change = isStartSent
      ? sentChange(sentGreen.fromMs, GREEN_DELAY_MS_MAX)
      : {
          earliestMs: startMs,
          latestMs: isLit ? null : (latest.get(id) ?? null),
          ...estimate('start', likely.get(id)?.fromMs),
        };
    if (sentGreen?.untilMs !== undefined) return { start, end: sentChange(sentGreen.untilMs, 0) };
    const conflictingStartsMs = findConflictingGroups(table, id).flatMap(
      (conflicting) => latest.get(conflicting) ?? [],
    );
    const end: Change = {
      earliestMs: lit.has(id) ? endMs : start.earliestMs + minGreenS * 1000,
      latestMs:
        lit.has(id) && conflictingStartsMs.length > 0 ? Math.min(...conflictingStartsMs) : null,
      ...estimate('end', likely.get(id)?.untilMs),
    };
    return { start, end };
  };
};

/**
 * Returns the forecast for a change that was already sent to the lamp driver and can still be
 * delayed by up to `delayMs`.
 */
const sentChange = (atMs: number, delayMs: number): Change => ({
  earliestMs: atMs,
  latestMs: atMs + delayMs,
  likelyMs: atMs,
  confidence: 100,
});

/** Returns the earliest end time of the last green that was sent to the lamp driver. */
const earliestEndMs = (
  { intersection, current, next, calls }: ForecastInput,
  at: number,
): number => {
  const last = next ?? current;
  if (!last) return at;
  const call = activePreemption(calls, at);
  // A preemption green can be extended but never shortened.
  if (call && isServedBy(last.stage, call)) return last.untilMs;
  return Math.max(
    last.fromMs + minGreenMs(intersection, last.stage) + TIMER_SLACK_MS,
    last.extendedUntilMs ?? 0,
    at + COMMAND_LEAD_MS,
  );
};

/**
 * Returns the stage table used by the adaptive planner. If `stage` is a temporary stage created to
 * serve a call, it is added to the table.
 */
const tableWith = (intersection: Intersection, stage: Stage): StageTable => {
  const table = stageTableOf(intersection);
  if (table.stages.includes(stage)) return table;
  return buildStageTable(intersection, [...table.stages, stage]);
};

interface StagePosition {
  readonly intersection: Intersection;
  readonly table: StageTable;
  /** Index of the last stage that was sent to the lamp driver. */
  readonly stageIndex: number;
}

/**
 * Returns the minimum time until a signal group next turns green, measured from the end of the last
 * stage that was sent to the lamp driver.
 */
const minTimeToGreenMs = (
  { intersection, table: { stages, changeS, minGreenS }, stageIndex }: StagePosition,
  { id, amberS }: Group,
  isLit: boolean,
): number => {
  const from = stages[stageIndex] as Stage;
  const revertS = amberS + RED_REVERT_MS / 1000;
  const candidatesS = stages.map((to, k) => {
    if (k === stageIndex) return Number.POSITIVE_INFINITY;
    const changesS = changeS[stageIndex]?.[k] ?? 0;
    const isServed = greenGroupsOf(to).includes(id);
    if (!isLit) return isServed ? changesS : Number.POSITIVE_INFINITY;
    // A signal group that is currently green must turn red before its next green can start. It
    // turns red in this stage change or in a later one.
    const isContinuing = isServed && findContinuingGroups(intersection, { from, to }).has(id);
    return isServed && !isContinuing
      ? changesS
      : changesS + (minGreenS[k] ?? 0) + (isContinuing ? revertS : 0);
  });
  return Math.min(...candidatesS) * 1000;
};

/** Returns the signal groups that are never green in the same stage as `group`. */
const findConflictingGroups = ({ stages, groups }: StageTable, group: string): string[] => {
  const together = new Set(
    stages
      .map(greenGroupsOf)
      .filter((lit) => lit.includes(group))
      .flat(),
  );
  return [...groups.keys()].filter((id) => !together.has(id));
};
