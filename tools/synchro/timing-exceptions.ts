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
import type { UtdfController } from './utdf-reader.ts';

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
  expected: UtdfController,
  mode: Mode,
): Verdict =>
  toVerdict(
    expected,
    compareTiming(district, expected, mode),
    mode === 'fixed' ? undefined : explain(expected),
  );

/** Compares the lamps with `expected` after a timetable has started the district's second plan. */
export const judgeSecondPlan = async (
  district: DistrictFile,
  expected: UtdfController,
): Promise<Verdict> => {
  const intersection = district.intersections.find(({ id }) => id === expected.id);
  if (!intersection) return toVerdict(expected, NOT_IMPORTED, undefined);
  const run = await runScheduled(district, intersection, expected.cycleS);
  return toVerdict(expected, compareLamps(run, expected, intersection), explain(expected));
};

const toVerdict = (
  expected: UtdfController,
  deviations: readonly Deviation[],
  knownReason: string | undefined,
): Verdict => {
  const excessive = deviations.filter(({ errorS }) => !(errorS <= TOLERANCE_S));
  const reason = excessive.length > 0 ? knownReason : undefined;
  return { id: expected.id, deviations, excessive, reason };
};

const explain = (expected: UtdfController): string | undefined => {
  if (
    !expected.isPretimed &&
    listPhasesWithoutVehicles(expected).some((phase) => phase.hasCrossing)
  ) {
    return 'a pedestrian-only phase is skipped, because nobody calls it';
  }
  return expected.phases.every(({ slackS }) => slackS <= 0)
    ? 'every split equals its minimum, which leaves no time for the timer margin'
    : undefined;
};
