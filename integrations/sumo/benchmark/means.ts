/**
 * The results of the runs of a traffic benchmark, and their means per scenario and control mode.
 */
import type { Control } from '../../../protocol/district/district.ts';
import type { OwnControl } from '../own-programs.ts';

export type AnyControl = Control | OwnControl;

/** The result of one run. Runs with SUMO's own programs are not checked for safety violations. */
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
    return {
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
    };
  });
};
