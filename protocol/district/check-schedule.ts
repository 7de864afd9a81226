/** Validates the timetable of a district file against itself and against the file's plans. */
import { WEEKDAYS } from './calendar.ts';
import { findDuplicateIndexes, type Report } from './check-intersection.ts';
import type { DistrictFile } from './district.ts';

export const reportTimetable = ({ timetable, plans = [] }: DistrictFile, report: Report): void => {
  if (!timetable) return;
  const { week, tables } = timetable;
  const ids = plans.map(({ id }) => id);
  week.forEach((number, day) => {
    if (number !== 0 && !tables.some((table) => table.number === number))
      report(['timetable', 'week', day], `no table ${number}; write 0 for a day without changes`);
  });
  for (const t of findDuplicateIndexes(tables.map(({ number }) => `${number}`)))
    report(['timetable', 'tables', t, 'number'], `duplicate number ${tables[t]?.number}`);
  tables.forEach(({ switches }, t) => {
    const path = ['timetable', 'tables', t, 'switches'];
    for (const s of findDuplicateIndexes(switches.map(({ minute }) => `${minute}`)))
      report([...path, s, 'minute'], 'another plan starts in the same minute');
    switches.forEach(({ plan }, s) => {
      if (plan !== undefined && !ids.includes(plan))
        report([...path, s, 'plan'], `no plan ${plan}; the file has ${ids.join(', ') || 'none'}`);
    });
  });
  plans.forEach(({ hours }, k) => {
    if (hours && (hours.days?.some((day) => WEEKDAYS.includes(day)) ?? true)) {
      report(
        ['plans', k, 'hours'],
        'apply on ordinary days, which the timetable schedules; start the plan in the timetable instead',
      );
    }
  });
};
