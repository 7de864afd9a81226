/** Formats the timetable that `greenwave timetable` shows. */

import { operatorPlanOf } from '../../machines/district/commands/plan-ids.ts';
import { findTimingProblem } from '../../machines/signals/coordination/configured-plans.ts';
import type { State } from '../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../protocol/district/log/roster.ts';
import { followsPlan } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { listScheduledPlans, resolveSchedule } from '../../protocol/district/schedule.ts';
import { formatUncoordinated, listUncoordinated } from '../../protocol/district/schedule-status.ts';
import { readAgreedPlans } from '../../runtime/district/operator/plan-proposal.ts';
import { listScheduleRows } from '../../runtime/district/operator/timetable-rows.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';

/** Returns the result of `--json`, and the text. */
export const describeTimetable = (state: State, district: District) => {
  const agreed = readAgreedPlans({ state, district });
  const scheduled = listScheduledPlans(resolveSchedule(agreed, state.timetable));
  const intersections = scheduled.length > 0 ? intersectionsOf(state) : [];
  const uncoordinated = listUncoordinated(intersections);
  const untimed = scheduled.flatMap((plan) => {
    const lacking = intersections.filter((one) => followsPlan(one) && findTimingProblem(plan, one));
    const ids = lacking.map(({ id }) => id).join(', ');
    return lacking.length > 0 ? `${ids}: the plan ${plan.id} has no valid timing.` : [];
  });
  const schedule = listScheduleRows(agreed);
  const rows = schedule.map(({ days, time, plan }) => [days, time, plan]);
  const lines = [
    rows.length > 0
      ? formatTable(['days', 'from', 'plan'], rows)
      : 'The district has no schedule, which lets the leader select the plan.',
    ...formatPrecedence(state),
    ...formatUncoordinated(uncoordinated),
    ...untimed,
  ];
  const result = {
    timetable: state.timetable ?? null,
    schedule,
    ...(district.timetable && { fileTimetable: district.timetable }),
    ...(uncoordinated.length > 0 && { uncoordinated }),
  };
  return { result, text: lines.join('\n') };
};

/** Returns a line if a plan that runs by hand suspends the schedule. */
export const formatPrecedence = (state: State): string[] => {
  const plan = operatorPlanOf(state);
  if (!plan) return [];
  return [
    `The plan ${plan.id} runs by hand, and takes precedence. \`greenwave plan --automatic\` resumes the schedule.`,
  ];
};
