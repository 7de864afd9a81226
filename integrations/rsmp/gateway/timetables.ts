/**
 * Reads and sets the plan timetable on behalf of a supervisor. Until a timetable has been set, it
 * is derived from the plan hours in the district file.
 */
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Switching, WeekTables } from '../exchange-list/controller.ts';
import { sharedTables, withDayTables, withWeekTable } from '../exchange-list/time-tables.ts';
import type { Planning } from './plan-orders.ts';
import { weekOf } from './time-plans.ts';

export const presentTables = (
  district: Pick<District, 'plans'>,
  numbers: DistrictNumbers,
  { timetable }: Pick<State, 'timetable'>,
): WeekTables => {
  if (!timetable) return sharedTables(weekOf(district, numbers));
  const numbered = ({ minute, plan = '' }: { minute: number; plan?: string }): Switching => {
    const number = numbers.plans.get(plan);
    return { minute, ...(number !== undefined && { plan: number }) };
  };
  return {
    week: timetable.week,
    tables: timetable.tables.map(({ number, switches }) => {
      return { number, switches: switches.map(numbered) };
    }),
  };
};

const setTables = ({ week, tables }: WeekTables, { district, numbers }: Planning): Command => {
  const named = ({ minute, plan: number }: Switching) => {
    if (number === undefined) return { minute };
    const plan = district.plans.find(({ id }) => numbers.plans.get(id) === number);
    if (!plan) throw new OperatorError(`Unknown time plan ${number}`);
    return { minute, plan: plan.id };
  };
  const all = tables.map(({ number, switches }) => ({ number, switches: switches.map(named) }));
  return { kind: 'timetable.set', timetable: { week: [...week], tables: all } };
};

const present = ({ district, numbers, state }: Planning) => presentTables(district, numbers, state);

/** Builds the log command that sets the week time table (M0016). */
export const weekByOrder = (text: string, planning: Planning): Command => {
  const tables = withWeekTable(present(planning), text);
  if (!tables)
    throw new OperatorError(
      `Invalid week time table "${text}": expected day (0 is Monday) and table, such as 0-1,6-2`,
    );
  return setTables(tables, planning);
};

/** Builds the log command that sets the daily time tables (M0017). */
export const daysByOrder = (text: string, planning: Planning): Command => {
  const tables = withDayTables(present(planning), text);
  if (!tables) {
    throw new OperatorError(
      `Invalid time table "${text}": expected table, plan, hour and minute, such as 1-2-7-30`,
    );
  }
  return setTables(tables, planning);
};
