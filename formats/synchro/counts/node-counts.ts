/**
 * Reduces volume files to the hours among which the peak is chosen. Only one node's rows are
 * unpacked at a time, so that a year of counts fits into memory.
 */
import { appendTo } from '../../../protocol/collections.ts';
import type { Warn } from '../utdf/cells.ts';
import type { HourTotal } from './busiest-hour.ts';
import { type CountDay, type DateReader, namesWeekdays } from './count-dates.ts';
import {
  addCounts,
  averageDays,
  type CountedHour,
  type DayHour,
  listCountedHours,
} from './counted-hours.ts';
import { omitRecounted, selectTypicalHours } from './typical-hours.ts';
import type { VolumeFile } from './volume-file.ts';

export interface NodeCounts {
  /** The chosen days on which the node has any row. */
  readonly days: ReadonlySet<CountDay>;
  /** For each start of an hour, the days on which that hour is complete. */
  readonly completeDays: ReadonlyMap<number, readonly CountDay[]>;
  readonly candidates: readonly HourTotal[];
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

const keepMeans = (means: readonly CountedHour[]): Pick<NodeCounts, 'candidates' | 'expand'> => ({
  candidates: means,
  expand: (candidate) => means.find((mean) => mean === candidate),
});

const toTotals = (hours: readonly DayHour[]): HourTotal[] => {
  // The hours of one day share its list.
  const lists = new Map(hours.map(({ days }) => [days[0], days]));
  return hours.map(({ node, minute, total, days }) => {
    return { node, minute, total, days: lists.get(days[0]) ?? days };
  });
};

/** The counts of the one hour that is chosen are added up again. */
const keepTotals = (candidates: readonly HourTotal[], selection: Selection) => ({
  candidates,
  expand: ({ node, minute, days }: HourTotal) => {
    const intervals = listIntervals(node, { ...selection, chosen: new Set(days) });
    const hour = listCountedHours(intervals, () => {}).find((one) => one.minute === minute);
    return hour && { ...hour, counts: addCounts(hour.parts) };
  },
});

export const readNodeCounts = (node: string, selection: Selection, warn: Warn): NodeCounts => {
  const { choices, isInPeriod } = selection;
  const intervals = listIntervals(node, selection);
  const hours = listCountedHours(intervals, warn).filter(({ minute }) => isInPeriod(minute));
  const completeDays = new Map<number, CountDay[]>();
  for (const { minute, days } of hours) for (const day of days) appendTo(completeDays, minute, day);
  return {
    days: new Set(intervals.map(({ day }) => day)),
    completeDays,
    ...(choices === 'busiest'
      ? keepTotals(toTotals(hours), selection)
      : keepMeans(averageDays(selectHours(hours, choices)))),
  };
};
