/** Selects the period that the time-space diagram of a SUMO run shows by default. */

import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import type { DriveSetup } from '../drive/drive-run.ts';

const SPAN_S = 600;
const BEFORE_FAULT_S = 120;

/**
 * Returns a ten-minute period around the first fault, or in the middle of the run if it has no
 * faults.
 */
export const selectDefaultSpan = ({
  scenario: { beginS },
  endS,
  faults = [],
}: DriveSetup): TimeRange => {
  const [fault] = faults;
  const durationS = Math.max(SPAN_S, (endS ?? beginS + 2 * SPAN_S) - beginS);
  const startS = fault ? fault.atS - BEFORE_FAULT_S : (durationS - SPAN_S) / 2;
  const fromMs = 1000 * Math.max(0, Math.min(startS, durationS - SPAN_S));
  return { fromMs, toMs: fromMs + SPAN_S * 1000 };
};
