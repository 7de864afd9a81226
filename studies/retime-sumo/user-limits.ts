/** The limits that the user sets on the timing of SUMO programs. They come before any gain. */
import type { ExistingLight } from './existing-lights.ts';
import { greenOf } from './ring-timing.ts';
import { type CycleRange, cycleOf, type LightTiming } from './timing.ts';

export interface UserLimits {
  readonly cycles?: CycleRange | undefined;
  readonly minGreenS?: number | undefined;
}

/** Returns the option whose limit a timing breaks, if there is one. */
export const findBrokenLimit = (
  light: ExistingLight,
  timing: LightTiming,
  { cycles, minGreenS = 0 }: UserLimits,
): string | undefined => {
  const cycleS = cycleOf(timing);
  if (cycles && (cycleS < cycles.minS || cycleS > cycles.maxS)) return '--cycle';
  // The minimums include `minGreenS` wherever it applies.
  const greensS = light.rings
    ? light.toSumo(timing).phases.map(greenOf)
    : timing.durationsS.filter((_, k) => (light.minimumsS[k] ?? 0) >= minGreenS);
  return greensS.some((greenS) => greenS < minGreenS) ? '--min-green' : undefined;
};
