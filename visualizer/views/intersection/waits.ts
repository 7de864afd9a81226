/** Finds how long each call waited, and what became of it. */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { GroupTimeline } from './timeline.ts';

export interface Wait extends TimeRange {
  readonly group: string;
  /** False if the call was already active when the data begins, so that the wait was longer. */
  readonly hasStart: boolean;
  /** `dropped`: the call ended without a green. `unknown`: the data ends, or has no lamp. */
  readonly outcome: 'green' | 'dropped' | 'unknown';
}

/** The end of a call and the start of its green are recorded by different processes. */
const SERVICE_TOLERANCE_MS = 1_500;

/** @param gaps The periods without data, in which no call is known to have begun or ended. */
export const findWaits = (
  { id, lamps, calls }: GroupTimeline,
  gaps: readonly TimeRange[] = [],
): Wait[] => {
  const isNear = (oneMs: number, otherMs: number) =>
    Math.abs(oneMs - otherMs) <= SERVICE_TOLERANCE_MS;
  const [firstMs = 0, lastMs] = [calls[0]?.fromMs, calls.at(-1)?.toMs];
  return calls.flatMap(({ value, fromMs, toMs }): Wait[] => {
    if (!value) return [];
    const during = lamps.filter(
      (lamp) => lamp.toMs > fromMs && lamp.fromMs <= toMs + SERVICE_TOLERANCE_MS,
    );
    const green = during.find((lamp) => isGreen(lamp.value));
    if (green && green.fromMs <= fromMs) return [];
    const hasStart = fromMs > firstMs && !gaps.some((gap) => isNear(gap.toMs, fromMs));
    const wait = { group: id, fromMs, toMs, hasStart };
    if (green) return [{ ...wait, toMs: green.fromMs, outcome: 'green' }];
    const isCut = toMs === lastMs || gaps.some((gap) => isNear(gap.fromMs, toMs));
    const isKnown = !isCut && during.at(-1)?.value !== undefined;
    return [{ ...wait, outcome: isKnown ? 'dropped' : 'unknown' }];
  });
};
