/**
 * The rule on level of service: no lane group falls to F if a timing without that keeps most of the
 * gain. This file finds such lane groups, and states the cost that leads the search away from them.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Approach } from '../model/network.ts';
import { assessApproach, type GroupPerformance } from '../model/performance.ts';
import type { Traffic } from '../model/platoons.ts';
import type { LaneGroup } from '../model/search-input.ts';

/** F begins above 80 s. A step is judged only on the approaches near it, so the search aims lower. */
const DELAY_TARGET_S = 79.8;
/** The cost of each second by which a lane group misses the target, whatever its flow. */
const EXCESS_COST = 10_000;

export const isFailing = ({ volumeToCapacity, delayS }: GroupPerformance): boolean =>
  volumeToCapacity > 1 || delayS >= 80.05;

/** The lane groups that should stay better than F. */
export type GuardedGroups = ReadonlySet<LaneGroup>;

/** Returns the lane groups that have counts, and are better than F under the existing timing. */
export const findGuardedGroups = (existing: Traffic): GuardedGroups =>
  new Set(
    [...existing.discharges.keys()]
      .filter(({ signal }) => signal.hasCounts)
      .flatMap((approach) => assessApproach(approach, existing))
      .flatMap((one) => (isFailing(one) ? [] : one.group)),
  );

export const assessGuarded = (
  guarded: GuardedGroups | undefined,
  approaches: readonly Approach[],
  traffic: Traffic,
): GroupPerformance[] =>
  guarded
    ? approaches
        .flatMap((approach) => assessApproach(approach, traffic))
        .filter(({ group }) => guarded.has(group))
    : [];

/** Returns the cost of missing the target, in vehicle-seconds per hour. */
export const computeFailureCost = (groups: readonly GroupPerformance[]): number =>
  EXCESS_COST * sumOf(groups.map(({ delayS }) => Math.max(0, delayS - DELAY_TARGET_S)));
