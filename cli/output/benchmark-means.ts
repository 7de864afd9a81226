/** Computes the means of the runs of `greenwave bench-traffic`, and prints them as a table. */
import Table from 'cli-table3';
import type { OwnControl } from '../../integrations/sumo/own-programs.ts';
import type { Control } from '../../protocol/district/district.ts';
import { rounded } from './drive-text.ts';

export type AnyControl = Control | OwnControl;

/** The result of one run. Lamps of SUMO's own programs are not checked for safety. */
export interface Row {
  readonly scenario: string;
  readonly control: AnyControl;
  readonly seed: number;
  readonly meanDelayS: number;
  readonly vehicles: number;
  readonly co2Kg: number;
  readonly teleports: number;
  readonly emergencyStops: number;
  readonly longestRedS?: number;
  readonly unsafe?: number;
}

export interface Mean {
  readonly scenario: string;
  readonly control: AnyControl;
  readonly n: number;
  readonly meanDelayS: number;
  readonly leastS: number;
  readonly mostS: number;
  readonly co2Kg: number;
  readonly teleports: number;
  readonly emergencyStops: number;
  readonly longestRedS: number;
  readonly unsafe: number;
}

export const meansOf = (rows: readonly Row[]): Mean[] => {
  const lists = new Map<string, Row[]>();
  for (const row of rows) {
    const key = `${row.scenario} ${row.control}`;
    lists.set(key, [...(lists.get(key) ?? []), row]);
  }
  return [...lists.values()].map((list) => {
    const delays = list.map(({ meanDelayS }) => meanDelayS);
    const mean = (values: readonly number[]) =>
      values.reduce((sum, one) => sum + one, 0) / values.length;
    const most = (of: (row: Row) => number) => Math.max(...list.map(of));
    const { scenario, control } = list[0] as Row;
    return rounded({
      scenario,
      control,
      n: list.length,
      meanDelayS: mean(delays),
      leastS: Math.min(...delays),
      mostS: Math.max(...delays),
      co2Kg: mean(list.map(({ co2Kg }) => co2Kg)),
      teleports: most(({ teleports }) => teleports),
      emergencyStops: most(({ emergencyStops }) => emergencyStops),
      longestRedS: most(({ longestRedS = 0 }) => longestRedS),
      unsafe: most(({ unsafe = 0 }) => unsafe),
    });
  });
};

/** One row for each scenario and one column for each control; `!` marks unsafe runs. */
export const tableOf = (means: readonly Mean[], controls: readonly AnyControl[]): string => {
  const table = new Table({
    head: ['', ...controls],
    style: { head: [], border: [], compact: true },
  });
  for (const scenario of new Set(means.map((mean) => mean.scenario))) {
    const cells = controls.map((control) => {
      const mean = means.find((one) => one.scenario === scenario && one.control === control);
      if (!mean) return '';
      const { meanDelayS, leastS, mostS, unsafe, teleports } = mean;
      const marks = `${unsafe > 0 ? ' !' : ''}${teleports > 2 ? ` ${teleports} teleports` : ''}`;
      return `${meanDelayS.toFixed(1)} (${leastS.toFixed(1)}–${mostS.toFixed(1)})${marks}`;
    });
    table.push([scenario, ...cells]);
  }
  return table.toString();
};
