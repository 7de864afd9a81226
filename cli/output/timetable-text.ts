/** Formats the timetable that `greenwave timetable` shows. */

import type { Timetable } from '../../protocol/district/plan-timetable.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { formatTimetableRows } from '../../runtime/operator/timetable-rows.ts';

export const formatTimetable = (timetable: Timetable | undefined, { plans }: District): string => {
  const head = ['days', 'from', 'plan'];
  const rows: TableRow[] = [];
  if (timetable) {
    rows.push(...formatTimetableRows(timetable));
    return formatTable(head, rows);
  }
  const scheduled = plans.flatMap(({ id, hours }) => (hours ? [{ id, hours }] : []));
  for (const { id, hours } of scheduled) {
    rows.push([hours.days?.join(',') ?? 'daily', `${hours.from} to ${hours.to}`, id]);
  }
  const heading = 'The hours in the district file apply.';
  return scheduled.length > 0
    ? `${heading}\n${formatTable(head, rows)}`
    : `${heading} No plan has scheduled hours, so the leader selects the plan.`;
};
