/**
 * A run starts with empty streets, so a short one favours a timing whose queues keep growing. Such
 * a period gets a warning and a warm-up.
 */

import { computeFillTimeS } from '../drive/scenario-defaults.ts';

export interface Period {
  readonly beginS: number;
  readonly endS: number;
}

const PERIOD_S_MIN = 1800;

export const isShort = ({
  beginS,
  endS,
}: {
  readonly beginS: number;
  readonly endS?: number;
}): boolean => endS !== undefined && endS - beginS < PERIOD_S_MIN;

/** Returns the time at the start of a short period that is not measured. */
export const computeWarmUpS = (period: Period): number =>
  isShort(period) ? computeFillTimeS(period) : 0;

export const listPeriodWarnings = (
  period: Parameters<typeof isShort>[0],
  warmUpS = 0,
): string[] => {
  const { beginS, endS = beginS } = period;
  const start = warmUpS > 0 ? `of which the first ${warmUpS} s are a warm-up` : 'without a warm-up';
  return isShort(period)
    ? [
        `The period is short: ${Math.round(endS - beginS)} s, ${start}. Queues that grow slowly may not show; confirm the result with an hour of demand.`,
      ]
    : [];
};
