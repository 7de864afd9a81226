/** The mean wait at a crossing, after the Highway Capacity Manual 2000, equation 18-5. */

import { changeOf } from '../../../machines/signals/timing-search/model/phases.ts';
import type { Timing } from '../../../machines/signals/timing-search/model/search-input.ts';

/** People still start to cross in the first seconds of the pedestrian clearance. */
const LATE_START_S = 4;

/** Returns the delay at each crossing of a signal. */
export const listPedestrianDelaysS = ({ cycleS, phases }: Timing): number[] =>
  phases
    .filter(({ walkS }) => walkS > 0)
    .map((phase) => {
      const restS = phase.splitS - changeOf(phase) - phase.flashingDontWalkS;
      const walkS = Math.max(phase.walkS, phase.recall === 'rest-in-walk' ? restS : 0);
      return Math.max(0, cycleS - walkS - LATE_START_S) ** 2 / (2 * cycleS);
    });
