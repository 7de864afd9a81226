/** Finds out whether the day or the month stands first in the dates of a log. */
import type { DateOrder } from './clock-text.ts';
import { DateOrderError } from './log-clock.ts';

/** Reads again if a later date shows that its day stands before its month, or after it. */
export const inProvenOrder = async <Found>(read: (order?: DateOrder) => Promise<Found>) => {
  try {
    return { found: await read(), dateOrder: undefined };
  } catch (error) {
    if (!(error instanceof DateOrderError)) throw error;
    return { found: await read(error.order), dateOrder: error.order };
  }
};
