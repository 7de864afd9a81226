/** Formats a timing as programs for SUMO. A light whose timing is unchanged gets none. */

import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import { formatProgramFile } from '../../formats/sumo/programs/program-file.ts';
import type { ExistingLight } from './existing-lights.ts';
import { isSameTiming, type LightTiming, type Timing } from './timing.ts';

export const RETIMED_ID = 'retimed';

export const isRetimed = (
  { existing }: ExistingLight,
  timing: LightTiming | undefined,
): timing is LightTiming => timing !== undefined && !isSameTiming(timing, existing);

export const formatRetimedPrograms = (
  { programs }: SumoNetwork,
  lights: readonly ExistingLight[],
  timing: Timing,
): string => {
  // SUMO rejects a second program with the same id, as in a scenario that was retimed before.
  const taken = new Set(programs.map(({ id }) => id));
  let id = RETIMED_ID;
  for (let k = 2; taken.has(id); k += 1) id = `${RETIMED_ID}-${k}`;
  return formatProgramFile(
    lights.flatMap((light, k) => {
      const one = timing[k];
      return isRetimed(light, one) ? [{ ...light.toSumo(one), id }] : [];
    }),
  );
};
