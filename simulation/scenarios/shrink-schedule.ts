/** Minimises the fault schedule of a failed simulation run. */
import { generateRunSchedule, type Outcome, simulate } from './run-seed.ts';
import { shrink } from './shrink.ts';
import type { SimulateOptions } from './simulate-options.ts';

/** Maximum number of simulation runs when minimising a schedule. */
const SHRINK_RUNS_MAX = 300;

/**
 * Returns the indices of a subset of the faults that still reproduces the first invariant violation
 * of a failed run. Calls `onAttempt` before each attempt, with the number of faults in that
 * attempt.
 */
export const shrinkSchedule = (
  { only, ...base }: SimulateOptions,
  failed: Outcome,
  onAttempt: (faults: number) => void,
): Promise<readonly number[]> =>
  shrink({
    indices: only ?? generateRunSchedule(base).map((_, index) => index),
    runsMax: SHRINK_RUNS_MAX,
    fails: async (subset) => {
      onAttempt(subset.length);
      const outcome = await simulate({ ...base, only: subset });
      return outcome.violations[0]?.invariant === failed.violations[0]?.invariant;
    },
  });
