/** Compares a controller in one mode, and explains the kinds of deviation that are understood. */
import type { DistrictFile } from '../../protocol/district/district.ts';
import {
  compareTiming,
  type Deviation,
  listPhasesWithoutVehicles,
  type Mode,
  TOLERANCE_S,
} from './timing-comparison.ts';
import type { FiledController } from './utdf-reader.ts';

export interface Verdict {
  readonly id: string;
  readonly deviations: readonly Deviation[];
  /** The deviations beyond the tolerance. The controller is an exception if there are any. */
  readonly excessive: readonly Deviation[];
  /** The reason for an exception, if it is known. */
  readonly reason: string | undefined;
}

export const judgeController = (
  district: DistrictFile,
  filed: FiledController,
  mode: Mode,
): Verdict => {
  const deviations = compareTiming(district, filed, mode);
  const excessive = deviations.filter(({ errorS }) => !(errorS <= TOLERANCE_S));
  const reason = excessive.length > 0 && mode !== 'fixed' ? explain(filed) : undefined;
  return { id: filed.id, deviations, excessive, reason };
};

const explain = (filed: FiledController): string | undefined => {
  if (!filed.isPretimed && listPhasesWithoutVehicles(filed).some((phase) => phase.hasCrossing)) {
    return 'a pedestrian-only phase is skipped, because nobody calls it';
  }
  return filed.phases.every(({ slackS }) => slackS <= 0)
    ? 'every split equals its minimum, which leaves no time for the timer margin'
    : undefined;
};
