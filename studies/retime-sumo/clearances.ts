/** Measures the red clearances that a timing sheet states. */
import type { ConvertedLight } from '../../formats/sumo/import/convert-light.ts';
import { listGaps } from '../../formats/sumo/import/inferred-intergreens.ts';
import { roundToMs } from '../../protocol/arithmetic.ts';
import type { Group } from '../../protocol/district/district.ts';
import { intergreenS } from '../../protocol/district/signal-rules.ts';

/**
 * Returns the shortest time from the end of a group's amber until a conflicting group leaves red.
 * Across another stage, the intergreen counts. Returns undefined if no conflicting green follows.
 */
export const measureRedClearanceS = (light: ConvertedLight, ending: Group): number | undefined => {
  const gaps = listGaps(light, ending).filter((gap) => !(gap.isAssumed && gap.hasStage));
  const direct = gaps.filter(({ hasStage }) => !hasStage);
  const proven = direct.filter(({ isAssumed }) => !isAssumed);
  const redsS = ([proven, direct].find(({ length }) => length > 0) ?? gaps).map(
    ({ gapS, amberS, starting }) =>
      Math.min(gapS - amberS, intergreenS(light.description, ending, starting) - ending.amberS) -
      (starting.redAmberS ?? 0),
  );
  return redsS.length > 0 ? Math.max(0, roundToMs(Math.min(...redsS))) : undefined;
};
