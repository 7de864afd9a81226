/** Formats how long a change took to reach the nodes of a district. */
import { computePercentiles, formatDuration } from '../../runtime/durations.ts';
import { pluralise } from '../../runtime/pluralise.ts';

/** Formats a duration, or a dash if the event did not occur. */
export const formatOptionalDuration = (ms: number | null): string =>
  ms === null ? '–' : formatDuration(ms);

/**
 * Summarises the time that a change took to reach each node. An entry is `null` if the change did
 * not reach that node.
 */
export const formatNodeTimes = (timesMs: readonly (number | null)[]): string => {
  const values = timesMs.filter((ms) => ms !== null);
  if (values.length === 0) return `0 of ${pluralise(timesMs.length, 'node')}`;
  const { n, p50, p99 } = computePercentiles(values);
  const last = formatDuration(Math.max(...values));
  return `${n} of ${pluralise(timesMs.length, 'node')} after ${last} (p50 ${formatDuration(p50)}, p99 ${formatDuration(p99)})`;
};
