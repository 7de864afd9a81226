/**
 * Decides whether the leader may retime an intersection. It leaves alone what the delay estimate
 * cannot judge, and what would lose green by running stages in place of its green intervals.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { hasInnerStopLines } from '../../../protocol/district/inner-stop-lines.ts';
import { followsPlan } from '../../../protocol/district/queries.ts';
import type { ExclusionReason } from '../../../protocol/district/status/retiming-exclusion.ts';
import { findCycleGreens, type SignalTiming } from '../signal-control/plans/existing-timing.ts';
import { computeGreenWindows, computeStageWindows } from './green-windows.ts';

/** The green per cycle that vehicles may lose when stages replace green intervals. */
const GREEN_LOSS_S_MAX = 2;

/** Returns why the leader must keep an intersection's timing, or undefined if it may change it. */
export const findObstacle = (
  intersection: Intersection,
  timing: SignalTiming,
): ExclusionReason | undefined => {
  if (!followsPlan(intersection)) return 'controlMode';
  if (hasInnerStopLines(intersection)) return 'innerStopLines';
  if (isStretchable(intersection, timing) || doStagesMatchCycleGreens(intersection, timing)) {
    return undefined;
  }
  return 'unstretchableTimetable';
};

/** Returns the timing with an offset that no existing program has, as after any retiming. */
export const asRetimed = (timing: SignalTiming): SignalTiming => ({ ...timing, offsetS: -1 });

/** True if the intersection still runs its green intervals once it has been retimed. */
export const isStretchable = (intersection: Intersection, timing: SignalTiming): boolean =>
  findCycleGreens(intersection, asRetimed(timing)) !== undefined;

const doStagesMatchCycleGreens = (intersection: Intersection, timing: SignalTiming): boolean => {
  const { greens = {} } = findCycleGreens(intersection, timing) ?? {};
  const stages = computeStageWindows(intersection, timing.splits);
  return intersection.groups.every(({ id, kind }) => {
    const existingS = (greens[id] ?? []).reduce(
      (sum, { fromS, untilS }) => sum + untilS - fromS,
      0,
    );
    const windows = computeGreenWindows(stages, id, timing.cycleS);
    if (existingS > 0 && windows.length === 0) return false;
    const stagedS = windows.reduce((sum, { lengthS }) => sum + lengthS, 0);
    return kind === 'pedestrian' || stagedS >= existingS - GREEN_LOSS_S_MAX;
  });
};
