/**
 * Performance regression checks. Each check compares the median result of the current revision with
 * that of a baseline revision measured in the same run. The limits are relative, because absolute
 * figures depend on the host and its load.
 */
import { createTable } from './figure-table.ts';
import { summariseSamples } from './statistics.ts';

export interface Guard {
  readonly label: string;
  readonly unit: string;
  /**
   * Regression limits. `maxRatio` and `minRatio` apply to the ratio of the current value to the
   * baseline value. `maxIncrease` applies to their difference.
   */
  readonly kind: 'maxRatio' | 'minRatio' | 'maxIncrease';
  readonly limit: number;
}

export const GUARDS = {
  failover: { label: 'failover time', unit: 'ms', kind: 'maxRatio', limit: 2 },
  idleCpu: { label: 'CPU time of an idle follower', unit: 'ms/s', kind: 'maxRatio', limit: 2 },
  memory: { label: 'resident memory of a node', unit: 'MB', kind: 'maxRatio', limit: 1.3 },
  up: { label: 'greenwave up, time to first leader', unit: 'ms', kind: 'maxIncrease', limit: 1000 },
  memoryCommits: {
    label: 'throughput in memory',
    unit: 'commits/s',
    kind: 'minRatio',
    limit: 0.25,
  },
  diskCommits: { label: 'throughput on disk', unit: 'commits/s', kind: 'minRatio', limit: 0.25 },
} as const satisfies Record<string, Guard>;

export interface GuardResult {
  readonly guard: Guard;
  readonly ratio: number;
  readonly increase: number;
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
  const current = summariseSamples(samples.current).median;
  const baseline = summariseSamples(samples.baseline).median;
  const ratio = current / baseline;
  const increase = current - baseline;
  const hasPassed = {
    maxRatio: ratio <= guard.limit,
    minRatio: ratio >= guard.limit,
    maxIncrease: increase <= guard.limit,
  }[guard.kind];
  return { guard, ratio, increase, hasPassed };
};

export const formatGuards = (results: readonly GuardResult[]): string => {
  const table = createTable(['guard', 'current vs. baseline', 'limit', 'result']);
  for (const { guard, ratio, increase, hasPassed } of results) {
    const { label, unit, kind, limit } = guard;
    const times = `${ratio.toFixed(2)} ×`;
    const difference = `${increase < 0 ? '' : '+'}${Math.round(increase)} ${unit}`;
    const comparison = {
      maxRatio: [times, `at most ${limit} ×`],
      minRatio: [times, `at least ${limit} ×`],
      maxIncrease: [`${times}, ${difference}`, `at most +${limit} ${unit}`],
    }[kind];
    table.push([label, ...comparison, hasPassed ? 'pass' : 'FAIL']);
  }
  return table.toString();
};
