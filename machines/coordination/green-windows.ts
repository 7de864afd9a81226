/**
 * Computes when each signal group of an intersection is green under the splits of a plan, relative
 * to the start of the intersection's cycle. Pure helper functions for `plan-builder.ts`,
 * `offsets.ts` and `delay-estimate.ts`.
 */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../protocol/district/plan.ts';
import { litBy } from '../../protocol/district/queries.ts';
import { changeMs, keptBy } from '../intersection-model/stage-sequence.ts';
import type { GreenWindow } from './bandwidth.ts';

export interface StageWindow {
  readonly stage: Stage;
  readonly fromS: number;
  /** The stage's green time, excluding the change interval that follows. */
  readonly greenS: number;
  /** The signal groups that stay green into the next stage. */
  readonly kept: ReadonlySet<string>;
}

/** Returns the stages of a plan in cycle order, each with its start time and green time. */
export const stageWindows = (
  intersection: Intersection,
  splits: IntersectionPlan['splits'],
): StageWindow[] => {
  const found = splits.flatMap(({ stage, splitS }) => {
    const known = intersection.stages.find(({ id }) => id === stage);
    return known ? [{ stage: known, splitS }] : [];
  });
  let fromS = 0;
  return found.map(({ stage, splitS }, place) => {
    const next = found[(place + 1) % found.length]?.stage ?? stage;
    const greenS = splitS - changeMs(intersection, stage, next) / 1000;
    const turn: StageWindow = {
      stage,
      fromS,
      greenS,
      kept: keptBy(intersection, { from: stage, to: next }),
    };
    fromS += splitS;
    return turn;
  });
};

/** Returns the green windows of signal group `group` in one cycle. */
export const greenWindows = (
  turns: readonly StageWindow[],
  group: string,
  cycleS: number,
): GreenWindow[] => {
  const turnAt = (place: number) => turns[(place + turns.length) % turns.length] as StageWindow;
  const isKept = (place: number) => turnAt(place).kept.has(group);
  if (turns.length > 0 && turns.every((_, place) => isKept(place))) {
    return [{ fromS: 0, lengthS: cycleS }];
  }
  return turns.flatMap((turn, place) => {
    if (!litBy(turn.stage).includes(group) || isKept(place - 1)) return [];
    let last = place;
    while (isKept(last)) last += 1;
    const end = turnAt(last);
    const wrapS = last >= turns.length ? cycleS : 0;
    return [{ fromS: turn.fromS, lengthS: end.fromS + end.greenS + wrapS - turn.fromS }];
  });
};
