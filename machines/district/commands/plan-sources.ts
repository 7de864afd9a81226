/** The sources from which a node selects plans. */
import { agreedPlansOf, type PlanFields } from '../../../protocol/district/log/agreed-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';
import { resolveSchedule } from '../../../protocol/district/schedule.ts';
import { memoise } from '../../../protocol/memoise.ts';

/** The plans and the schedule of a node's district file. */
export interface PlanFile extends PlanFields {
  /** The ids of the file's intersections. */
  readonly intersections?: readonly string[] | undefined;
}

/** The plans in force, in the form from which a node selects one. */
export interface ResolvedPlans {
  /** The plans, with the schedule in force as their `hours` (`resolveSchedule`). */
  readonly filed: readonly ConfiguredPlan[];
  /** All plans, including those that a timetable has dropped from `filed`. */
  readonly configuredPlans?: readonly ConfiguredPlan[];
  /** The ids of the intersections in the plans' file, which the district may have outgrown. */
  readonly filedIntersections?: readonly string[] | undefined;
  readonly holidays?: readonly string[] | undefined;
}

export interface PlanSources extends ResolvedPlans {
  readonly state: State;
}

/** Copies the fields of a `PlanFile` from a larger object. */
export const readPlanFile = ({ plans, timetable, holidays, intersections }: PlanFile) => ({
  plans: [...(plans ?? [])],
  ...(timetable && { timetable }),
  ...(holidays && { holidays: [...holidays] }),
  ...(intersections && { intersections: [...intersections] }),
});

export const toPlanFile = (
  district: PlanFields & { readonly intersections?: readonly { readonly id: string }[] },
) => readPlanFile({ ...district, intersections: district.intersections?.map(({ id }) => id) });

const scheduleOf = memoise((plans: PlanFields) => resolveSchedule(plans));

/** Returns the agreed plans. `file` counts only until the district has loaded them. */
export const resolvePlans = (state: State, file: PlanFile): ResolvedPlans => {
  const agreed = agreedPlansOf(state, file);
  return {
    filed: scheduleOf(agreed),
    configuredPlans: agreed.plans,
    filedIntersections: (state.planSet?.digest ? state.planSet : file).intersections,
    holidays: agreed.holidays,
  };
};
