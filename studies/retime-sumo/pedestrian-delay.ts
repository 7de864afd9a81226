/**
 * Estimates how long pedestrians wait for walk, which the queue model omits. They arrive at random,
 * so their mean wait is the square of the time without walk over twice the cycle (Highway Capacity
 * Manual 2000, equation 18-5).
 */

import { isGreen, linksOf } from '../../formats/sumo/import/phase-classes.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { ExistingLight } from './existing-lights.ts';
import { cycleOf, type Timing } from './timing.ts';

/**
 * Returns the total wait at each light. SUMO does not report where people cross, so each of them is
 * assumed to use one crossing, and all crossings equally.
 */
export const estimatePedestrianDelays = (
  lights: readonly ExistingLight[],
  timing: Timing,
  people: number,
): number[] => {
  const crossings = lights.map(({ rules }) =>
    rules.groups.filter(({ kind, movements }) => kind === 'pedestrian' && movements),
  );
  const perCrossing = people / (crossings.flat().length || 1);
  return timing.map((one, k) => {
    const phases = lights[k]?.program.phases ?? [];
    const waitsS = (crossings[k] ?? []).map((crossing) => {
      const [link = 0] = linksOf(crossing);
      const redS = sumOf(
        one.durationsS.filter((_, phase) => !isGreen(phases[phase]?.state ?? '', link)),
      );
      return redS ** 2 / (2 * cycleOf(one) || 1);
    });
    return perCrossing * sumOf(waitsS);
  });
};
