/**
 * Reads and sets the plan timetable on behalf of a supervisor. Until a timetable has been set, it
 * is derived from the hours of the plans.
 */
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { describeMissingTimeZone } from '../../../protocol/district/time-zone.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { TimeTableEntry, WeekTables } from '../exchange-list/controller.ts';
import { buildWeekTables, withTimeTables, withWeekTable } from '../exchange-list/time-tables.ts';
import type { PlanContext } from './plan-commands.ts';
import { buildWeekSchedule } from './time-plans.ts';

export const getCurrentTables = (
  district: Pick<District, 'plans' | 'timetable'>,
  numbers: DistrictNumbers,
): WeekTables => {
  const { timetable } = district;
  if (!timetable) return buildWeekTables(buildWeekSchedule(district, numbers));
  const toNumberedEntry = ({
    minute,
    plan = '',
  }: {
    minute: number;
    plan?: string;
  }): TimeTableEntry => {
    const number = numbers.plans.get(plan);
    return { minute, ...(number !== undefined && { plan: number }) };
  };
  return {
    week: timetable.week,
    tables: timetable.tables.map(({ number, switches }) => {
      return { number, switches: switches.map(toNumberedEntry) };
    }),
  };
};

const buildTimetableCommand = (
  { week, tables }: WeekTables,
  { district, numbers, state }: PlanContext,
): Command => {
  const toNamedEntry = ({ minute, plan: number }: TimeTableEntry) => {
    if (number === undefined) return { minute };
    const plan = district.plans.find(({ id }) => numbers.plans.get(id) === number);
    if (!plan) throw new OperatorError(`Unknown time plan ${number}`);
    return { minute, plan: plan.id };
  };
  const all = tables.map(({ number, switches }) => ({
    number,
    switches: switches.map(toNamedEntry),
  }));
  const timetable = { week: [...week], tables: all };
  const zoneProblem = describeMissingTimeZone(district, timetable);
  if (zoneProblem) throw new OperatorError(zoneProblem);
  return { kind: 'timetable.set', timetable, ...deriveFrom(state.timetable) };
};

const tablesOf = ({ district, numbers }: PlanContext) => getCurrentTables(district, numbers);

/** Builds the log command that sets the week time table (M0016). */
export const buildWeekTableCommand = (text: string, context: PlanContext): Command => {
  const tables = withWeekTable(tablesOf(context), text);
  if (!tables)
    throw new OperatorError(
      `Invalid week time table "${text}": expected day (0 is Monday) and table, such as 0-1,6-2`,
    );
  return buildTimetableCommand(tables, context);
};

/** Builds the log command that sets the daily time tables (M0017). */
export const buildTimeTablesCommand = (text: string, context: PlanContext): Command => {
  const tables = withTimeTables(tablesOf(context), text);
  if (!tables) {
    throw new OperatorError(
      `Invalid time table "${text}": expected table, plan, hour and minute, such as 1-2-7-30`,
    );
  }
  return buildTimetableCommand(tables, context);
};
