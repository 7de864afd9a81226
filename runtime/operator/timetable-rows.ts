/**
 * Converts between a timetable and its rows of days, time and plan, such as `mon-fri 07:00 rush`.
 */

import type { Switch, Timetable } from '../../protocol/cluster/timetable.ts';
import { HOUR } from '../../protocol/district/plan.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../files/operator-error.ts';

const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
/** The placeholder for "no fixed plan", which lets the leader select one. */
export const LEADER = '-';

/** Parses a list of days such as `mon-fri,sun` into indexes, where Monday is 0. */
const daysIn = (text: string): number[] => {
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
const readRow = (text: string, plans: readonly string[]): Row => {
  const [days = '', time = '', plan, ...more] = text.trim().split(/\s+/);
  if (plan === undefined || more.length > 0 || !new RegExp(HOUR).test(time)) {
    throw new OperatorError(
      `"${text}" is not a valid row: expected days, time and plan, such as "mon-fri 07:00 rush"`,
    );
  }
  if (plan !== LEADER && !plans.includes(plan)) {
    const known = plans.length > 0 ? `has ${plans.join(', ')}` : 'has none';
    throw new OperatorError(`unknown plan ${plan}; the district file ${known}`);
  }
  const minute = Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
  return { days: daysIn(days.toLowerCase()), minute, ...(plan !== LEADER && { plan }) };
};

/** Builds a timetable from rows. Days with identical plan changes share one table. */
export const timetableOf = (
  texts: readonly string[],
  { plans }: Pick<District, 'plans'>,
): Timetable => {
  const ids = plans.map(({ id }) => id);
  const rows = texts.map((text) => readRow(text, ids));
  const byDay = DAYS.map((name, day) => {
    const own = rows.filter(({ days }) => days.includes(day));
    const minutes = own.map(({ minute }) => minute);
    const twice = minutes.find((minute, k) => minutes.indexOf(minute) !== k);
    if (twice !== undefined) {
      throw new OperatorError(`two plans start on ${name} at ${timeText(twice)}`);
    }
    const switches = own.map(({ days: _, ...one }) => one);
    return JSON.stringify(switches.sort((a, b) => a.minute - b.minute));
  });
  const kinds = [...new Set(byDay)].filter((text) => text !== '[]');
  return {
    week: byDay.map((text) => kinds.indexOf(text) + 1),
    tables: kinds.map((text, k) => ({ number: k + 1, switches: JSON.parse(text) as Switch[] })),
  };
};

export const timeText = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0')).join(':');

/** Formats a timetable as rows of days, time and plan. */
export const rowsOf = ({ week, tables }: Timetable): [string, string, string][] =>
  tables.flatMap(({ number, switches }): [string, string, string][] => {
    const days = DAYS.filter((_, day) => week[day] === number).join(',');
    if (days === '') return [];
    const text = days === DAYS.join(',') ? 'daily' : days;
    return switches.map(({ minute, plan = LEADER }) => [text, timeText(minute), plan]);
  });
