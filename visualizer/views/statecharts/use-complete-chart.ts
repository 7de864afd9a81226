/** Extends a chart by the unknown states that have been active while it was shown. */
import { useMemo } from 'preact/hooks';
import type { Chart } from './chart.ts';
import { addUnknownStates, findUnknownPaths } from './unknown-states.ts';

/** Above this number, the unknown states that are no longer active are dropped. */
const RETAINED_MAX = 100;

/** A state stays after it was left, because each change of the chart needs a new layout. */
export const useCompleteChart = (chart: Chart, activePaths: Iterable<string>) => {
  const seen = useMemo(() => new Set<string>(), [chart]);
  if (seen.size > RETAINED_MAX) seen.clear();
  for (const path of findUnknownPaths(chart, activePaths)) seen.add(path);
  const unknownPaths = [...seen].sort();
  return useMemo(
    () => ({ chart: addUnknownStates(chart, unknownPaths), unknownPaths }),
    [chart, JSON.stringify(unknownPaths)],
  );
};
