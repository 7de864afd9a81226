/**
 * Computes the upper bound on the time from a preemption call to its green at a single-node
 * intersection. `docs/traffic-control.md` states the formula and its assumptions.
 *
 * In the worst case, the call arrives just after the controller has committed to the next stage
 * change. That change cannot be redirected, because a conflicting signal group stays green during
 * it (`redirectChange` in `stage-choice.ts`). The change completes, the new stage runs for its
 * minimum green, and a second stage change gives green to the requested signal group.
 */
import { RED_REVERT_MS } from '../../../machines/intersection-model/stage-sequence.ts';
import { TIMER_MARGIN_MS } from '../../../machines/signal-control/splits.ts';
import { COMMAND_LEAD_MS } from '../../../machines/signal-control/stage-change.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';

/**
 * Returns the worst-case time from when a node receives a preemption call until the requested
 * signal group turns green.
 */
export const preemptionBoundMs = ({ groups }: Pick<Intersection, 'groups'>): number => {
  const longestMs = (seconds: (group: Group) => number) => 1000 * Math.max(...groups.map(seconds));
  const changeMs =
    longestMs(
      ({ amberS, redClearanceS }) => amberS + Math.max(redClearanceS, RED_REVERT_MS / 1000),
    ) + longestMs(({ redAmberS = 0 }) => redAmberS);
  const minGreenMs = longestMs(({ minGreenS }) => minGreenS) + TIMER_MARGIN_MS;
  return COMMAND_LEAD_MS + changeMs + minGreenMs + changeMs;
};
