/** Compares a controller in one mode, and explains the kinds of deviation that are understood. */
import type { DistrictFile } from '../../protocol/district/district.ts';
import { runScheduled } from './scheduled-run.ts';
import {
  compareLamps,
  compareTiming,
  type Deviation,
  listPhasesWithoutVehicles,
  type Mode,
  NOT_IMPORTED,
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
): Verdict =>
  toVerdict(
    filed,
    compareTiming(district, filed, mode),
    mode === 'fixed' ? undefined : explain(filed),
  );

/** Compares the lamps with `filed` after a timetable has started the district's second plan. */
export const judgeSecondPlan = async (
  district: DistrictFile,
  filed: FiledController,
): Promise<Verdict> => {
  const intersection = district.intersections.find(({ id }) => id === filed.id);
  if (!intersection) return toVerdict(filed, NOT_IMPORTED, undefined);
  const run = await runScheduled(district, intersection, filed.cycleS);
  return toVerdict(filed, compareLamps(run, filed, intersection), explain(filed));
};

const toVerdict = (
  filed: FiledController,
  deviations: readonly Deviation[],
  knownReason: string | undefined,
): Verdict => {
  const excessive = deviations.filter(({ errorS }) => !(errorS <= TOLERANCE_S));
  const reason = excessive.length > 0 ? knownReason : undefined;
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
