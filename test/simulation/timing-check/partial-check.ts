/** Runs a part of `greenwave check timing`. */

import type { Control } from '../../../protocol/district/district.ts';
import { processClock } from '../../../runtime/process-clock.ts';
import { SITES } from '../../../simulation/timing-check/sites.ts';
import type * as timing from '../../../simulation/timing-check/timing-model.ts';

export type SiteName = keyof typeof SITES;

export const checkPart = (
  { createTimingModel, runTimingModel }: typeof timing,
  site: SiteName,
  control: Control,
  violationsMax = 1,
) => {
  const scope = {
    site: SITES[site],
    controls: [control],
    offsetsMs: [100],
    followingChanges: 0,
  };
  return runTimingModel(createTimingModel(scope), { violationsMax, clock: processClock }, () => {});
};
