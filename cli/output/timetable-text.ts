/** Formats the timetable that `greenwave timetable` shows. */

import { operatorPlanOf } from '../../machines/district/commands/plan-ids.ts';
import { findTimingProblem } from '../../machines/signals/coordination/configured-plans.ts';
import type { State } from '../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../protocol/district/log/roster.ts';
import { followsPlan } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { listScheduledPlans, resolveSchedule } from '../../protocol/district/schedule.ts';
import { formatUncoordinated, listUncoordinated } from '../../protocol/district/schedule-status.ts';
import { formatTimetableRows } from '../../runtime/district/operator/timetable-rows.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';

/** Returns the result of `--json`, and the text. */
export const describeTimetable = (state: State, district: District) => {
  const scheduled = listScheduledPlans(resolveSchedule(district, state.timetable));
  const intersections = scheduled.length > 0 ? intersectionsOf(state) : [];
  const uncoordinated = listUncoordinated(intersections);
  const untimed = scheduled.flatMap((plan) => {
    const lacking = intersections.filter((one) => followsPlan(one) && findTimingProblem(plan, one));
    const ids = lacking.map(({ id }) => id).join(', ');
    return lacking.length > 0
      ? `${ids}: the plan ${plan.id} of this district file has no valid timing.`
      : [];
  });
  const operatorPlan = operatorPlanOf(state);
  const lines = [
    formatSchedule(state, district),
    ...(operatorPlan
      ? [`An operator has set the plan ${operatorPlan.id}, which takes precedence.`]
      : []),
    ...formatUncoordinated(uncoordinated),
    ...untimed,
  ];
  const result = {
    timetable: state.timetable ?? null,
    ...(district.timetable && { fileTimetable: district.timetable }),
    ...(uncoordinated.length > 0 && { uncoordinated }),
  };
  return { result, text: lines.join('\n') };
};

const formatSchedule = (state: State, district: District): string => {
  const timetable = state.timetable ?? district.timetable;
  // Without its periods, a timetable leaves only the `hours` that still apply beside it.
  const plans = resolveSchedule(district, timetable && { ...timetable, tables: [] });
  const rows: TableRow[] = [
    ...(timetable ? formatTimetableRows(timetable) : []),
    ...plans.flatMap(({ id, hours }) =>
      hours ? [[hours.days?.join(',') ?? 'daily', `${hours.from} to ${hours.to}`, id]] : [],
    ),
  ];
  const table = formatTable(['days', 'from', 'plan'], rows);
  if (state.timetable) return table;
  if (timetable)
    return `The timetable in the leader’s district file applies. This host’s file has:\n${table}`;
  const heading = 'The hours in the leader’s district file apply.';
  return rows.length > 0
    ? `${heading} This host’s file has:\n${table}`
    : `${heading} This host’s file has none, which lets the leader select the plan.`;
};
