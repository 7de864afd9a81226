/**
 * The requirements that come before any gain, in their order of precedence: the user's limits, the
 * coordination that exists today, and the crossings.
 */

import { findCommonCycleS } from '../../coordination/own-cycle.ts';
import type { Signal } from '../model/network.ts';
import type { CycleRange, RequiredSplit, Timing } from '../model/search-input.ts';

export interface UnmetLimit {
  readonly code: 'cycle' | 'min-green' | 'crossing';
  readonly message: string;
}

/** A neighbour with which a signal is coordinated today, and the neighbour's existing cycle. */
export interface Partner {
  readonly id: string;
  readonly cycleS: number;
}

export interface SignalRequirements {
  /** The cycles that the user allows. Undefined if the user set no limit. */
  readonly cycles: CycleRange | undefined;
  readonly requiredSplits: readonly RequiredSplit[];
  readonly partners: readonly Partner[];
}

export const isInRange = (cycleS: number, { minS, maxS }: CycleRange): boolean =>
  cycleS >= minS && cycleS <= maxS;

/** True if two cycles are equal, or one is half the other. */
export const fitsCycle = (a: number, b: number): boolean =>
  findCommonCycleS(a, b) !== undefined && Math.max(a, b) < 2.5 * Math.min(a, b);

export const listUnmetLimits = (
  { cycles, requiredSplits }: SignalRequirements,
  { cycleS, phases }: Timing,
): UnmetLimit[] => [
  ...(cycles && !isInRange(cycleS, cycles)
    ? [{ code: 'cycle', message: `its cycle of ${cycleS} s is outside --cycle` } as const]
    : []),
  ...requiredSplits.flatMap(({ phase, code, neededS }) => {
    const splitS = phases.find(({ number }) => number === phase)?.splitS ?? 0;
    const message = `phase ${phase} has ${splitS} s, and ${code === 'crossing' ? 'its crossing' : '--min-green'} needs ${neededS} s`;
    return splitS < neededS ? { code, message } : [];
  }),
];

/** The numbers of violations, in the order of precedence. */
export type Violations = readonly number[];

export const compareViolations = (a: Violations, b: Violations): number =>
  a.map((count, k) => count - (b[k] ?? 0)).find((difference) => difference !== 0) ?? 0;

/** A partner without an entry in `timings` keeps its cycle. */
export const countViolations = (
  requirements: ReadonlyMap<Signal, SignalRequirements>,
  timings: ReadonlyMap<Signal, Timing>,
): Violations => {
  const cyclesS = new Map([...timings].map(([{ id }, { cycleS }]) => [id, cycleS]));
  let [limits, pairs, crossings] = [0, 0, 0];
  for (const [signal, own] of requirements) {
    const timing = timings.get(signal) ?? signal.timing;
    const codes = listUnmetLimits(own, timing).map(({ code }) => code);
    if (codes.some((code) => code !== 'crossing')) limits += 1;
    if (codes.includes('crossing')) crossings += 1;
    pairs += own.partners.filter(
      ({ id, cycleS }) => !fitsCycle(timing.cycleS, cyclesS.get(id) ?? cycleS),
    ).length;
  }
  return [limits, pairs, crossings];
};
