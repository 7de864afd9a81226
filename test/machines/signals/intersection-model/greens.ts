/** Builds the greens that the controller would send, for tests of lamp sequences. */
import type { Green } from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import {
  changeStage,
  startStage,
} from '../../../../machines/signals/signal-control/stages/stage-change.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';

/** Returns a green that starts at `fromMs` after all-red. */
export const firstGreenOf = (
  intersection: Intersection,
  { stage, fromMs, untilMs }: Pick<Green, 'stage' | 'fromMs' | 'untilMs'>,
): Green => ({ ...startStage(intersection, stage, fromMs), untilMs });

/** Returns a green of `stage` that follows `current` as soon as possible and lasts `greenMs`. */
export const greenAfter = (
  intersection: Intersection,
  current: Green,
  { stage, greenMs }: { readonly stage: Stage; readonly greenMs: number },
): Green => {
  const { next } = changeStage(intersection, current, stage, { atMs: current.untilMs });
  return { ...next, untilMs: next.fromMs + greenMs };
};
