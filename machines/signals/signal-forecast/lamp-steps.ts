/** Lists the successive lamp states of each signal group, as receivers of SPaT distinguish them. */
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { ForecastState } from '../../../protocol/cabinet/state-forecast.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import { mapGreenTimes } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { buildTimelines } from '../intersection-model/timelines.ts';
import type { Change } from './forecast-types.ts';
import { mergeGreenTimes } from './green-intervals.ts';

/** Stands for "never" in a timeline, which needs finite times. */
const FAR_MS = 1e15;
/** A forecast covers this period around its time, because lamps and readers can be late. */
const WINDOW = { beforeMs: 500, afterMs: 2500 };

export interface LampStep {
  readonly lamp: Lamp;
  readonly fromMs: number;
  /** Infinite if no end is scheduled. Only the last step has no end. */
  readonly untilMs: number;
}

/** Converts a timeline. Its last red has no end, and a flashing green joins the green before it. */
export const toLampSteps = (timeline: ShowLampsRequest['timelines'][string]): LampStep[] => {
  const steps: LampStep[] = [];
  for (const [k, { lamp, untilMs: endMs }] of timeline.entries()) {
    const previous = steps.at(-1);
    const untilMs = endMs > FAR_MS / 2 || k === timeline.length - 1 ? Infinity : endMs;
    if (previous && (lamp === previous.lamp || lamp === 'flashingGreen')) {
      steps[steps.length - 1] = { ...previous, untilMs };
    } else steps.push({ lamp, fromMs: previous?.untilMs ?? -Infinity, untilMs });
    if (untilMs === Infinity) break;
  }
  return steps;
};

/** Returns the steps that a series of stages schedules for each signal group. */
export const scheduleLampSteps = (
  intersection: Intersection,
  series: readonly Pick<Green, 'times'>[],
): ReadonlyMap<string, readonly LampStep[]> => {
  const times = mapGreenTimes(Object.fromEntries(mergeGreenTimes(series)), (greens) =>
    greens.map((green) => ({ ...green, untilMs: green.untilMs ?? FAR_MS })),
  );
  const timelines = buildTimelines(intersection, times, { fromMs: -Infinity, untilMs: 2 * FAR_MS });
  return new Map(Object.entries(timelines).map(([group, steps]) => [group, toLampSteps(steps)]));
};

/** Returns the steps that a reader of a forecast made at `at` may need. */
export const selectNearSteps = (steps: readonly LampStep[], at: number): LampStep[] =>
  steps.filter(
    ({ fromMs, untilMs }) => untilMs > at - WINDOW.beforeMs && fromMs < at + WINDOW.afterMs,
  );

/** Converts a step and the forecast of its end to the published form. */
export const toForecastState = (
  { lamp, fromMs, untilMs }: LampStep,
  { earliestMs, latestMs, likelyMs, confidence }: Change,
  at: number,
): ForecastState => {
  const hasDuration =
    (lamp === 'amber' || lamp === 'redAmber') && Number.isFinite(untilMs - fromMs);
  return {
    lamp,
    earliestMs: Math.round(earliestMs - at),
    ...(latestMs !== null && { latestMs: Math.round(latestMs - at) }),
    ...(likelyMs !== null && { likelyMs: Math.round(likelyMs - at), confidence }),
    ...(hasDuration && { durationMs: Math.round(untilMs - fromMs) }),
  };
};
