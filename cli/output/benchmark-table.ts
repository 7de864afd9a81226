/** Formats the mean delays of `greenwave bench-traffic` as a table. */
import Table from 'cli-table3';
import type { AnyControl, BenchmarkMean } from '../../integrations/sumo/benchmark/means.ts';

/**
 * Formats a table with one row per scenario and one column per control mode. `!` marks runs with
 * safety violations.
 */
export const formatBenchmarkTable = (
  means: readonly BenchmarkMean[],
  controls: readonly AnyControl[],
): string => {
  const table = new Table({
    head: ['', ...controls],
    style: { head: [], border: [], compact: true },
  });
  for (const scenario of new Set(means.map((mean) => mean.scenario))) {
    const cells = controls.map((control) => {
      const mean = means.find(
        (candidate) => candidate.scenario === scenario && candidate.control === control,
      );
      if (!mean) return '';
      const { meanDelayS, leastS, mostS, unsafe, teleports } = mean;
      const marks = `${unsafe > 0 ? ' !' : ''}${teleports > 2 ? ` ${teleports} teleports` : ''}`;
      return `${meanDelayS.toFixed(1)} (${leastS.toFixed(1)}–${mostS.toFixed(1)})${marks}`;
    });
    table.push([scenario, ...cells]);
  }
  return table.toString();
};
