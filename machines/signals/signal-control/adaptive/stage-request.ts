/**
 * Lets an external controller take the place of the adaptive planner. The controller names a stage
 * in a sensor frame (`requestedStage`). Pure helper functions for `green-rules.ts`.
 *
 * A request only selects the stage. The change is timed and checked against the waiting limit like
 * any decision of the planner, so the controller need not be trusted. A request expires with its
 * frame: the planner resumes at the first frame without one, and the plan if the frames stop.
 */

import type { Stage } from '../../../../protocol/district/district.ts';
import { maxGreenMs } from '../../intersection-model/stage-sequence.ts';
import { findNextCalledStage } from '../actuated/actuation.ts';
import type { TrafficView } from '../planner/planner-input.ts';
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

/** True if maximum greens, the stage order and dilemma zones bind whoever chooses the stage. */
export const isLimited = (view: TrafficView): boolean =>
  view.intersection.limitsRequests === true || !findRequestedStage(view);

/**
 * Returns the stage to which a request leads now, or null to extend the current green, which has
 * lasted `greenMs`. A request without limits still cannot hold a stage beyond its longest green.
 */
export const followRequest = (
  view: TrafficView,
  requested: Stage,
  greenMs: number,
): Stage | null => {
  const { intersection, stage } = view;
  if (requested.id !== stage.id) return requested;
  return !isLimited(view) && greenMs >= maxGreenMs(intersection, stage)
    ? findNextCalledStage(view)
    : null;
};
