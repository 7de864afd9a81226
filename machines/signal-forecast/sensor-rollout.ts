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
import { endWalksAtMinimum } from '../intersection-model/walks.ts';
import { planAhead } from '../signal-control/planner/adaptive-planner.ts';
import { findMainStreet } from '../signal-control/stages/splits.ts';
import {
  COMMAND_LEAD_MS,
  changeStage,
  type StartedGreen,
} from '../signal-control/stages/stage-change.ts';
import type { ForecastInput } from './forecast-types.ts';

/** Returns the greens that follow `last` in the adaptive planner's best plan. */
export const rollOutSensorControl = (
  { intersection, plan, expected, walks }: ForecastInput,
  last: Green,
  at: number,
): StartedGreen[] => {
  // The choices of an external controller cannot be predicted.
  if (!expected || expected.requestedStage !== undefined) return [];
  const mainStreet = findMainStreet({ plan, intersection });
  const view = { intersection, stage: last.stage, expected, walks, mainStreet };
  const [first, ...upcoming] = planAhead(view);
  let atMs = Math.max(at, last.fromMs) + COMMAND_LEAD_MS + (first?.untilS ?? 0) * 1000;
  const rollout: StartedGreen[] = [];
  for (const { stage, fromS, untilS } of upcoming) {
    const { next } = changeStage(intersection, rollout.at(-1) ?? last, stage, {
      atMs,
      calls: walks,
    });
    rollout.push({ ...next, times: endWalksAtMinimum(intersection, next, atMs) });
    atMs = next.fromMs + (untilS - fromS) * 1000;
  }
  return rollout;
};
