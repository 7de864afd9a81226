/** Formats the recovery times of a test run as a table, which is printed when the run ends. */
import Table from 'cli-table3';
import type { Recovery } from './recovery.ts';

export interface Row {
  readonly what: string;
  readonly recovery?: Recovery;
  readonly note?: string;
}

const formatTimes = (rows: readonly Row[], of: (recovery: Recovery) => number): string => {
  const all = rows
    .flatMap(({ recovery }) => (recovery ? [of(recovery)] : []))
    .sort((a, b) => a - b);
  const [least, most] = [all[0], all.at(-1)];
  if (least === undefined) return '';
  const middle = all[Math.floor((all.length - 1) / 2)];
  return all.length === 1 ? `${least}` : `${least} / ${middle} / ${most}`;
};

/** Formats one row per kind of recovery, with the minimum, median and maximum times. */
export const formatRecoveryTable = (title: string, rows: readonly Row[]): string => {
  const table = new Table({
    head: ['', 'n', 'leader agreed', 'membership agreed', 'logs caught up', ''],
    style: { head: [], border: [] },
    colAligns: ['left', 'right', 'right', 'right', 'right', 'left'],
  });
  for (const what of new Set(rows.map((row) => row.what))) {
    const same = rows.filter((row) => row.what === what);
    table.push([
      what,
      same.filter(({ recovery }) => recovery).length || '',
      formatTimes(same, ({ leaderMs }) => leaderMs),
      formatTimes(same, ({ viewMs }) => viewMs),
      formatTimes(same, ({ caughtUpMs }) => caughtUpMs),
      same.flatMap(({ note }) => note ?? []).join('; '),
    ]);
  }
  return `${title}: recovery times in ms (min / median / max)\n${table}`;
};
