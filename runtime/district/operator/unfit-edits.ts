/**
 * Finds the timings that commands have set, and that a new description of their signal would not fit.
 * The district file lacks them, so its own check cannot.
 */
import { canonicalJson } from '../../../protocol/digest.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { describeShortWindow, listGreenWindows } from '../../../protocol/district/plan-windows.ts';

const TOLERANCE_S = 1e-6;

const findProblem = (
  description: Intersection,
  timing: IntersectionPlan & { readonly cycleS: number },
): string | undefined => {
  const plan = { id: 'edited', cycleS: timing.cycleS, intersections: [timing] };
  const [problem] = checkPlan(plan, [description]);
  if (problem) return problem.message;
  // Under actuated coordination such a plan is valid, but the next phase would start late.
  const short = listGreenWindows(description, timing).find(
    ({ group, lengthS, requiredS }) =>
      group.kind !== 'pedestrian' && lengthS < requiredS - TOLERANCE_S,
  );
  return short && describeShortWindow(short, timing);
};

/** A timing for other stages cannot be corrected beforehand. The files' next load replaces it. */
export const listUnfitEdits = (state: State, agreed: Intersection, next: Intersection): string[] =>
  (state.planSet?.settings ?? []).flatMap((setting) => {
    if (setting.kind !== 'timing' || setting.intersection !== next.id) return [];
    if (!setting.isEdited || !setting.value || !hasSameStages(agreed, next)) return [];
    const timing = { ...setting.value, id: next.id };
    const problem = findProblem(agreed, timing) ? undefined : findProblem(next, timing);
    return problem
      ? `the plan ${setting.plan}, as a command has set it, would not fit: ${problem}; first change that split with greenwave plan`
      : [];
  });

const hasSameStages = (a: Intersection, b: Intersection): boolean =>
  canonicalJson(a.stages) === canonicalJson(b.stages);
