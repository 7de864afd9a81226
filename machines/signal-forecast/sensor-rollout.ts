/**
 * Predicts the upcoming greens of an intersection under actuated or adaptive control, using the
 * current best plan of the adaptive planner. The planner replans every second, so only the next one
 * or two changes occur as planned.
 *
 * Actuated control has no plan and is forecast with the same planner, because both modes end a
 * green once its queue has discharged. Rejected alternative: simulating the stages in sequence,
 * each until its queue has discharged. That was no more accurate.
 */
import type { Green } from '../intersection-model/stage-sequence.ts';
import { planAhead } from '../signal-control/adaptive-planner.ts';
import { COMMAND_LEAD_MS, changeStage } from '../signal-control/stage-change.ts';
import type { ForecastInput } from './forecast-types.ts';
import type { Transition } from './green-intervals.ts';

/**
 * Returns the stage changes of the adaptive planner's best plan. `earliestEndMs` is the earliest
 * end time of the last green that was sent to the lamp driver.
 */
export const rollOutSensorControl = (
  { intersection, current, next, expected, walks }: ForecastInput,
  at: number,
  earliestEndMs: number,
): Transition[] => {
  const last = next ?? current;
  if (!last || !expected) return [];
  const [first, ...upcoming] = planAhead({ intersection, stage: last.stage, expected, walks });
  const beginMs = Math.max(at, next?.fromMs ?? at) + COMMAND_LEAD_MS;
  const endMs = beginMs + (first?.untilS ?? 0) * 1000;
  let previous: Green = { ...last, untilMs: Math.max(earliestEndMs, endMs) };
  const rollout: Transition[] = next ? [{ current, next: previous }] : [];
  for (const { stage, fromS, untilS } of upcoming) {
    const started = changeStage(intersection, previous, stage, { atMs: previous.untilMs }).next;
    const green = { ...started, untilMs: started.fromMs + (untilS - fromS) * 1000 };
    rollout.push({ current: previous, next: green });
    previous = green;
  }
  return rollout;
};
