/**
 * Performance guards. Each compares the median of the current revision with that of the previous
 * release, measured in the same run. The limits are ratios, because absolute figures depend on the
 * host. Costs are measured in CPU time, because elapsed time depends on the host's load.
 */
import { createTable } from './figure-table.ts';
import { summariseSamples } from './statistics.ts';

export interface Guard {
  readonly label: string;
  readonly unit: string;
  /** The largest permitted ratio of the current value to the baseline value. */
  readonly ratioMax: number;
}

export const GUARDS = {
  // A failover is mostly waiting, so CPU time would not show a regression.
  failover: { label: 'failover time', unit: 'ms', ratioMax: 2 },
  idleCpu: { label: 'CPU time of an idle follower', unit: 'ms/s', ratioMax: 1.5 },
  memory: { label: 'resident memory of a node', unit: 'MB', ratioMax: 1.3 },
  up: { label: 'greenwave up, CPU time to first leader', unit: 'ms', ratioMax: 1.5 },
  memoryCommits: { label: 'CPU time per commit, in memory', unit: 'µs', ratioMax: 1.5 },
  diskCommits: { label: 'CPU time per commit, on disk', unit: 'µs', ratioMax: 1.5 },
} as const satisfies Record<string, Guard>;

export interface GuardResult {
  readonly guard: Guard;
  readonly ratio: number;
  readonly hasPassed: boolean;
}

/**
 * Compares the median of the current revision with that of the baseline, and checks the result
 * against a regression limit. The check fails if there are no samples.
 */
export const checkGuard = (
  guard: Guard,
  samples: { readonly current: readonly number[]; readonly baseline: readonly number[] },
): GuardResult => {
  const ratio =
    summariseSamples(samples.current).median / summariseSamples(samples.baseline).median;
  return { guard, ratio, hasPassed: ratio <= guard.ratioMax };
};

export const formatGuards = (results: readonly GuardResult[]): string => {
  const table = createTable(['guard', 'current vs. baseline', 'limit', 'result']);
  for (const { guard, ratio, hasPassed } of results) {
    const limit = `at most ${guard.ratioMax} ×`;
    table.push([guard.label, `${ratio.toFixed(2)} ×`, limit, hasPassed ? 'pass' : 'FAIL']);
  }
  return table.toString();
};
