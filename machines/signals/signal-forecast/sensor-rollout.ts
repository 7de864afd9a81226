/**
 * Predicts the upcoming greens of an intersection under actuated or adaptive control, using the
 * current best plan of the adaptive planner. The planner replans every second, so only the next one
 * or two changes occur as planned. The rules of adaptive control apply to the first of them.
 *
 * Actuated control has no plan and is forecast with the same planner, because both modes end a
 * green once its queue has discharged. Rejected alternative: simulating the stages in sequence,
 * each until its queue has discharged. That was no more accurate.
 */
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { endWalksAtMinimum } from '../intersection-model/walks.ts';
import { countGatedVehicles } from '../signal-control/adaptive/gated-service.ts';
import { decideStage } from '../signal-control/adaptive/green-rules.ts';
import {
  createUpdate,
  type Update,
  withHistory,
} from '../signal-control/adaptive/sensor-update.ts';
import { type PlannedGreen, planAhead } from '../signal-control/planner/adaptive-planner.ts';
import { changeStage, type StartedGreen } from '../signal-control/stages/stage-change.ts';
import type { ForecastInput } from './forecast-types.ts';

/** Returns the best plan that the rules of adaptive control allow. */
const planWithinRules = (update: Update): PlannedGreen[] => {
  const view = withHistory(update);
  let greens: PlannedGreen[] = [];
  let holdS = 0;
  const { rule } = decideStage(view, (limited) => {
    greens = planAhead(limited);
    holdS = limited.limits?.holdS ?? Number.POSITIVE_INFINITY;
    return greens[1]?.stage ?? null;
  });
  const [first, second] = greens;
  if (rule !== 'gatedService' || !first || !second) return greens;
  const queueS = Math.min(holdS, HEADWAY_S * countGatedVehicles(view, second.stage));
  return greens.with(0, { ...first, untilS: Math.max(first.untilS, queueS) });
};

/** Returns the greens that follow `last` in the adaptive planner's best plan. */
export const rollOutSensorControl = (
  input: ForecastInput,
  last: Green,
  at: number,
): StartedGreen[] => {
  const { intersection, walks, sensorMode } = input;
  const update = createUpdate(input, last, Math.max(at, last.fromMs));
  // The choices of an external controller cannot be predicted.
  if (!update || update.view.expected.requestedStage !== undefined) return [];
  // Actuated control puts no price on its ambers.
  const [first, ...upcoming] =
    sensorMode === 'adaptive'
      ? planWithinRules(update)
      : planAhead({ ...update.view, cycleS: undefined, coordinated: undefined });
  let atMs = update.atMs + (first?.untilS ?? 0) * 1000;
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
