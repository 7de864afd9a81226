/**
 * Computes the upper bound on the time from a preemption call to its green at a single-node
 * intersection. `docs/operate/preemption.md` states the formula and its assumptions.
 *
 * A call cancels every start that road users have not seen yet (`preemption-stage.ts`). In the
 * worst case, a conflicting signal group has just begun its red-amber. It then runs for its minimum
 * green, and one intergreen later the requested signal group turns green.
 */
import {
  type GroupTiming,
  timingTableOf,
} from '../../../machines/signals/intersection-model/timing-table.ts';
import { TIMER_MARGIN_MS } from '../../../machines/signals/signal-control/stages/splits.ts';
import { COMMAND_LEAD_MS } from '../../../machines/signals/signal-control/stages/stage-change.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

/**
 * Returns the worst-case time from when a node receives a preemption call until the requested
 * signal group turns green.
 */
export const preemptionBoundMs = (intersection: Intersection): number => {
  const groups = [...timingTableOf(intersection).groups.values()];
  const longest = (msOf: (group: GroupTiming) => number) => Math.max(...groups.map(msOf));
  const greenMs = longest(({ redAmberMs, minGreenMs }) => redAmberMs + minGreenMs);
  return COMMAND_LEAD_MS + greenMs + TIMER_MARGIN_MS + longest(({ longestMs }) => longestMs);
};
