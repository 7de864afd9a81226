/** Determines whether the dates in a log are day-first or month-first. */

import { DateOrderError } from './log-clock.ts';
import type { DateOrder } from './timestamp-text.ts';

/**
 * Runs `read`, and retries with the correct date order if a later date contradicts the initial
 * guess.
 */
export const withDetectedDateOrder = async <Result>(
  read: (order?: DateOrder) => Promise<Result>,
) => {
  try {
    return { found: await read(), dateOrder: undefined };
  } catch (error) {
    if (!(error instanceof DateOrderError)) throw error;
    return { found: await read(error.order), dateOrder: error.order };
  }
};
