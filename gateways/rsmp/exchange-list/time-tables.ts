/**
 * Formats and parses the week time table and the daily time tables of the SXL (statuses S0026 and
 * S0027, commands M0016 and M0017).
 */
import type { TimeTableEntry, WeekTables } from './controller.ts';

/**
 * Builds time tables from the entries of each day of the week, Monday first. Days with identical
 * entries share a table.
 */
export const buildWeekTables = (days: readonly (readonly TimeTableEntry[])[]): WeekTables => {
  const texts = days.map((day) => JSON.stringify(day));
  const distinctDays = [...new Set(texts)];
  return {
    week: texts.map((text) => distinctDays.indexOf(text) + 1),
    tables: distinctDays.map((text, k) => ({
      number: k + 1,
      switches: JSON.parse(text) as TimeTableEntry[],
    })),
  };
};

/** Formats the week time table as `day-table` pairs, such as `0-1,1-1`. Day 0 is Monday. */
export const formatWeekTable = ({ week }: WeekTables): string =>
  week.map((table, day) => `${day}-${table}`).join(',');

/**
 * Formats the time tables as `table-plan-hour-minute` entries, such as `1-2-7-30`. Plan 0 means
 * that no plan is scheduled.
 */
export const formatTimeTables = ({ tables }: WeekTables): string =>
  tables
    .flatMap(({ number, switches }) =>
      switches.map(
        ({ minute, plan = 0 }) => `${number}-${plan}-${Math.floor(minute / 60)}-${minute % 60}`,
      ),
    )
    .join(',');

/**
 * Parses comma-separated rows of hyphen-separated integers. Returns undefined if the text is
 * malformed or a value exceeds its column's limit.
 */
const parseRows = (text: string, limits: readonly number[]): number[][] | undefined => {
  const rows = text
    .split(',')
    .filter((row) => row.trim() !== '')
    .map((row) => row.trim().split('-'));
  const isRow = (row: readonly string[]) =>
    row.length === limits.length &&
    row.every((part, k) => /^\d{1,3}$/.test(part) && Number(part) <= (limits[k] ?? 0));
  return rows.length > 0 && rows.every(isRow) ? rows.map((row) => row.map(Number)) : undefined;
};

/**
 * Applies a week time table (M0016) to the existing tables. Returns undefined if the text is
 * malformed.
 */
export const withWeekTable = (before: WeekTables, text: string): WeekTables | undefined => {
  const rows = parseRows(text, [6, 255]);
  if (!rows) return undefined;
  const week = [...before.week];
  for (const [day = 0, table = 0] of rows) week[day] = table;
  return { ...before, week };
};

/**
 * Replaces the time tables that the text (M0017) lists. Returns undefined if the text is malformed.
 */
export const withTimeTables = (before: WeekTables, text: string): WeekTables | undefined => {
  const rows = parseRows(text, [255, 255, 23, 59]);
  if (!rows || rows.some(([table]) => table === 0)) return undefined;
  const entriesByTable = new Map<number, TimeTableEntry[]>();
  for (const [table = 0, plan = 0, hour = 0, minute = 0] of rows) {
    const entry = { minute: hour * 60 + minute, ...(plan > 0 && { plan }) };
    entriesByTable.getOrInsert(table, []).push(entry);
  }
  const others = before.tables.filter(({ number }) => !entriesByTable.has(number));
  const tables = [...entriesByTable].map(([number, switches]) => ({ number, switches }));
  return { ...before, tables: [...others, ...tables].sort((a, b) => a.number - b.number) };
};
