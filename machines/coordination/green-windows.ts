/**
 * Computes when each signal group of an intersection is green under the splits of a plan, relative
 * to the start of the intersection's cycle. Pure helper functions for `plan-builder.ts`,
 * `offsets.ts` and `delay-estimate.ts`.
 */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../protocol/district/plan.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { changeMs, findContinuingGroups } from '../intersection-model/stage-sequence.ts';
import type { GreenWindow } from './bandwidth.ts';

export interface StageWindow {
  readonly stage: Stage;
  readonly fromS: number;
  /** The stage's green time, excluding the change interval that follows. */
  readonly greenS: number;
  /** The signal groups that stay green into the next stage. */
  readonly continuingGroups: ReadonlySet<string>;
}

/** Returns the stages of a plan in cycle order, each with its start time and green time. */
export const computeStageWindows = (
  intersection: Intersection,
  splits: IntersectionPlan['splits'],
): StageWindow[] => {
  const found = splits.flatMap(({ stage, splitS }) => {
    const definition = intersection.stages.find(({ id }) => id === stage);
    return definition ? [{ stage: definition, splitS }] : [];
  });
  let fromS = 0;
  return found.map(({ stage, splitS }, index) => {
    const next = found[(index + 1) % found.length]?.stage ?? stage;
    const greenS = splitS - changeMs(intersection, stage, next) / 1000;
    const window: StageWindow = {
      stage,
      fromS,
      greenS,
      continuingGroups: findContinuingGroups(intersection, { from: stage, to: next }),
    };
    fromS += splitS;
    return window;
  });
};

/** Returns the green windows of signal group `group` in one cycle. */
export const computeGreenWindows = (
  windows: readonly StageWindow[],
  group: string,
  cycleS: number,
): GreenWindow[] => {
  const windowAt = (index: number) =>
    windows[(index + windows.length) % windows.length] as StageWindow;
  const staysGreen = (index: number) => windowAt(index).continuingGroups.has(group);
  if (windows.length > 0 && windows.every((_, index) => staysGreen(index))) {
    return [{ fromS: 0, lengthS: cycleS }];
  }
  return windows.flatMap((window, index) => {
    if (!greenGroupsOf(window.stage).includes(group) || staysGreen(index - 1)) return [];
    let last = index;
    while (staysGreen(last)) last += 1;
    const end = windowAt(last);
    const wrapS = last >= windows.length ? cycleS : 0;
    return [{ fromS: window.fromS, lengthS: end.fromS + end.greenS + wrapS - window.fromS }];
  });
};
