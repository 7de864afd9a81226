/** The cost that keeps a lane group from falling to level of service F, unless that saves much. */

import type { Approach } from '../model/network.ts';
import { assessApproach } from '../model/performance.ts';
import type { Traffic } from '../model/platoons.ts';
import type { LaneGroup } from '../model/search-input.ts';

/** F begins above 80 s. A step is judged only on the approaches near it, so the search aims lower. */
const DELAY_TARGET_S = 79.8;
/** The cost of each second by which a lane group misses the target, whatever its flow. */
const FAILURE_COST = 2_000;

/** Returns the lane groups that have counts, and meet the target under the existing timing. */
export const findGuardedGroups = (existing: Traffic): Set<LaneGroup> =>
  new Set(
    [...existing.discharges.keys()]
      .filter(({ signal }) => signal.hasCounts)
      .flatMap((approach) => assessApproach(approach, existing))
      .flatMap(({ group, delayS }) => (delayS > DELAY_TARGET_S ? [] : group)),
  );

/** Returns the cost in vehicle-seconds per hour. */
export const computeFailureCost = (
  guarded: ReadonlySet<LaneGroup>,
  approaches: readonly Approach[],
  traffic: Traffic,
): number => {
  let excessS = 0;
  for (const approach of approaches) {
    for (const { group, delayS } of assessApproach(approach, traffic))
      if (guarded.has(group)) excessS += Math.max(0, delayS - DELAY_TARGET_S);
  }
  return FAILURE_COST * excessS;
};
