/** Formats the timetable that `greenwave timetable` shows. */

import Table from 'cli-table3';
import type { Timetable } from '../../protocol/cluster/timetable.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { rowsOf } from '../../runtime/operator/timetable-rows.ts';

export const timetableText = (timetable: Timetable | undefined, { plans }: District): string => {
  const table = new Table({ head: ['days', 'from', 'plan'], style: { head: [], border: [] } });
  if (timetable) {
    table.push(...rowsOf(timetable));
    return `${table}`;
  }
  const timed = plans.flatMap(({ id, hours }) => (hours ? [{ id, hours }] : []));
  for (const { id, hours } of timed) {
    table.push([hours.days?.join(',') ?? 'daily', `${hours.from} to ${hours.to}`, id]);
  }
  const own = 'The hours in the district file apply.';
  return timed.length > 0
    ? `${own}\n${table}`
    : `${own} No plan has scheduled hours, so the leader selects the plan.`;
};
