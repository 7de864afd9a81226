/**
 * Counts the vehicles that SUMO deleted before they departed, from its summary output. They appear
 * in no trip output. SUMO reports only their total for each step, as `ended` minus `arrived`.
 *
 * A vehicle that exceeds `max-depart-delay` was kept out by congestion, so it counts as delayed. A
 * vehicle that `scale` or an invalid route removes is not part of the demand. If both occur in one
 * step, as many vehicles count as timed out as were waiting, which never favours the control.
 */

import { parseSumoTime } from '../../../formats/sumo/io/time.ts';
import type { Discards } from '../summary/output-figures.ts';

export interface DiscardsReader {
  /** Reads whole `<step>` elements. */
  write(text: string): void;
  end(): Discards;
}

/** The output has an element for every step, and this expression is much faster than `sax`. */
const STEP = /<step time="([^"]*)"[^>]* waiting="(\d+)" ended="(\d+)" arrived="(\d+)"/g;

/** @param maxDepartDelayS - Negative if SUMO lets vehicles wait indefinitely. */
export const createDiscardsReader = (maxDepartDelayS: number, stepS: number): DiscardsReader => {
  let [discarded, waiting, timedOut, dueSumS, timeS] = [0, 0, 0, 0, 0];
  return {
    write: (text) => {
      for (const [, time = '', nowWaiting, ended, arrived] of text.matchAll(STEP)) {
        timeS = parseSumoTime(time);
        const added = Number(ended) - Number(arrived) - discarded;
        // With a limit below one step, a vehicle can time out without ever being listed as waiting.
        const candidates = maxDepartDelayS < stepS ? added : Math.min(added, waiting);
        const count = maxDepartDelayS < 0 ? 0 : candidates;
        timedOut += count;
        dueSumS += count * (timeS - maxDepartDelayS);
        discarded += added;
        waiting = Number(nowWaiting);
      }
    },
    end: () => ({
      timedOut,
      timedOutDelayS: timedOut * (timeS + stepS) - dueSumS,
      skipped: discarded - timedOut,
      endS: timeS + stepS,
    }),
  };
};
