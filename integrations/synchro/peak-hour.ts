/**
 * Finds the peak hour in a volume file, and substitutes its counts for the volumes of a UTDF file.
 * Coordinated signals run one plan, so all nodes get the same hour. A gap in the counts is never
 * read as zero: an hour with a gap does not count for that node.
 */

import { sumOf } from '../../protocol/arithmetic.ts';
import type { Warn } from './cells.ts';
import { readLaneColumns } from './lanes.ts';
import { type Records, SynchroError, type Tables } from './tables.ts';
import type { CountRow, VolumeFile } from './volume-file.ts';

/** A part of the day, in minutes after midnight. */
export interface DayPeriod {
  readonly fromMinute: number;
  readonly untilMinute: number;
}

export interface PeakHour {
  /** More than one if the nodes were not counted on the same day. */
  readonly dates: readonly string[];
  /** Times of day, such as `07:15`. */
  readonly from: string;
  readonly until: string;
  readonly nodes: readonly string[];
}

/** One completely counted hour at a node. */
interface CountedHour extends Omit<CountRow, 'line'> {
  readonly total: number;
  /** Undefined if the intervals do not add up to quarters of an hour. */
  readonly peakHourFactor: number | undefined;
}

export const formatMinute = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');

/** Throws `SynchroError` if none of the nodes was counted for a whole hour of the period. */
export const applyPeakHour = (
  tables: Tables,
  {
    file,
    nodes,
    period,
  }: { file: VolumeFile; nodes: readonly string[]; period?: DayPeriod | undefined },
  warn: Warn,
): { tables: Tables; peakHour: PeakHour } => {
  const hours = nodes
    .flatMap((node) => listCountedHours(file, node, warn))
    .filter(
      ({ minute }) => !period || (minute >= period.fromMinute && minute + 60 <= period.untilMinute),
    );
  const peak = selectPeak(hours);
  const minute = peak[0]?.minute;
  if (minute === undefined) {
    throw new SynchroError(
      `none of the chosen signals is counted for a whole hour${period ? ' within --period' : ''}; check TIME, and that INTID has the node numbers of the Synchro file`,
    );
  }
  const lanes = new Map(tables.lanes);
  for (const node of nodes) {
    const hour = peak.find((one) => one.node === node);
    if (hour) lanes.set(node, substituteCounts(tables, hour, warn));
    else
      warn({
        place: node,
        message:
          'the volume file has no complete counts for the peak hour; the volumes of the Synchro file apply',
      });
  }
  const peakHour = {
    dates: [...new Set(peak.map(({ date }) => date))],
    from: formatMinute(minute),
    until: formatMinute(minute + 60),
    nodes: peak.map(({ node }) => node),
  };
  return { tables: { ...tables, lanes }, peakHour };
};

const listCountedHours = (
  { rows, intervalMinutes }: VolumeFile,
  node: string,
  warn: Warn,
): CountedHour[] => {
  const own = rows.filter((row) => row.node === node);
  const used = new Set(
    own.flatMap(({ counts }) => [...counts.keys()].filter((key) => counts.get(key))),
  );
  const intervals = new Map<string, CountRow>();
  const unusable = new Set<CountRow>();
  for (const row of own) {
    const first = intervals.get(`${row.date} ${row.minute}`) ?? row;
    intervals.set(`${row.date} ${row.minute}`, first);
    const isSound = [...used].every(
      (key) => row.counts.has(key) && row.counts.get(key) === first.counts.get(key),
    );
    if (!isSound) unusable.add(first);
  }
  const [example] = unusable;
  if (example) {
    warn({
      place: node,
      message: `hours with a missing count, or with two different rows for one interval, are ignored (first in line ${example.line} of the volume file)`,
    });
  }
  return [...intervals.values()].flatMap(({ date, minute, counts }) => {
    const slots = Array.from({ length: 60 / intervalMinutes }, (_, k) =>
      intervals.get(`${date} ${minute + k * intervalMinutes}`),
    );
    const parts = slots.flatMap((row) => (row && !unusable.has(row) ? [row.counts] : []));
    const totals = parts.map((part) => sumOf(part.values()));
    const total = sumOf(totals);
    if (parts.length < slots.length || total === 0) return [];
    const quarters = totals.map((_, k) => sumOf(totals.slice(k, k + 15 / intervalMinutes)));
    return {
      node,
      date,
      minute,
      total,
      counts: new Map(
        [...counts.keys()].map((key) => [key, sumOf(parts.map((part) => part.get(key) ?? 0))]),
      ),
      peakHourFactor: 15 % intervalMinutes === 0 ? total / (4 * Math.max(...quarters)) : undefined,
    };
  });
};

/**
 * Returns the busiest of the hours that cover the most nodes. If no single day covers them, each
 * node contributes its busiest day at the same time of day.
 */
const selectPeak = (hours: readonly CountedHour[]): CountedHour[] => {
  const totalOf = (some: readonly CountedHour[]) => sumOf(some.map(({ total }) => total));
  const selectBy = (keyOf: (hour: CountedHour) => string) => {
    const candidates = new Map<string, Map<string, CountedHour>>();
    for (const hour of hours) {
      const byNode = candidates.get(keyOf(hour)) ?? new Map<string, CountedHour>();
      if (hour.total > (byNode.get(hour.node)?.total ?? 0)) byNode.set(hour.node, hour);
      candidates.set(keyOf(hour), byNode);
    }
    const lists = [...candidates.values()].map((byNode) => [...byNode.values()]);
    return lists.sort((a, b) => b.length - a.length || totalOf(b) - totalOf(a))[0] ?? [];
  };
  const sameDay = selectBy(({ date, minute }) => `${date} ${minute}`);
  const anyDay = selectBy(({ minute }) => `${minute}`);
  return anyDay.length > sameDay.length ? anyDay : sameDay;
};

const substituteCounts = (
  tables: Tables,
  { node, counts, peakHourFactor }: CountedHour,
  onWarning: Warn,
): Records => {
  const warn = (message: string) => onWarning({ place: node, message });
  const columns = readLaneColumns(tables, node);
  const records = new Map(tables.lanes.get(node));
  const set = (record: string, key: string, value: string) =>
    records.set(record, new Map(records.get(record)).set(key, value));
  const hasVolumes = columns.some(({ volumeVph }) => volumeVph);
  for (const { key, volumeVph } of columns) {
    if (counts.has(key)) {
      set('volume', key, `${counts.get(key)}`);
      // The growth factor belongs to the older volume.
      set('growth', key, '100');
      if (peakHourFactor) set('phf', key, peakHourFactor.toFixed(2));
    } else if (volumeVph) {
      warn(
        `the volume file has no count for ${key.toUpperCase()}; the volume of the Synchro file applies`,
      );
    } else if (!hasVolumes) {
      // The zero of a node that was never counted is no count either.
      records.set(
        'volume',
        new Map([...(records.get('volume') ?? [])].filter(([other]) => other !== key)),
      );
    }
  }
  for (const [key, count] of counts) {
    if (count === 0 || columns.some((column) => column.key === key)) continue;
    warn(
      `the volume file counts ${count} vehicles for ${key.toUpperCase()}, which the node does not have; check that NB means northbound`,
    );
  }
  return records;
};
