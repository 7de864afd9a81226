/** Sums the outcomes of several simulation runs. */
import type { Outcome } from './run-seed.ts';

const summedCounts = [
  'faults',
  'leaderChanges',
  'crashes',
  'wipes',
  'partitions',
  'cuts',
  'stalls',
  'suspensions',
  'commits',
  'reads',
  'yields',
  'outbids',
  'grants',
  'releases',
  'greens',
  'events',
] as const;

export interface RunTotals extends Readonly<Record<(typeof summedCounts)[number], number>> {
  readonly kind: 'summary';
  readonly runs: number;
  readonly nodes: number;
  readonly virtualSeconds: number;
  readonly wallSeconds: number;
  /** The ratio of virtual time to wall-clock time. */
  readonly speed: number;
  readonly intersectionHours: number;
  readonly groups: number;
  readonly settledSecondsMax: number;
  readonly failedSeeds: readonly number[];
  readonly violations: readonly (Outcome['violations'][number] & { readonly seed: number })[];
}

/** Sums the outcomes of all runs. `wallMs` is their total wall-clock duration. */
export const sumOutcomes = (outcomes: readonly Outcome[], wallMs: number): RunTotals => {
  const sum = (select: (outcome: Outcome) => number) =>
    outcomes.reduce((total, outcome) => total + select(outcome), 0);
  const sums = Object.fromEntries(summedCounts.map((key) => [key, sum((outcome) => outcome[key])]));
  const virtualSeconds = Math.round(sum((outcome) => outcome.virtualSeconds) * 1000) / 1000;
  const failed = outcomes.filter(({ violations }) => violations.length > 0);
  return {
    kind: 'summary',
    runs: outcomes.length,
    nodes: outcomes[0]?.nodes ?? 0,
    virtualSeconds,
    wallSeconds: Math.round(wallMs) / 1000,
    speed: wallMs > 0 ? Math.round((virtualSeconds / wallMs) * 10_000) / 10 : 0,
    ...(sums as Record<(typeof summedCounts)[number], number>),
    intersectionHours: Math.round(sum((outcome) => outcome.intersectionHours) * 1000) / 1000,
    groups: Math.max(0, ...outcomes.map(({ groups }) => groups)),
    settledSecondsMax: Math.max(0, ...outcomes.map(({ settledSeconds }) => settledSeconds ?? 0)),
    failedSeeds: failed.map(({ seed }) => seed).sort((a, b) => a - b),
    violations: failed.flatMap(({ seed, violations }) =>
      violations.map((violation) => ({ seed, ...violation })),
    ),
  };
};
