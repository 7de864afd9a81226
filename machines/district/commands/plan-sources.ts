/** The sources from which a node selects plans. */
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan } from '../../../protocol/district/plan.ts';

/** What a node knows about plans from its district file and from the log. */
export interface PlanSources {
  /** The plans of the file, with the schedule in force as their `hours` (`resolveSchedule`). */
  readonly filed: readonly ConfiguredPlan[];
  /** The ids of the file's intersections, which the district may have outgrown. */
  readonly filedIntersections?: readonly string[] | undefined;
  readonly state: State;
}
