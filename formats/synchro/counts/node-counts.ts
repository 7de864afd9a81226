/**
 * Reduces volume files to the hours among which the peak is chosen. Only one node's rows are
 * unpacked at a time, so that a year of counts fits into memory.
 */
import type { Warn } from '../utdf/cells.ts';
import type { HourTotal } from './busiest-hour.ts';
import { type CountDay, type DateReader, namesWeekdays } from './count-dates.ts';
import { Dictionary } from './count-rows.ts';
import {
  addCounts,
  averageDays,
  type CountedHour,
  type DayHour,
  listCountedHours,
} from './counted-hours.ts';
import { PackedIntegers } from './packed-integers.ts';
import { omitRecounted, selectTypicalHours } from './typical-hours.ts';
import type { VolumeFile } from './volume-file.ts';

export interface NodeCounts {
  /** For each start of a candidate, the chosen days on which the node has rows, but not that whole hour. */
  readonly lackingDays: ReadonlyMap<number, readonly CountDay[]>;
  readonly listCandidates: () => readonly HourTotal[];
  /** Returns one of the candidates with its counts. */
  readonly expand: (candidate: HourTotal) => CountedHour | undefined;
}

interface Selection {
  readonly files: readonly VolumeFile[];
  readonly readDate: DateReader;
  readonly chosen: ReadonlySet<CountDay>;
  readonly isInPeriod: (minute: number) => boolean;
  /** The user's choice of days. The candidates are their means, or each day's hours for `busiest`. */
  readonly choices: readonly string[] | 'busiest' | undefined;
}

const listIntervals = (node: string, { files, readDate, chosen }: Selection) =>
  files.flatMap(({ name: file, rows, intervalMinutes: lengthMinutes }) =>
    rows
      .listRows(node, (date) => chosen.has(readDate(date)))
      .map(({ line, date, minute, counts }) => {
        return { line, node, minute, counts, day: readDate(date), file, lengthMinutes };
      }),
  );

/** A date that the user names is used even if its node was counted again later. */
const selectHours = (hours: readonly DayHour[], days: readonly string[] | undefined) => {
  if (!days) return selectTypicalHours(hours);
  return days.every(namesWeekdays) ? omitRecounted(hours) : hours;
};

type Candidates = Pick<NodeCounts, 'listCandidates' | 'expand'>;

const keepMeans = (means: readonly CountedHour[]): Candidates => ({
  listCandidates: () => means,
  expand: (candidate) => means.find((mean) => mean === candidate),
});

/** Returns a function that unpacks the totals again. */
const packTotals = (node: string, hours: readonly DayHour[]): (() => HourTotal[]) => {
  const dictionary = new Dictionary<CountDay | undefined>();
  const integers = new PackedIntegers();
  for (const { days, minute, total } of hours)
    for (const value of [dictionary.indexOf(days[0]), minute, total]) integers.append(value);
  const dayLists = dictionary.values.map((day) => (day ? [day] : []));
  return () => {
    const totals: HourTotal[] = [];
    for (const cursor = { at: 0 }; cursor.at < integers.end;) {
      const days = dayLists[integers.read(cursor)] ?? [];
      totals.push({ node, days, minute: integers.read(cursor), total: integers.read(cursor) });
    }
    return totals;
  };
};

/** The counts of the one hour that is chosen are added up again. */
const keepTotals = (listCandidates: () => HourTotal[], selection: Selection): Candidates => ({
  listCandidates,
  expand: ({ node, minute, days }) => {
    const intervals = listIntervals(node, { ...selection, chosen: new Set(days) });
    const hour = listCountedHours(intervals, () => {}).find((one) => one.minute === minute);
    return hour && { ...hour, counts: addCounts(hour.parts) };
  },
});

const findLackingDays = (days: readonly CountDay[], hours: readonly DayHour[]) =>
  new Map(
    [...Map.groupBy(hours, ({ minute }) => minute)].map(([minute, same]) => {
      const complete = new Set(same.map((hour) => hour.days[0]));
      return [minute, days.filter((day) => !complete.has(day))];
    }),
  );

export const readNodeCounts = (node: string, selection: Selection, warn: Warn): NodeCounts => {
  const { choices, isInPeriod } = selection;
  const intervals = listIntervals(node, selection);
  const hours = listCountedHours(intervals, warn).filter(({ minute }) => isInPeriod(minute));
  return {
    lackingDays: findLackingDays([...new Set(intervals.map(({ day }) => day))], hours),
    ...(choices === 'busiest'
      ? keepTotals(packTotals(node, hours), selection)
      : keepMeans(averageDays(selectHours(hours, choices)))),
  };
};
