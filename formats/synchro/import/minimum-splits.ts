/**
 * Lengthens splits that are too short for a vehicle signal group's minimum green and change
 * interval. Synchro allows such splits, but a controller never cuts a minimum green. Crossings are
 * left alone, because the controller holds the green for a crossing that is longer than its split.
 */

import { wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import { computeEnding } from './cycle-greens.ts';
import type { PhasedGroup } from './signal-groups.ts';
import { findRuns, type Timeline } from './timeline.ts';

/** No interval is shortened below this time. */
const SPLIT_MIN_S = 0.1;

export interface FittedTimeline {
  readonly timeline: Timeline;
  /** The ids of the signal groups whose splits were lengthened. */
  readonly lengthened: readonly string[];
}

/**
 * Takes the missing time from the intervals with the most slack, and lengthens the cycle only if
 * they have too little. The longest interval determines the green wave, so it keeps its start.
 */
export const enforceMinimumSplits = (
  timeline: Timeline,
  lamps: readonly PhasedGroup[],
): FittedTimeline => {
  const intervals = timeline.map((interval) => ({ ...interval }));
  const needs = lamps
    .filter(({ group }) => group.kind === 'vehicle')
    .flatMap((phased) =>
      findRuns(intervals, phased).map((run) => ({
        id: phased.group.id,
        own: intervals.filter((interval) => run.protectedIntervals.includes(interval)),
        neededS: phased.group.minGreenS + computeEnding(phased.group, run).changeS,
      })),
    );
  type Need = (typeof needs)[number];
  const surplusS = ({ own, neededS }: Need) => roundToMs(sumSplits(own) - neededS);
  const slackS = (interval: Need['own'][number]) => {
    const surplusesS = needs.filter(({ own }) => own.includes(interval)).map(surplusS);
    const isForVehicles = surplusesS.length > 0;
    return isForVehicles ? Math.max(0, Math.min(interval.splitS - SPLIT_MIN_S, ...surplusesS)) : 0;
  };
  const lengthened = needs.filter((need) => need.own.length > 0 && surplusS(need) < 0);
  if (lengthened.length === 0) return { timeline, lengthened: [] };
  for (const need of lengthened) {
    let missingS = Math.max(0, -surplusS(need));
    const last = need.own.at(-1);
    if (last) last.splitS = roundToMs(last.splitS + missingS);
    for (const donor of intervals.toSorted((a, b) => slackS(b) - slackS(a))) {
      const takenS = Math.min(missingS, slackS(donor));
      donor.splitS = roundToMs(donor.splitS - takenS);
      missingS -= takenS;
    }
  }
  const longestS = Math.max(...timeline.map(({ splitS }) => splitS));
  const anchor = timeline.findIndex(({ splitS }) => splitS === longestS);
  const firstS = (timeline[anchor]?.startS ?? 0) - sumSplits(intervals.slice(0, anchor));
  return {
    timeline: intervals.map((interval, k) => ({
      ...interval,
      startS: wrapToCycle(firstS + sumSplits(intervals.slice(0, k)), sumSplits(intervals)),
    })),
    lengthened: [...new Set(lengthened.map(({ id }) => id))],
  };
};
