/**
 * Lets an external controller take the place of the adaptive planner. The controller names a stage
 * in a sensor frame (`requestedStage`). Pure helper functions for `sensor-control.ts`.
 *
 * A request only selects the stage. The change is timed and checked against the waiting limit like
 * any decision of the planner, so the controller need not be trusted. A request expires with its
 * frame: the planner resumes at the first frame without one, and the plan if the frames stop.
 */

import type { Stage } from '../../../protocol/district/district.ts';
import { maxGreenMs } from '../../intersection-model/stage-sequence.ts';
import { findNextCalledStage } from '../actuated/actuation.ts';
import { planNextStage } from '../planner/adaptive-planner.ts';
import type { GreenLimits, TrafficView } from '../planner/planner-input.ts';
import { stageTableOf } from '../planner/stage-table.ts';

/** Returns the stage that the latest sensor frame requests, if the intersection has that stage. */
export const findRequestedStage = ({
  intersection,
  expected,
}: Pick<TrafficView, 'intersection'> & {
  readonly expected?: TrafficView['expected'] | null;
}): Stage | undefined => {
  const requested = expected?.requestedStage;
  if (requested === undefined) return undefined;
  return stageTableOf(intersection).stages.find(({ id }) => id === requested);
};

/**
 * Returns the stage to switch to now under adaptive control, or null to extend the current green,
 * which has lasted `greenMs`. Long waits and transit priority take precedence over a request.
 */
export const chooseAdaptiveStage = (view: TrafficView, greenMs: number): Stage | null => {
  const { intersection, stage, expected, transit = [], limits } = view;
  const requested = findRequestedStage(view);
  if (!requested || expected.overdue.length > 0 || transit.length > 0) return planNextStage(view);
  if (limits) return followWithinLimits(view, requested, limits);
  if (requested.id !== stage.id) return requested;
  return greenMs >= maxGreenMs(intersection, stage) ? findNextCalledStage(view) : null;
};

/** Follows a request if the limits allow it. Otherwise the planner chooses among the next stages. */
const followWithinLimits = (
  view: TrafficView,
  requested: Stage,
  { holdS, next }: GreenLimits,
): Stage | null => {
  if (requested.id === view.stage.id && holdS > 0) return null;
  const allowed = next.find(({ id }) => id === requested.id);
  return allowed ?? planNextStage({ ...view, limits: { holdS: 0, next } });
};
