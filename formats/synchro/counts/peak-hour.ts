/**
 * Finds the peak hour in volume files, and substitutes its counts for the volumes of a UTDF file.
 * Coordinated signals run one plan, so all nodes get the same hour. A warning names every count
 * that the choice of signals or of the hour leaves unused, and every volume of the UTDF file that remains.
 */
import type { ReportActivity } from '../../../protocol/activity.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { pluralise } from '../../../runtime/pluralise.ts';
import type { Warn } from '../utdf/cells.ts';
import { readLaneColumns } from '../utdf/lanes.ts';
import type { Records } from '../utdf/records.ts';
import { SynchroError, type Tables } from '../utdf/tables.ts';
import {
  type BusiestHour,
  selectBusiestDay,
  selectBusiestMean,
  sumTotals,
} from './busiest-hour.ts';
import {
  type CountDay,
  chooseDays,
  createDateReader,
  type DateReader,
  describeGuessedOrder,
} from './count-dates.ts';
import type { CountStart } from './count-rows.ts';
import type { CountedHour } from './counted-hours.ts';
import { readNodeCounts } from './node-counts.ts';
import type { VolumeFile } from './volume-file.ts';

/** A part of the day, in minutes after midnight. */
export interface DayPeriod {
  readonly fromMinute: number;
  readonly untilMinute: number;
}

export interface PeakHour {
  /** More than one for a mean, or if the nodes were not counted on the same day. */
  readonly dates: readonly string[];
  /** The same days with their weekdays. */
  readonly days: readonly CountDay[];
  /** True if the counts of a node are the mean of several days. */
  readonly isMean: boolean;
  /** The number of days on which the chosen signals were counted. */
  readonly countedDays: number;
  /** Times of day, such as `07:15`. */
  readonly from: string;
  readonly until: string;
  readonly nodes: readonly string[];
}

/** The vehicles that were counted in the peak hour for a movement that the node does not have. */
export interface UnmatchedCount {
  readonly node: string;
  readonly key: string;
  readonly volumeVph: number;
}

export interface CountChoice {
  readonly period?: DayPeriod | undefined;
  /**
   * Weekdays, dates or ranges of them, whose mean is used, or `busiest` for the busiest single day.
   * Default: the typical weekdays of each node's latest count.
   */
  readonly days?: readonly string[] | undefined;
}

interface Counts extends CountChoice {
  readonly files: readonly VolumeFile[];
  readonly nodes: readonly string[];
}

/** A description lists at most this many days. */
const NAMED_DAYS_MAX = 5;

export const formatMinute = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');

const formatHour = (minute: number): string =>
  `${formatMinute(minute)} to ${formatMinute(minute + 60)}`;

export const describePeakHour = (peakHour: PeakHour): string => {
  const { days, isMean, countedDays, from, until, nodes } = peakHour;
  const labels = days.map(({ label }) => label);
  const weekdays = [...new Set(days.flatMap(({ weekday }) => weekday ?? []))];
  const named =
    days.length > NAMED_DAYS_MAX
      ? `${days.length} days from ${days[0]?.date} to ${days.at(-1)?.date} (${weekdays.join(', ')})`
      : labels.join(', ');
  const choice = !isMean && countedDays > days.length ? ` (of ${countedDays} counted days)` : '';
  return `peak hour ${from} to ${until}${isMean ? ', mean of' : ' on'} ${named}${choice}, counted at ${pluralise(nodes.length, 'node')}`;
};

/** Throws `SynchroError` if none of the nodes was counted for a whole hour of the chosen times. */
export const applyPeakHour = (
  tables: Tables,
  { files, nodes, period, days: choices }: Counts,
  warn: Warn,
  onProgress?: ReportActivity,
): { tables: Tables; peakHour: PeakHour; unmatchedCounts: UnmatchedCount[] } => {
  const isBusiest = choices?.join().toLowerCase() === 'busiest';
  const days = isBusiest ? undefined : choices;
  const dates = files.flatMap(({ rows }) => rows.dates);
  const readDate = createDateReader(dates);
  const guess = describeGuessedOrder(dates, readDate);
  if (guess) warn({ place: 'counts', message: guess });
  const counted = sortDays(files.flatMap((file) => listDays(file, { nodes, readDate })));
  const chosen =
    days && counted.length > 0 ? chooseDays(counted, days, readDate) : new Set(counted);
  const gaps: string[] = [];
  const warnOfGap: Warn = (warning) => {
    gaps.push(`at node ${warning.place}, ${warning.message}`);
    warn(warning);
  };
  const isInPeriod = (start: number) =>
    !period || (start >= period.fromMinute && start + 60 <= period.untilMinute);
  const selection = { files, readDate, chosen, isInPeriod };
  const byNode = new Map(
    nodes.map((node) => {
      onProgress?.(`finding the peak hour of node ${node}`);
      return [
        node,
        readNodeCounts(node, { ...selection, choices: isBusiest ? 'busiest' : days }, warnOfGap),
      ];
    }),
  );
  const candidates = [...byNode.values()].map((one) => one.listCandidates);
  const { peak: totals, busier } = (isBusiest ? selectBusiestDay : selectBusiestMean)(candidates);
  const peak = totals.flatMap((hour) => byNode.get(hour.node)?.expand(hour) ?? []);
  const minute = peak[0]?.minute;
  if (minute === undefined) {
    throw new SynchroError(
      `none of the chosen signals is counted for a whole hour${period ? ' within --period' : ''}${days ? ' on --days' : ''}; ${gaps[0] ?? 'check TIME, and that INTID has the node numbers of the Synchro file'}`,
    );
  }
  warnOfBusierHour({ peak, busier }, warn);
  warnOfUnusedDays({ files, nodes }, { peak, chosen, readDate }, warn);
  warnOfUnusedNodes({ files, nodes }, warn);
  const lanes = new Map(tables.lanes);
  for (const node of nodes) {
    const report = (message: string) => warn({ place: node, message });
    const hour = peak.find((one) => one.node === node);
    if (!hour) {
      report(
        'the volume file has no complete counts for the peak hour; the volumes of the Synchro file apply',
      );
      continue;
    }
    lanes.set(node, substituteCounts(tables, hour, report));
    const lacking = sortDays(byNode.get(node)?.lackingDays.get(minute) ?? []).map(
      ({ label }) => label,
    );
    if (days && lacking.length > 0)
      report(
        `the mean omits the days without complete counts for the peak hour: ${formatList(lacking)}`,
      );
  }
  const unmatchedCounts = peak.flatMap((hour) => listUnmatchedCounts(tables, hour));
  for (const { node, key, volumeVph } of unmatchedCounts) {
    warn({
      place: node,
      message: `the volume file counts ${volumeVph} vehicles for ${key.toUpperCase()}, which the node does not have; check that NB means northbound`,
    });
  }
  const used = sortDays(peak.flatMap((hour) => hour.days));
  const peakHour = {
    dates: used.map(({ date }) => date),
    days: used,
    isMean: peak.some((hour) => hour.days.length > 1),
    countedDays: counted.length,
    from: formatMinute(minute),
    until: formatMinute(minute + 60),
    nodes: peak.map(({ node }) => node),
  };
  return { tables: { ...tables, lanes }, peakHour, unmatchedCounts };
};

interface DayFilter {
  readonly nodes: readonly string[];
  readonly readDate: DateReader;
}

/** Returns the days on which a file has rows of these nodes that pass a test. */
const listDays = (
  { rows }: VolumeFile,
  { nodes, readDate }: DayFilter,
  test: (start: CountStart) => boolean = () => true,
): CountDay[] => {
  const chosen = new Set(nodes);
  const dates = new Set<string>();
  for (const start of rows.starts())
    if (chosen.has(start.node) && test(start)) dates.add(start.date);
  return [...dates].map(readDate);
};

const sortDays = (days: readonly CountDay[]): CountDay[] =>
  [...new Set(days)].sort((a, b) => (a.iso ?? '').localeCompare(b.iso ?? ''));

const warnOfUnusedNodes = ({ files, nodes }: Counts, warn: Warn): void => {
  for (const { name, rows } of files) {
    const unused = rows.nodes.filter((one) => !nodes.includes(one));
    if (unused.length === 0) continue;
    warn({
      place: name,
      message: `the counts for INTID ${formatList(unused)} are not used, because no chosen signal has such a node`,
    });
  }
};

const warnOfBusierHour = ({ peak, busier }: BusiestHour, warn: Warn): void => {
  const minute = busier[0]?.minute;
  if (minute === undefined) return;
  const nodes = busier.map(({ node }) => node);
  const labels = sortDays(busier.flatMap(({ days }) => days)).map(({ label }) => label);
  const [total, peakTotal] = [busier, peak.filter(({ node }) => nodes.includes(node))].map((some) =>
    Math.round(sumTotals(some)),
  );
  warn({
    place: 'peak hour',
    message: `${formatHour(minute)} on ${formatList(labels)} is busier at INTID ${formatList(nodes)} (${total} against ${peakTotal} vehicles), but is not used, because fewer ${busier.length < peak.length ? 'nodes' : 'days'} have complete counts for it; --days and --period can choose it`,
  });
};

/** The days that the user excluded are named only if their file has no effect at all. */
const warnOfUnusedDays = (
  { files, nodes }: Counts,
  {
    peak,
    chosen,
    readDate,
  }: Pick<BusiestHour, 'peak'> & Pick<DayFilter, 'readDate'> & { chosen: ReadonlySet<CountDay> },
  warn: Warn,
): void => {
  const hours = new Map(peak.map((hour) => [hour.node, hour]));
  const isUsed = ({ node, date, minute }: CountStart) => {
    const hour = hours.get(node);
    if (!hour || minute < hour.minute || minute >= hour.minute + 60) return false;
    return hour.days.includes(readDate(date));
  };
  for (const file of files) {
    const used = new Set(listDays(file, { nodes, readDate }, isUsed));
    const labels = sortDays(listDays(file, { nodes, readDate }))
      .filter((day) => !used.has(day) && (chosen.has(day) || used.size === 0))
      .map(({ label }) => label);
    if (labels.length === 0) continue;
    warn({
      place: file.name,
      message: `the counts of ${formatList(labels)} are not used for the peak hour`,
    });
  }
};

const substituteCounts = (
  tables: Tables,
  { node, counts, peakHourFactor }: CountedHour,
  warn: (message: string) => void,
): Records => {
  const columns = readLaneColumns(tables, node);
  const records = new Map(tables.lanes.get(node));
  const set = (record: string, key: string, value: string) =>
    records.set(record, new Map(records.get(record)).set(key, value));
  const hasVolumes = columns.some(({ volumeVph }) => volumeVph);
  const grown: string[] = [];
  for (const { key, volumeVph } of columns) {
    if (counts.has(key)) {
      set('volume', key, `${counts.get(key)}`);
      if (peakHourFactor) set('phf', key, peakHourFactor.toFixed(2));
      if ((tables.number(records.get('growth')?.get(key)) ?? 100) === 100) continue;
      set('growth', key, '100');
      grown.push(key.toUpperCase());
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
  if (grown.length > 0)
    warn(
      `the Growth of ${grown.join(', ')} belongs to the older volumes, and is not applied to the counts`,
    );
  if (!peakHourFactor)
    warn('the counts have no quarters of an hour; the peak hour factors of the Synchro file apply');
  return records;
};

const listUnmatchedCounts = (tables: Tables, { node, counts }: CountedHour): UnmatchedCount[] => {
  const keys = readLaneColumns(tables, node).map(({ key }) => key);
  return [...counts].flatMap(([key, volumeVph]) =>
    volumeVph > 0 && !keys.includes(key) ? { node, key, volumeVph } : [],
  );
};
