/**
 * Adds the intervals of volume files up to whole hours. A gap in the counts is never read as zero:
 * an hour with a gap does not count for that node.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { Warn } from '../utdf/cells.ts';
import type { CountDay } from './count-dates.ts';
import type { CountRow, Counts } from './count-rows.ts';

/** A row of one of the volume files. */
export interface CountInterval extends Omit<CountRow, 'date'> {
  readonly day: CountDay;
  readonly file: string;
  readonly lengthMinutes: number;
}

/** One completely counted hour at a node, or the mean of that hour on several days. */
export interface CountedHour extends Pick<CountRow, 'node' | 'minute'> {
  readonly counts: ReadonlyMap<string, number>;
  readonly days: readonly CountDay[];
  readonly total: number;
  /** Undefined if the intervals do not add up to quarters of an hour. */
  readonly peakHourFactor: number | undefined;
}

/** An hour of one day, whose counts are added up only if it is used. */
export interface DayHour extends Omit<CountedHour, 'counts'> {
  readonly parts: readonly Counts[];
}

/** `rows` are those of one node. */
export const listCountedHours = (rows: readonly CountInterval[], warn: Warn): DayHour[] => {
  const used = new Set<string>();
  for (const { counts } of rows) {
    counts.forEach((count, key) => {
      if (count > 0) used.add(key);
    });
  }
  const intervals = new Map<string, { row: CountInterval; total: number }>();
  let example: (CountInterval & { readonly cause: string }) | undefined;
  for (const [start, same] of Map.groupBy(rows, ({ day, minute }) => `${day.date} ${minute}`)) {
    const merged = mergeRows(same);
    const counts = addCounts(merged ? [merged.counts] : []);
    const missing = [...used].filter((key) => !counts.has(key)).map((key) => key.toUpperCase());
    if (merged && missing.length === 0)
      intervals.set(start, { row: merged, total: sumOf(counts.values()) });
    else if (same[0] && !example) {
      const cause = merged
        ? `no row with that DATE and TIME has ${formatList(missing)}`
        : 'another row with that DATE and TIME differs';
      example = { ...same[0], cause };
    }
  }
  if (example) {
    warn({
      place: example.node,
      message: `hours with a missing count, or with two different rows for one interval, are ignored (first in line ${example.line} of ${example.file}, on ${example.day.label}: ${example.cause})`,
    });
  }
  return [...intervals.values()].flatMap(({ row: { node, day, minute, lengthMinutes } }) => {
    const slots = Array.from({ length: 60 / lengthMinutes }, (_, k) =>
      intervals.get(`${day.date} ${minute + k * lengthMinutes}`),
    );
    const parts = slots.flatMap((slot) => (slot?.row.lengthMinutes === lengthMinutes ? slot : []));
    const totals = parts.map((part) => part.total);
    const total = sumOf(totals);
    if (parts.length < slots.length || total === 0) return [];
    const quarters = totals.map((_, k) => sumOf(totals.slice(k, k + 15 / lengthMinutes)));
    return {
      node,
      days: [day],
      minute,
      total,
      parts: parts.map(({ row }) => row.counts),
      peakHourFactor: 15 % lengthMinutes === 0 ? total / (4 * Math.max(...quarters)) : undefined,
    };
  });
};

/** Rows for one interval may each have some of the movements. Returns undefined if they disagree. */
const mergeRows = (rows: readonly CountInterval[]): CountInterval | undefined => {
  const [first] = rows;
  if (rows.length === 1) return first;
  const counts = new Map(rows.flatMap((row) => [...addCounts([row.counts])]));
  const agrees = (row: CountInterval) =>
    row.lengthMinutes === first?.lengthMinutes &&
    [...addCounts([row.counts])].every(([key, count]) => counts.get(key) === count);
  return first && rows.every(agrees) ? { ...first, counts } : undefined;
};

export const addCounts = (parts: readonly Counts[]): Map<string, number> => {
  const sums = new Map<string, number>();
  for (const part of parts) {
    part.forEach((count, key) => {
      sums.set(key, (sums.get(key) ?? 0) + count);
    });
  }
  return sums;
};

/**
 * Returns the mean over the days for each node and time of day, in whole vehicles. The peak hour
 * factor is the mean of the days' factors, because their busiest quarters would level each other.
 */
export const averageDays = (hours: readonly DayHour[]): CountedHour[] =>
  [...Map.groupBy(hours, ({ node, minute }) => `${node} ${minute}`).values()].flatMap((same) => {
    const sums = addCounts(same.flatMap(({ parts }) => parts));
    const factors = same.flatMap(({ peakHourFactor }) => peakHourFactor ?? []);
    return same.slice(0, 1).map(({ node, minute }) => ({
      node,
      minute,
      days: same.flatMap(({ days }) => days),
      total: sumOf(sums.values()) / same.length,
      counts: new Map([...sums].map(([key, sum]) => [key, Math.round(sum / same.length)])),
      peakHourFactor: factors.length > 0 ? sumOf(factors) / factors.length : undefined,
    }));
  });
