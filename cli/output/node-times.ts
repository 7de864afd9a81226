/** Formats how long a change took to reach the nodes of a district. */
import { duration, percentiles } from '../../runtime/durations.ts';

/** Formats a duration, or a dash if the event did not occur. */
export const optionalDuration = (ms: number | null): string => (ms === null ? '–' : duration(ms));

/**
 * Summarises the time that a change took to reach each node. An entry is `null` if the change did
 * not reach that node.
 */
export const nodeTimesText = (timesMs: readonly (number | null)[]): string => {
  const values = timesMs.filter((ms) => ms !== null);
  if (values.length === 0) return `0 of ${timesMs.length} nodes`;
  const { n, p50, p99 } = percentiles(values);
  const last = duration(Math.max(...values));
  return `${n} of ${timesMs.length} nodes after ${last} (p50 ${duration(p50)}, p99 ${duration(p99)})`;
};
