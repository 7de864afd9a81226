/**
 * The week table and the time tables of the list, as statuses tell them (S0026, S0027) and commands
 * set them (M0016, M0017).
 */
import type { Switching, WeekTables } from './controller.ts';

/** Tables for the switchings of each day from Monday on: days with the same hours share one. */
export const sharedTables = (days: readonly (readonly Switching[])[]): WeekTables => {
  const texts = days.map((day) => JSON.stringify(day));
  const kinds = [...new Set(texts)];
  return {
    week: texts.map((text) => kinds.indexOf(text) + 1),
    tables: kinds.map((text, k) => ({ number: k + 1, switches: JSON.parse(text) as Switching[] })),
  };
};

/** `0-1,1-1,…`: day (0 is Monday) and table. */
export const weekTable = ({ week }: WeekTables): string =>
  week.map((table, day) => `${day}-${table}`).join(',');

/** `1-2-7-30,…`: table, plan (0: none by the clock), hour and minute. */
export const dayTables = ({ tables }: WeekTables): string =>
  tables
    .flatMap(({ number, switches }) =>
      switches.map(
        ({ minute, plan = 0 }) => `${number}-${plan}-${Math.floor(minute / 60)}-${minute % 60}`,
      ),
    )
    .join(',');

/** The rows of such a text as numbers; undefined if it is not like this. */
const rowsOf = (text: string, limits: readonly number[]): number[][] | undefined => {
  const rows = text
    .split(',')
    .filter((row) => row.trim() !== '')
    .map((row) => row.trim().split('-'));
  const isRow = (row: readonly string[]) =>
    row.length === limits.length &&
    row.every((part, k) => /^\d{1,3}$/.test(part) && Number(part) <= (limits[k] ?? 0));
  return rows.length > 0 && rows.every(isRow) ? rows.map((row) => row.map(Number)) : undefined;
};

/** The tables with other days, by the text of a week table; undefined if it is none. */
export const withWeekTable = (before: WeekTables, text: string): WeekTables | undefined => {
  const rows = rowsOf(text, [6, 255]);
  if (!rows) return undefined;
  const week = [...before.week];
  for (const [day = 0, table = 0] of rows) week[day] = table;
  return { ...before, week };
};

/** The tables with those that a text of time tables names, in place of theirs. */
export const withDayTables = (before: WeekTables, text: string): WeekTables | undefined => {
  const rows = rowsOf(text, [255, 255, 23, 59]);
  if (!rows || rows.some(([table]) => table === 0)) return undefined;
  const named = new Map<number, Switching[]>();
  for (const [table = 0, plan = 0, hour = 0, minute = 0] of rows) {
    const switching = { minute: hour * 60 + minute, ...(plan > 0 && { plan }) };
    named.set(table, [...(named.get(table) ?? []), switching]);
  }
  const others = before.tables.filter(({ number }) => !named.has(number));
  const tables = [...named].map(([number, switches]) => ({ number, switches }));
  return { ...before, tables: [...others, ...tables].sort((a, b) => a.number - b.number) };
};
