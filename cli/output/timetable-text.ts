/** Formats the timetable that `greenwave timetable` shows. */

import Table from 'cli-table3';
import type { Timetable } from '../../protocol/cluster/timetable.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatTimetableRows } from '../../runtime/operator/timetable-rows.ts';

export const formatTimetable = (timetable: Timetable | undefined, { plans }: District): string => {
  const table = new Table({ head: ['days', 'from', 'plan'], style: { head: [], border: [] } });
  if (timetable) {
    table.push(...formatTimetableRows(timetable));
    return `${table}`;
  }
  const scheduled = plans.flatMap(({ id, hours }) => (hours ? [{ id, hours }] : []));
  for (const { id, hours } of scheduled) {
    table.push([hours.days?.join(',') ?? 'daily', `${hours.from} to ${hours.to}`, id]);
  }
  const heading = 'The hours in the district file apply.';
  return scheduled.length > 0
    ? `${heading}\n${table}`
    : `${heading} No plan has scheduled hours, so the leader selects the plan.`;
};
