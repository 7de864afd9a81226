/**
 * The results of the runs of a traffic benchmark, and their means per scenario and control mode.
 */
import type { Control } from '../../../protocol/district/district.ts';
import type { BaselineControl } from '../baseline-programs.ts';

export type AnyControl = Control | BaselineControl;

/** The result of one run. Runs with SUMO's own programs are not checked for safety violations. */
export interface BenchmarkRow {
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

export interface BenchmarkMean {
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

export const computeMeans = (rows: readonly BenchmarkRow[]): BenchmarkMean[] => {
  const rowsByKey = new Map<string, BenchmarkRow[]>();
  for (const row of rows) {
    const key = `${row.scenario} ${row.control}`;
    rowsByKey.set(key, [...(rowsByKey.get(key) ?? []), row]);
  }
  return [...rowsByKey.values()].map((list) => {
    const delays = list.map(({ meanDelayS }) => meanDelayS);
    const mean = (values: readonly number[]) =>
      values.reduce((sum, one) => sum + one, 0) / values.length;
    const max = (select: (row: BenchmarkRow) => number) => Math.max(...list.map(select));
    const { scenario, control } = list[0] as BenchmarkRow;
    return {
      scenario,
      control,
      n: list.length,
      meanDelayS: mean(delays),
      leastS: Math.min(...delays),
      mostS: Math.max(...delays),
      co2Kg: mean(list.map(({ co2Kg }) => co2Kg)),
      teleports: max(({ teleports }) => teleports),
      emergencyStops: max(({ emergencyStops }) => emergencyStops),
      longestRedS: max(({ longestRedS = 0 }) => longestRedS),
      unsafe: max(({ unsafe = 0 }) => unsafe),
    };
  });
};
