/** Selects the counted hours that describe the traffic of a normal working day today. */
import { DAY_MS } from './count-dates.ts';
import type { DayHour } from './counted-hours.ts';

/** Days that are this far apart, with no counted day between them, belong to different counts. */
const RECOUNT_GAP_MS = 7 * DAY_MS;
const WEEKEND = ['Saturday', 'Sunday'];
const BESIDE_WEEKEND = ['Monday', 'Friday'];

type Hours = readonly DayHour[];

const selectByNode = (hours: Hours, select: (own: Hours) => Hours): Hours =>
  [...Map.groupBy(hours, ({ node }) => node).values()].flatMap(select);

/** Omits the hours of these weekdays, except at a node that has no others. */
const avoidWeekdays = (hours: Hours, weekdays: readonly string[]): Hours =>
  selectByNode(hours, (own) => {
    const others = own.filter(({ days: [day] }) => !weekdays.includes(day?.weekday ?? ''));
    return others.length > 0 ? others : own;
  });

/** Returns NaN for a day without a date, which therefore neither replaces nor is replaced. */
const parseDayMs = ({ days: [day] }: DayHour): number => Date.parse(day?.iso ?? '');

/**
 * Omits each hour that overlaps a later count of its node. For example, a recount of the morning
 * replaces the older morning, but not the older evening.
 */
export const omitRecounted = (hours: Hours): Hours =>
  selectByNode(hours, (own) => {
    const daysMs = [...new Set(own.map(parseDayMs))].filter(Number.isFinite).sort((a, b) => a - b);
    const startsMs = daysMs.filter((ms, k) => ms - (daysMs[k - 1] ?? ms) >= RECOUNT_GAP_MS);
    const newestMs = new Map<number, number>();
    for (const hour of own) {
      const startMs = startsMs.findLast((ms) => ms <= parseDayMs(hour)) ?? 0;
      newestMs.set(hour.minute, Math.max(startMs, newestMs.get(hour.minute) ?? 0));
    }
    const recounts = [...newestMs];
    return own.filter((hour) => {
      const dayMs = parseDayMs(hour);
      return !recounts.some(([minute, ms]) => ms > dayMs && Math.abs(minute - hour.minute) < 60);
    });
  });

/** Returns Tuesday to Thursday of each node's latest weekday count, or the nearest that it has. */
export const selectTypicalHours = (hours: Hours): Hours =>
  avoidWeekdays(omitRecounted(avoidWeekdays(hours, WEEKEND)), BESIDE_WEEKEND);
