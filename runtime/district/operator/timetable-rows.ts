/**
 * Converts between a timetable and its rows of days, time and plan, such as `mon-fri 07:00 rush`.
 */

import { type Plan, TIME_OF_DAY_PATTERN } from '../../../protocol/district/plan.ts';
import type { Switch, Timetable } from '../../../protocol/district/plan-timetable.ts';
import { resolveSchedule, type ScheduleSource } from '../../../protocol/district/schedule.ts';
import { OperatorError } from '../../files/operator-error.ts';

const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
/** The placeholder for "no fixed plan", which lets the leader select one. */
export const AUTOMATIC_PLAN = '-';

/** Parses a list of days such as `mon-fri,sun` into indexes, where Monday is 0. */
const parseDays = (text: string): number[] => {
  if (text === 'daily') return DAYS.map((_, day) => day);
  return text.split(',').flatMap((part) => {
    const [first = -1, last = first] = part.split('-').map((day) => DAYS.indexOf(day));
    if (first < 0 || last < 0) {
      throw new OperatorError(
        `"${text}" is not a valid list of days: use mon, tue, wed, thu, fri, sat or sun, ` +
          'a range such as mon-fri, a list such as sat,sun, or daily',
      );
    }
    const count = ((last - first + 7) % 7) + 1;
    return Array.from({ length: count }, (_, k) => (first + k) % 7);
  });
};

interface Row extends Switch {
  readonly days: readonly number[];
}

/** Parses a timetable row such as `mon-fri 07:00 rush`. */
const parseRow = (text: string, plans: readonly string[] | undefined): Row => {
  const [, days = '', time = '', plan] = /^(\S+)\s+(\S+)\s+(.+)$/.exec(text.trim()) ?? [];
  // The name of a plan may contain spaces.
  const hasMoreWords = plan !== undefined && /\s/.test(plan) && plans?.includes(plan) === false;
  if (plan === undefined || hasMoreWords || !new RegExp(TIME_OF_DAY_PATTERN).test(time)) {
    throw new OperatorError(
      `"${text}" is not a valid row: expected days, time and plan, such as "mon-fri 07:00 rush"`,
    );
  }
  if (plan !== AUTOMATIC_PLAN && plans && !plans.includes(plan)) {
    const choices = plans.length > 0 ? `has ${plans.join(', ')}` : 'has none';
    throw new OperatorError(`unknown plan ${plan}; the district file ${choices}`);
  }
  const minute = Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
  return { days: parseDays(days.toLowerCase()), minute, ...(plan !== AUTOMATIC_PLAN && { plan }) };
};

/** Builds a timetable from rows. Days with identical schedules share one day plan. Names are checked only against `plans`. */
export const parseTimetable = (
  texts: readonly string[],
  { plans }: { readonly plans?: readonly Pick<Plan, 'id'>[] } = {},
): Timetable => {
  const ids = plans?.map(({ id }) => id);
  const rows = texts.map((text) => parseRow(text, ids));
  const byDay = DAYS.map((name, day) => {
    const dayRows = rows.filter(({ days }) => days.includes(day));
    const minutes = dayRows.map(({ minute }) => minute);
    const duplicate = minutes.find((minute, k) => minutes.indexOf(minute) !== k);
    if (duplicate !== undefined) {
      throw new OperatorError(`two plans start on ${name} at ${formatTimeOfDay(duplicate)}`);
    }
    const switches = dayRows.map(({ days: _, ...change }) => change);
    return JSON.stringify(switches.sort((a, b) => a.minute - b.minute));
  });
  const distinctTables = [...new Set(byDay)].filter((text) => text !== '[]');
  return {
    week: byDay.map((text) => distinctTables.indexOf(text) + 1),
    tables: distinctTables.map((text, k) => ({
      number: k + 1,
      switches: JSON.parse(text) as Switch[],
    })),
  };
};

export const formatTimeOfDay = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0')).join(':');

/** Formats a timetable as rows of days, time and plan. */
export const formatTimetableRows = ({ week, tables }: Timetable): [string, string, string][] =>
  tables.flatMap(({ number, switches }): [string, string, string][] => {
    const days = DAYS.filter((_, day) => week[day] === number).join(',');
    if (days === '') return [];
    const text = days === DAYS.join(',') ? 'daily' : days;
    return switches.map(({ minute, plan = AUTOMATIC_PLAN }) => [
      text,
      formatTimeOfDay(minute),
      plan,
    ]);
  });

export interface ScheduleRow {
  readonly days: string;
  /** The start, such as `07:00`, or a plan's `hours`, such as `07:00 to 09:00`. */
  readonly time: string;
  readonly plan: string;
}

/** Lists the rows of a timetable, and the `hours` of plans that apply beside it. */
export const listScheduleRows = ({ plans, timetable }: ScheduleSource): ScheduleRow[] => [
  ...(timetable ? formatTimetableRows(timetable) : []).map(([days, time, plan]) => ({
    days,
    time,
    plan,
  })),
  // Without its periods, a timetable leaves only the `hours` that still apply.
  ...resolveSchedule({ plans }, timetable && { ...timetable, tables: [] }).flatMap(
    ({ id, hours }) =>
      hours
        ? { days: hours.days?.join(',') ?? 'daily', time: `${hours.from} to ${hours.to}`, plan: id }
        : [],
  ),
];
