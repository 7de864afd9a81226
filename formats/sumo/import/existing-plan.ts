/** Builds the plan in which the dual-ring programs of a network keep their actuated coordination. */
import {
  assemblePlan,
  existingTimingOf,
} from '../../../machines/signals/signal-control/plans/existing-timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { Warning } from '../../import/imported-district.ts';
import type { Coordination } from './ring-controller.ts';

/** Every intersection gets the cycle, offset and splits of its program. */
export const buildExistingPlan = (
  intersections: readonly Intersection[],
  coordinations: ReadonlyMap<string, Coordination>,
): { readonly plan?: Plan; readonly warnings: Warning[] } => {
  if (coordinations.size === 0) return { warnings: [] };
  const timings = intersections.flatMap((intersection) => {
    const timing = existingTimingOf(intersection);
    return timing ? [{ ...timing, ...coordinations.get(timing.id) }] : [];
  });
  const warnings = [...coordinations.keys()]
    .filter((id) => !timings.some((timing) => timing.id === id))
    .map((place) => ({
      place,
      message: 'has splits that no plan can hold, and loses its coordination',
    }));
  return timings.length > 0 ? { plan: assemblePlan('existing', timings), warnings } : { warnings };
};
