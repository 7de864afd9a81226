/**
 * Computes when each signal group of an intersection is green under the splits of a plan, relative
 * to the start of the intersection's cycle. Pure helper functions for `plan-builder.ts` and
 * `offsets.ts`.
 */
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { type PlannedChange, timePlannedChange } from '../intersection-model/planned-change.ts';
import type { GreenWindow } from './bandwidth.ts';

export interface StageWindow {
  readonly stage: Stage;
  readonly fromS: number;
  readonly splitS: number;
  /** The changes into and out of the stage. */
  readonly entry: PlannedChange;
  readonly exit: PlannedChange;
}

/** Returns the stages of a plan in cycle order, each with its start time and its changes. */
export const computeStageWindows = (
  intersection: Intersection,
  splits: IntersectionPlan['splits'],
): StageWindow[] => {
  const found = splits.flatMap(({ stage, splitS }) => {
    const definition = intersection.stages.find(({ id }) => id === stage);
    return definition ? [{ stage: definition, splitS }] : [];
  });
  let untilS = 0;
  return found.map(({ stage, splitS }, index) => {
    const previous = found.at(index - 1)?.stage ?? stage;
    const next = found[(index + 1) % found.length]?.stage ?? stage;
    const fromS = untilS;
    untilS += splitS;
    return {
      stage,
      fromS,
      splitS,
      entry: timePlannedChange(intersection, previous, stage),
      exit: timePlannedChange(intersection, stage, next),
    };
  });
};

/**
 * Returns the green time that a stage adds to one of its signal groups. It is negative if the
 * group's intergreen is longer than the split, and so begins in an earlier stage.
 */
const computeStageGreenS = ({ splitS, entry, exit }: StageWindow, group: string): number =>
  splitS - ((entry.entriesMs.get(group) ?? 0) + (exit.exitsMs.get(group) ?? 0)) / 1000;

/** Returns the green windows of signal group `group` in one cycle of `cycleS`. */
export const computeGreenWindows = (
  windows: readonly StageWindow[],
  group: string,
  cycleS: number,
): GreenWindow[] => {
  const isServed = ({ stage }: StageWindow) => greenGroupsOf(stage).includes(group);
  const ends = ({ exit }: StageWindow) => exit.exitsMs.has(group);
  if (windows.some(isServed) && !windows.some(ends)) return [{ fromS: 0, lengthS: cycleS }];
  return windows.flatMap((window, index) => {
    const entryMs = window.entry.entriesMs.get(group);
    if (entryMs === undefined) return [];
    const ahead = [...windows.slice(index), ...windows.slice(0, index)];
    const run = ahead.slice(0, ahead.findIndex(ends) + 1);
    const lengthS = run.reduce((sum, one) => sum + computeStageGreenS(one, group), 0);
    return [{ fromS: window.fromS + entryMs / 1000, lengthS: Math.max(0, lengthS) }];
  });
};
