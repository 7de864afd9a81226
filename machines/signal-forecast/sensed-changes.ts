/**
 * Forecasts the signals of an intersection under sensor control. Changes that were already sent to
 * the lamp driver occur as sent. After them any stage may follow. The earliest time of a change
 * therefore follows from minimum greens, ambers and red clearances, and a latest time is known only
 * for signal groups with waiting traffic.
 */
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import { BACK_RED_MS, keptBy, minGreenMs } from '../intersection-model/stage-sequence.ts';
import { buildStageTable, type StageTable, stageTableOf } from '../signal-control/planner-input.ts';
import { standingPreemption } from '../signal-control/preemption-calls.ts';
import { GREEN_DELAY_MS_MAX, SLACK_MS, sensorControl } from '../signal-control/sensor-control.ts';
import { AT_ONCE_MS, isServedBy } from '../signal-control/stage-choice.ts';
import { litSpans, nextGreens } from './lit-spans.ts';
import { latestStarts } from './longest-waits.ts';
import { sensedCourse } from './sensed-course.ts';
import type { Change, Changes, Situation } from './situation.ts';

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

export const sensedChanges = (situation: Situation, at: number): ((group: Group) => Changes) => {
  const { intersection, now, next } = situation;
  const last = next ?? now;
  if (!last) return () => ({ start: null, end: null });
  const table = tableWith(intersection, last.stage);
  const stageIndex = table.stages.indexOf(last.stage);
  const endMs = earliestEndMs(situation, at);
  const lit = new Set(litBy(last.stage));
  const sent = nextGreens(
    litSpans(intersection, next ? [{ now, next }] : [{ now: null, next: last }]),
    at,
  );
  // Sensor control is suspended during a preemption.
  const isCalled = standingPreemption(situation.calls, at) !== undefined;
  const course = isCalled ? [] : sensedCourse(situation, at, endMs);
  const likely = nextGreens(litSpans(intersection, course), at);
  const latest = isCalled ? new Map<string, number>() : latestStarts(situation, at, table);
  const confidences = CONFIDENCES[sensorControl(situation) ?? 'adaptive'];
  const guess = (what: 'start' | 'end', likelyMs: number | undefined) => ({
    likelyMs: likelyMs ?? null,
    confidence:
      confidences.find(({ withinS }) => (likelyMs ?? 0) - at <= withinS * 1000)?.[what] ?? 0,
  });
  return (group) => {
    const { id, minGreenS } = group;
    const own = sent.get(id);
    const isStartSent = next !== null && own?.fromMs !== undefined;
    const isLit = lit.has(id) && !isStartSent;
    const startMs = endMs + soonestStartMs({ intersection, table, stageIndex }, group, isLit);
    const start: Change = isStartSent
      ? sentChange(own.fromMs, GREEN_DELAY_MS_MAX)
      : {
          earliestMs: startMs,
          latestMs: isLit ? null : (latest.get(id) ?? null),
          ...guess('start', likely.get(id)?.fromMs),
        };
    if (own?.untilMs !== undefined) return { start, end: sentChange(own.untilMs, 0) };
    const rivalsMs = rivalsOf(table, id).flatMap((rival) => latest.get(rival) ?? []);
    const end: Change = {
      earliestMs: lit.has(id) ? endMs : start.earliestMs + minGreenS * 1000,
      latestMs: lit.has(id) && rivalsMs.length > 0 ? Math.min(...rivalsMs) : null,
      ...guess('end', likely.get(id)?.untilMs),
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
const earliestEndMs = ({ intersection, now, next, calls }: Situation, at: number): number => {
  const last = next ?? now;
  if (!last) return at;
  const call = standingPreemption(calls, at);
  // A preemption green can be extended but never shortened.
  if (call && isServedBy(last.stage, call)) return last.untilMs;
  return Math.max(
    last.fromMs + minGreenMs(intersection, last.stage) + SLACK_MS,
    last.extendedUntilMs ?? 0,
    at + AT_ONCE_MS,
  );
};

/** Returns the stage table, extended by `stage` if that is an ad hoc stage created for a call. */
const tableWith = (intersection: Intersection, stage: Stage): StageTable => {
  const table = stageTableOf(intersection);
  if (table.stages.includes(stage)) return table;
  return buildStageTable(intersection, [...table.stages, stage]);
};

interface Place {
  readonly intersection: Intersection;
  readonly table: StageTable;
  /** Index of the last stage that was sent to the lamp driver. */
  readonly stageIndex: number;
}

/**
 * Returns the minimum time from the end of the last stage sent to the next start of a signal
 * group's green.
 */
const soonestStartMs = (
  { intersection, table: { stages, changeS, minGreenS }, stageIndex }: Place,
  { id, amberS }: Group,
  isLit: boolean,
): number => {
  const from = stages[stageIndex] as Stage;
  const backS = amberS + BACK_RED_MS / 1000;
  const soonestS = stages.map((to, k) => {
    if (k === stageIndex) return Number.POSITIVE_INFINITY;
    const changesS = changeS[stageIndex]?.[k] ?? 0;
    const isIn = litBy(to).includes(id);
    if (!isLit) return isIn ? changesS : Number.POSITIVE_INFINITY;
    // A signal group that is green must first turn red, either in this stage change or in a later
    // one.
    const isKept = isIn && keptBy(intersection, { from, to }).has(id);
    return isIn && !isKept ? changesS : changesS + (minGreenS[k] ?? 0) + (isKept ? backS : 0);
  });
  return Math.min(...soonestS) * 1000;
};

/** Returns the signal groups that are never green in the same stage as `group`. */
const rivalsOf = ({ stages, groups }: StageTable, group: string): string[] => {
  const together = new Set(
    stages
      .map(litBy)
      .filter((lit) => lit.includes(group))
      .flat(),
  );
  return [...groups.keys()].filter((id) => !together.has(id));
};
